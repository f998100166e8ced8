import { ByteReader } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  type DirectoryListingProto,
  decodeGetListingResponseProto,
  type GetBlockLocationsResponseProto,
  type GetListingResponseProto,
  type HdfsFileStatusProto,
  OpenFilesTypeProto,
} from '@rfs/protocol/messages';
import type { CallContext, ReplySink, RequestOf } from '@rfs/protocol/service';
import type { BlockManager } from '../blocks/index.js';
import {
  type Access,
  type Caller,
  checkPathAccess,
  checkQuotaForPlannedWrite,
  checkSuperuser,
  Directory,
  type FileStatus,
  fileStatusForPath,
  getBlocksOfInode,
  getContentSummary,
  getFileBlocks,
  getFileInfo,
  getLinkTarget,
  getPreferredBlockSize,
  getQuotaUsage,
  getS3GatewayEntry,
  InodeKind,
  type InodeTree,
  isFileClosed,
  isInMirrorTarget,
  isReservedRawPath,
  listEntries,
  listInS3KeyOrder,
  listOpenFiles,
  listReservedDirectory,
  resolveDirectoryForListing,
  safeModeRefusal,
} from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';
import type { AccessTimeUpdater } from './attributes/access-times.js';
import { auditOnlyIfTrue } from './audit/rule.js';
import { type BlockTokenIssuer, NO_BLOCK_TOKENS } from './block-tokens.js';
import { type CallDeclarations, liveOrSnapshotTreeFor, pathReadCallTraits } from './call-declaration.js';
import type { ClientCallConfig } from './config.js';
import {
  type ContentSummaryDeps,
  contentSummaryMessage,
  quotaUsageMessage,
  serveContentSummary,
} from './content-summary.js';
import { redactRealPaths } from './failure-messages.js';
import { checkAllReplicasReported, type FsckRepairDeps } from './fsck-repair-checks.js';
import { batchedListing, batchedListingAuditLines, type ListingPageReader } from './listings/batched-listing.js';
import type { ListingCache } from './listings/listing-cache.js';
import {
  checkLastBlockHasLocations,
  DATANODES_RESTARTING_REFUSAL,
  type LocatedBlockDeps,
  locatedBlocks,
} from './proto-conversion/located-blocks.js';
import { toDirectoryListingProto, toFileStatusProto } from './proto-conversion/statuses.js';
import type { DatanodeAvailabilityWaitQueue } from './writes/datanode-wait-queue.js';

export interface ReadOnlyCallDeps extends FsckRepairDeps, ContentSummaryDeps {
  readonly blocks: BlockManager;
  readonly blockTokens: BlockTokenIssuer;
  readonly proposer: Proposer;
  readonly datanodeWaits: DatanodeAvailabilityWaitQueue;
  readonly listingCache: ListingCache;
  readonly accessTimes: AccessTimeUpdater;
  readonly clock: Clock;
  readonly config: ClientCallConfig;
  readonly poolId: () => string;
}

/** Responds with the result of a read, or with its refusal. */
function reply<Found, Response>(
  sink: ReplySink<Response>,
  found: Found | Failure,
  respond: (found: Found) => Response,
): void {
  if (isFailure(found)) sink.fail(found);
  else sink.reply(respond(found));
}

/**
 * How locations are sorted and encoded for this caller. Listings have no tokens, because listing does not imply read
 * access.
 */
function locationSource(
  deps: ReadOnlyCallDeps,
  context: CallContext,
  tokens = NO_BLOCK_TOKENS,
  mayWait = false,
): LocatedBlockDeps {
  return {
    blocks: deps.blocks,
    poolId: deps.poolId(),
    clock: { wallMinusMonotonicMs: deps.clock.nowMs() - deps.clock.monotonicMs() },
    tokens,
    reader: deps.blocks.clients.locate(context.clientAddress, 'read'),
    leads: deps.proposer.leading,
    mayWait,
  };
}

/**
 * Serves getBlockLocations. While all datanodes that store a block are restarting, the call is held until the first one
 * is back. Otherwise a client that cannot reach any of them gives up on the block, at once or after some tries.
 *
 * @param heldSinceMs the time when the call arrived, if it was held
 */
function serveLocations(
  deps: ReadOnlyCallDeps,
  request: RequestOf<'getBlockLocations'>,
  context: CallContext,
  caller: Caller,
  sink: ReplySink<GetBlockLocationsResponseProto>,
  resume: (step: () => void) => void,
  heldSinceMs?: number,
): void {
  const { src, offset, length, rfsIfVersion, rfsAllowsAppends } = request;
  const tree = liveOrSnapshotTreeFor(deps, src);
  const found = getFileBlocks(tree, caller, src, offset, length, rfsIfVersion, rfsAllowsAppends);
  if (isFailure(found)) {
    sink.fail(found);
    return;
  }
  const source = locationSource(deps, context, deps.blockTokens.source(context, ['read']), true);
  if (request.rfsIsRepair === true) {
    // Readers and datanodes report damaged replicas only to the leader.
    const refusal = source.leads
      ? checkAllReplicasReported(deps, found)
      : failure('ObserverRetryOnActiveException', 'Only the leader knows which replicas are damaged.');
    reply(sink, refusal ?? locatedBlocks({ ...source, purpose: 'repair' }, found), (locations) => ({ locations }));
    return;
  }
  // A reader requests a few blocks at a time. A checksum or a tool requests an unlimited length.
  const purpose = length < Number.MAX_SAFE_INTEGER ? 'read' : 'list';
  let located = locatedBlocks({ ...source, purpose }, found);
  if (located === DATANODES_RESTARTING_REFUSAL) {
    const arrivedMs = heldSinceMs ?? deps.clock.monotonicMs();
    const again = () => resume(() => serveLocations(deps, request, context, caller, sink, resume, arrivedMs));
    if (deps.datanodeWaits.retryLater(context, arrivedMs, again)) return;
    located = locatedBlocks({ ...source, mayWait: false }, found);
  }
  if (!tree.isSnapshot) deps.accessTimes.touch(found.file);
  const refusal = isFailure(located) ? undefined : checkLastBlockHasLocations(source, found, located);
  reply(sink, refusal ?? located, (locations) => ({ locations }));
}

/** The result of checkAccess. The safe mode of a starting namenode refuses no planned write, because writers wait for its end. */
function accessOf(
  deps: ReadOnlyCallDeps,
  { path, mode, rfsWrite }: RequestOf<'checkAccess'>,
  caller: Caller,
): true | Failure {
  const tree = liveOrSnapshotTreeFor(deps, path);
  const access = checkPathAccess(tree, caller, path, mode as Access);
  if (access !== true || rfsWrite === undefined) return access;
  if (deps.machine.state.safeMode)
    return safeModeRefusal(`Cannot write ${path}`, deps.blocks.safeModeTip(deps.clock.monotonicMs()));
  return checkQuotaForPlannedWrite(tree, caller, path, rfsWrite) ?? true;
}

/** A status with the file's blocks, for getListing(needLocation) and getLocatedFileInfo. */
function locatedStatus(tree: InodeTree, source: LocatedBlockDeps, status: FileStatus): HdfsFileStatusProto | Failure {
  if (status.kind !== InodeKind.FILE) return toFileStatusProto(status);
  const found = getBlocksOfInode(tree, status.id);
  if (found === undefined) return toFileStatusProto(status);
  const located = locatedBlocks(source, { ...found, file: status });
  return isFailure(located) ? located : toFileStatusProto(status, located);
}

/** The listing of a path without an inode. Only `/.reserved` has one. */
function listingWithoutInode({ machine }: ReadOnlyCallDeps, path: string): DirectoryListingProto | undefined {
  const entries = listReservedDirectory(machine.tree, path, machine.identity?.creationTimeMs ?? 0);
  return entries && toDirectoryListingProto({ entries, remaining: 0 });
}

/**
 * A page of the directory at `path` that starts after the name `after`, or a file's own entry. A page with locations
 * ends when it has as many replicas as the allowed number of entries (FSDirStatAndListingOp).
 */
function page(
  deps: ReadOnlyCallDeps,
  context: CallContext,
  tree: InodeTree,
  path: string,
  found: Directory | FileStatus,
  after: string,
  located: boolean,
): DirectoryListingProto | Failure {
  const limit = deps.config.listingLimit;
  const { entries, remaining } =
    found instanceof Directory
      ? listEntries(tree, found, after, limit, located ? limit : undefined)
      : { entries: [found], remaining: 0 };
  const source = located ? locationSource(deps, context) : undefined;
  const partialListing: HdfsFileStatusProto[] = [];
  for (const listed of entries) {
    const status = fileStatusForPath(path, listed);
    const entry = source === undefined ? toFileStatusProto(status) : locatedStatus(tree, source, status);
    if (isFailure(entry)) return entry;
    partialListing.push(entry);
  }
  return { partialListing, remainingEntries: remaining };
}

/** Responds with a page without locations. It is encoded once, and cached until an entry changes. */
function servePage(
  deps: ReadOnlyCallDeps,
  directory: Directory,
  after: string,
  sink: ReplySink<GetListingResponseProto>,
): void {
  const { listingCache, machine, config } = deps;
  const { bytes } =
    listingCache.get(directory, after) ??
    listingCache.put(directory, after, listEntries(machine.tree, directory, after, config.listingLimit));
  if (sink.replyBytes !== undefined) sink.replyBytes(bytes, deps.machine.appliedIndex);
  else sink.reply(decodeGetListingResponseProto(new ByteReader(bytes), bytes.length));
}

/** Calls about files that do not change anything. */
export const readOnlyCalls = {
  getFileInfo: {
    ...pathReadCallTraits('getfileinfo'),
    handler: (deps, request, _context, caller, sink) => {
      const status = getFileInfo(liveOrSnapshotTreeFor(deps, request.src), caller, request.src);
      if (isFailure(status)) sink.fail(status);
      else sink.reply({ fs: status === undefined ? undefined : toFileStatusProto(status) });
    },
  },
  getFileLinkInfo: {
    ...pathReadCallTraits('getfileinfo'),
    handler: (deps, request, _context, caller, sink) => {
      const status = getFileInfo(liveOrSnapshotTreeFor(deps, request.src), caller, request.src, false);
      if (isFailure(status)) sink.fail(status);
      else sink.reply({ fs: status === undefined ? undefined : toFileStatusProto(status) });
    },
  },
  getLocatedFileInfo: {
    route: 'LOCATIONS',
    target: ({ src = '' }) => ({ path: src, reach: 'ENTRY' }),
    audit: { command: ({ needBlockToken }) => (needBlockToken ? 'open' : 'getfileinfo'), source: ({ src }) => src },
    handler: (deps, request, context, caller, sink) => {
      const path = request.src ?? '';
      const tree = liveOrSnapshotTreeFor(deps, path);
      const status = getFileInfo(tree, caller, path);
      if (isFailure(status)) sink.fail(status);
      else if (status === undefined) sink.reply({ fs: undefined });
      else {
        const mayRead = request.needBlockToken === true && !isFailure(getFileBlocks(tree, caller, path, 0, 0));
        const tokens = mayRead ? deps.blockTokens.source(context, ['read']) : NO_BLOCK_TOKENS;
        reply(sink, locatedStatus(tree, locationSource(deps, context, tokens), status), (fs) => ({ fs }));
      }
    },
  },
  getBlockLocations: {
    ...pathReadCallTraits('open', 'LOCATIONS'),
    handler: (deps, request, context, caller, sink, resume) => {
      const { src, offset, length } = request;
      if (offset < 0 || length < 0) {
        const what = offset < 0 ? 'offset' : 'length';
        sink.fail(failure('IllegalArgumentException', `Negative ${what} is not supported. File: ${src}`));
        return;
      }
      serveLocations(deps, request, context, caller, sink, resume);
    },
  },
  getListing: {
    ...pathReadCallTraits('listStatus', 'LOCATIONS'),
    handler: (deps, request, context, caller, sink) => {
      const tree = liveOrSnapshotTreeFor(deps, request.src);
      const found = resolveDirectoryForListing(tree, caller, request.src);
      if (isFailure(found)) sink.fail(found);
      else if (found === undefined) sink.reply({ dirList: listingWithoutInode(deps, request.src) });
      else {
        const after = Buffer.from(request.startAfter).toString('utf8');
        const { src, needLocation } = request;
        const isCached = found instanceof Directory && !needLocation && !tree.isSnapshot && !isReservedRawPath(src);
        if (isCached) servePage(deps, found, after, sink);
        else reply(sink, page(deps, context, tree, src, found, after, needLocation), (dirList) => ({ dirList }));
      }
    },
  },
  rfsGetEntry: {
    ...pathReadCallTraits('getfileinfo'),
    handler: (deps, { src, query }, _context, caller, sink) =>
      reply(sink, getS3GatewayEntry(liveOrSnapshotTreeFor(deps, src), caller, src, query), (entry) => ({ entry })),
  },
  rfsListEntries: {
    ...pathReadCallTraits('listStatus', 'LOCATIONS'),
    handler: (deps, { src, range }, _context, caller, sink) => {
      const tree = liveOrSnapshotTreeFor(deps, src);
      const limit = Math.min(range.limit, deps.config.listingLimit);
      reply(sink, resolveDirectoryForListing(tree, caller, src), (found) => ({
        page: found instanceof Directory ? listInS3KeyOrder(tree, caller, found, { ...range, limit }) : undefined,
      }));
    },
  },
  rfsIsInMirrorTarget: {
    ...pathReadCallTraits('getfileinfo'),
    handler: (deps, { src }, _context, caller, sink) =>
      reply(sink, isInMirrorTarget(liveOrSnapshotTreeFor(deps, src), caller, src), (result) => ({ result })),
  },
  getBatchedListing: {
    route: 'LOCATIONS',
    target: 'ALL',
    audit: { command: 'listStatus', lines: batchedListingAuditLines },
    handler: (deps, request, context, caller, sink) => {
      const list: ListingPageReader = (path, after) => {
        const tree = liveOrSnapshotTreeFor(deps, path);
        const found = resolveDirectoryForListing(tree, caller, path);
        if (isFailure(found)) return redactRealPaths(found, path, caller.user);
        if (found === undefined) return listingWithoutInode(deps, path);
        return page(deps, context, tree, path, found, after, request.needLocation);
      };
      reply(
        sink,
        batchedListing(request, deps.config.batchedListingLimit, deps.config.listingLimit, list),
        (found) => found,
      );
    },
  },
  isFileClosed: {
    route: 'COORDINATED',
    target: ({ src }) => ({ path: src, reach: 'ENTRY' }),
    audit: { command: 'isFileClosed', source: ({ src }) => src, allowed: auditOnlyIfTrue },
    handler: (deps, request, _context, caller, sink) =>
      reply(sink, isFileClosed(liveOrSnapshotTreeFor(deps, request.src), caller, request.src), (result) => ({
        result,
      })),
  },
  getPreferredBlockSize: {
    route: 'COORDINATED',
    target: ({ filename }) => ({ path: filename, reach: 'ENTRY' }),
    audit: 'NONE',
    handler: (deps, request, _context, caller, sink) =>
      reply(
        sink,
        getPreferredBlockSize(liveOrSnapshotTreeFor(deps, request.filename), caller, request.filename),
        (bsize) => ({
          bsize,
        }),
      ),
  },
  checkAccess: {
    route: 'COORDINATED',
    target: ({ path }) => ({ path, reach: 'ENTRY' }),
    audit: { command: 'checkAccess', source: ({ path }) => path },
    handler: (deps, request, _context, caller, sink) => reply(sink, accessOf(deps, request, caller), () => ({})),
  },
  getLinkTarget: {
    route: 'COORDINATED',
    target: ({ path }) => ({ path, reach: 'ENTRY' }),
    audit: { command: 'getfileinfo', source: ({ path }) => path },
    handler: (deps, request, _context, caller, sink) =>
      reply(sink, getLinkTarget(liveOrSnapshotTreeFor(deps, request.path), caller, request.path), (targetPath) => ({
        targetPath,
      })),
  },
  getContentSummary: {
    route: 'COORDINATED',
    target: ({ path }) => ({ path, reach: 'SUBTREE' }),
    audit: { command: 'contentSummary', source: ({ path }) => path },
    handler: (deps, request, context, caller, sink) => {
      serveContentSummary(deps, context, sink, getContentSummary, caller, request.path, contentSummaryMessage);
    },
  },
  getQuotaUsage: {
    route: 'NEWEST',
    target: ({ path }) => ({ path, reach: 'SUBTREE' }),
    audit: { command: 'quotaUsage', source: ({ path }) => path },
    handler: (deps, request, context, caller, sink) => {
      serveContentSummary(deps, context, sink, getQuotaUsage, caller, request.path, quotaUsageMessage);
    },
  },
  listOpenFiles: {
    route: 'COORDINATED',
    target: 'ALL',
    audit: {
      command: 'listOpenFiles',
      source: ({ path }, response) => (response === undefined ? path : undefined),
    },
    handler: (deps, request, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'listOpenFiles');
      if (denied !== undefined) {
        sink.fail(denied);
        return;
      }
      const under = request.path ?? '/';
      const wanted = request.types.includes(OpenFilesTypeProto.ALL_OPEN_FILES) ? undefined : blockingFiles(deps);
      const open = listOpenFiles(deps.machine.tree, deps.machine.leases)
        .filter((file) => file.id > request.id && file.path.startsWith(under) && wanted?.has(file.id) !== false)
        .sort((a, b) => a.id - b.id);
      const page = open.slice(0, deps.config.listingLimit);
      sink.reply({
        entries: page.map((file) => ({
          id: file.id,
          path: file.path,
          clientName: file.holder,
          clientMachine: file.clientMachine,
        })),
        hasMore: open.length > page.length,
        types: request.types,
      });
    },
  },
} satisfies CallDeclarations<ReadOnlyCallDeps>;

/** Files whose last block holds up the decommissioning of a datanode (FSNamesystem.getFilesBlockingDecom). */
function blockingFiles({ blocks }: ReadOnlyCallDeps): ReadonlySet<number> {
  const files = new Set<number>();
  for (const { leavingServiceStatus: leaving } of blocks.datanodeReport('ALL'))
    for (const id of leaving?.openFiles ?? []) files.add(id);
  return files;
}

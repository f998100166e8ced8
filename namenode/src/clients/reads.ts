import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { RfsEntryPageProto } from '@rfs/protocol/messages';
import { OpenFilesTypeProto } from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import type { BlockManager } from '../blocks/index.js';
import {
  type Access,
  type Caller,
  checkPathAccess,
  checkQuotaForPlannedWrite,
  checkSuperuser,
  Directory,
  getContentSummary,
  getLinkTarget,
  getPreferredBlockSize,
  getQuotaUsage,
  getS3GatewayEntry,
  isFileClosed,
  isInMirrorTarget,
  listInS3KeyOrder,
  type OpenFile,
  openFilesAfter,
  resolveDirectoryForListing,
  safeModeRefusal,
} from '../namespace/index.js';
import { runInSlices, type Steps } from '../runtime/index.js';
import { auditOnlyIfTrue } from './audit/rule.js';
import { type CallDeclarations, liveOrSnapshotTreeFor, pathReadCallTraits, replyWith } from './call-declaration.js';
import type { ClientCallConfig } from './config.js';
import {
  type ContentSummaryDeps,
  contentSummaryMessage,
  quotaUsageMessage,
  serveContentSummary,
} from './content-summary.js';

export interface ReadOnlyCallDeps extends ContentSummaryDeps {
  readonly blocks: BlockManager;
  readonly clock: Clock;
  readonly config: ClientCallConfig;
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

/** A page in the order of S3's keys. It continues after each pause, until it is known whether more entries exist. */
function* s3Page(
  deps: ReadOnlyCallDeps,
  { src, range }: RequestOf<'rfsListEntries'>,
  caller: Caller,
): Steps<RfsEntryPageProto | undefined | Failure> {
  const limit = Math.min(range.limit, deps.config.listingLimit);
  let page: ReturnType<typeof listInS3KeyOrder> | undefined;
  for (;;) {
    const tree = liveOrSnapshotTreeFor(deps, src);
    const found = resolveDirectoryForListing(tree, caller, src);
    if (!(found instanceof Directory)) return isFailure(found) ? found : undefined;
    const from = page?.pausedAt ?? range.from;
    page = listInS3KeyOrder(tree, caller, found, { ...range, from, limit }, page?.entries);
    if (page.pausedAt === undefined) return page;
    yield;
  }
}

/** Calls about files that do not change anything, apart from `frequentReadCalls`. */
export const readOnlyCalls = {
  rfsGetEntry: {
    ...pathReadCallTraits('getfileinfo'),
    handler: (deps, { src, query }, _context, caller, sink) =>
      replyWith(sink, getS3GatewayEntry(liveOrSnapshotTreeFor(deps, src), caller, src, query), (entry) => ({ entry })),
  },
  rfsListEntries: {
    ...pathReadCallTraits('listStatus', 'LOCATIONS'),
    handler: (deps, request, _context, caller, sink) =>
      runInSlices(
        deps.scans,
        s3Page(deps, request, caller),
        (found) => replyWith(sink, found, (page) => ({ page })),
        (refusal) => sink.fail(refusal),
        caller.user,
      ),
  },
  rfsIsInMirrorTarget: {
    ...pathReadCallTraits('getfileinfo'),
    handler: (deps, { src }, _context, caller, sink) =>
      replyWith(sink, isInMirrorTarget(liveOrSnapshotTreeFor(deps, src), caller, src), (result) => ({ result })),
  },
  isFileClosed: {
    route: 'COORDINATED',
    target: ({ src }) => ({ path: src, reach: 'ENTRY' }),
    audit: { command: 'isFileClosed', source: ({ src }) => src, allowed: auditOnlyIfTrue },
    handler: (deps, request, _context, caller, sink) =>
      replyWith(sink, isFileClosed(liveOrSnapshotTreeFor(deps, request.src), caller, request.src), (result) => ({
        result,
      })),
  },
  getPreferredBlockSize: {
    route: 'COORDINATED',
    target: ({ filename }) => ({ path: filename, reach: 'ENTRY' }),
    audit: 'NONE',
    handler: (deps, request, _context, caller, sink) =>
      replyWith(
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
    handler: (deps, request, _context, caller, sink) => replyWith(sink, accessOf(deps, request, caller), () => ({})),
  },
  getLinkTarget: {
    route: 'COORDINATED',
    target: ({ path }) => ({ path, reach: 'ENTRY' }),
    audit: { command: 'getfileinfo', source: ({ path }) => path },
    handler: (deps, request, _context, caller, sink) =>
      replyWith(sink, getLinkTarget(liveOrSnapshotTreeFor(deps, request.path), caller, request.path), (targetPath) => ({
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
      const limit = deps.config.listingLimit;
      const isWanted = ({ id, path }: OpenFile): boolean => path.startsWith(under) && wanted?.has(id) !== false;
      const reply = (open: readonly OpenFile[]): void =>
        sink.reply({
          entries: open
            .slice(0, limit)
            .map(({ id, path, holder, clientMachine }) => ({ id, path, clientName: holder, clientMachine })),
          hasMore: open.length > limit,
          types: request.types,
        });
      runInSlices(deps.scans, openFilesAfter(deps.machine.tree, request.id, limit + 1, isWanted), reply, (refusal) =>
        sink.fail(refusal),
      );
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

import { type Failure, isFailure } from '@rfs/base/failure';
import { idToText } from '@rfs/base/ids';
import { isStriped, isStripedId, MAX_INTERNAL_BLOCKS, widthOf } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import type { CallContext, RequestOf } from '@rfs/protocol/service';
import type { BlockOperation } from '@rfs/protocol/tokens';
import type { BlockRef } from '../../blocks/index.js';
import {
  type AllocatedBlock,
  BlockState,
  type Caller,
  CommandKind,
  type CommandMessage,
  getFileOfHolder,
  mayUseBlocks,
  type StampedBlock,
  type StorageRef,
} from '../../namespace/index.js';
import { ReplyingSink } from '../../runtime/index.js';
import { type BlockTokens, NO_TOKENS, type TokenSource } from '../block-tokens.js';
import type { Calls, Target } from '../call.js';
import { locatedBlock, locatedGroup } from '../convert/located-blocks.js';
import { type ChangeDeps, nothing, verdict } from '../simple-change.js';
import type { BlockIdForecast } from './block-id-forecast.js';
import type { DatanodeWaits } from './datanode-waits.js';
import {
  blockRef,
  excludedDatanodes,
  FAILED_STORAGE,
  fileForWriting,
  knownStorages,
  loggedBlock,
  loggedStorage,
  unfinished,
  unfinishedBefore,
} from './facts.js';
import { chooseAdditional, chooseForNewBlock, type PlacementDeps } from './placement.js';
import type { ReplicaWaits } from './replica-waits.js';

export interface BlockWriteDeps extends ChangeDeps, PlacementDeps {
  readonly blockTokens: BlockTokens;
  readonly waits: ReplicaWaits;
  readonly datanodeWaits: DatanodeWaits;
  readonly blockIds: BlockIdForecast;
  readonly wakeBlocks: () => void;
  readonly poolId: () => string;
}

/** A new stamp is for a recovery, for an append, or for a first pipeline that is set up again. */
const WITH_NEW_STAMP: readonly BlockOperation[] = ['create', 'append', 'recover'];

/** What is needed for the locations of blocks that are being written. */
function writing(deps: BlockWriteDeps, tokens: TokenSource) {
  return {
    tokens,
    poolId: deps.poolId(),
    clock: { wallMinusMonotonicMs: deps.clock.nowMs() - deps.clock.monotonicMs() },
  };
}

/** The message for a block that the log has placed. It contains those of its storages that are still registered. */
export function allocatedMessage(deps: BlockWriteDeps, context: CallContext, block: AllocatedBlock): LocatedBlockProto {
  // The Go client appends with this token. Hadoop's gets a new stamp first.
  const source = writing(deps, deps.blockTokens.source(context, block.lengthBytes === 0 ? ['create'] : ['append']));
  const located = locatedBlock(source, block, block.offsetBytes, knownStorages(deps.blocks, block.storages));
  if (!isStripedId(block.id)) return located;
  const indices = block.storages.flatMap((ref, index) => (knownStorages(deps.blocks, [ref]).length > 0 ? [index] : []));
  return locatedGroup(source, located, indices, block.maxBytes);
}

/** The file of a block, or 0 if there is none. After a start, the block may only be missing in the map so far. */
function ownerOf(deps: BlockWriteDeps, { id }: BlockRef): number | Failure {
  const what = (): string => `Cannot get a new generation stamp and an access token for block blk_${idToText(id)}`;
  // New generation stamps would catch up with those from the future, and hide that the namespace is outdated.
  const owner = deps.blocks.safeMode.needsForceExit ? undefined : deps.blocks.ownerOf(id);
  return owner ?? deps.checkStartup(what) ?? 0;
}

/** Marks replicas whose data was found to be wrong. `by` tells operators who found it. */
export function markBad(
  deps: Pick<BlockWriteDeps, 'blocks' | 'wakeBlocks'>,
  located: readonly LocatedBlockProto[],
  by: string,
): void {
  for (const { b, locs, storageIDs } of located) {
    const block = blockRef(b);
    for (const [i, { id }] of locs.entries()) {
      deps.blocks.reportBadBlock(block, id.datanodeUuid, storageIDs[i] ?? '', by);
    }
  }
  deps.wakeBlocks();
}

/** Waits for the reports of a file's last blocks. Then `propose` gets the command that completes the file. */
export function whenReplicated(
  deps: BlockWriteDeps,
  caller: Caller,
  { src, fileId = 0, clientName, last }: RequestOf<'complete'>,
  propose: (command: CommandMessage<typeof CommandKind.COMPLETE>) => void,
): void {
  const candidates = unfinishedBefore(deps, caller, src, fileId);
  if (last !== undefined) candidates.push(blockRef(last));
  deps.waits.until(candidates, () => {
    const minimal = deps.waits.minimal(candidates).map(loggedBlock);
    propose({ path: src, fileId, clientName, last: last && loggedBlock(blockRef(last)), minimal });
  });
}

function openFile({ src, fileId }: { readonly src: string; readonly fileId?: number | undefined }): Target {
  return { path: src, inodeId: fileId || undefined, reach: 'ENTRY' };
}

const OPEN_FILE_CHANGE = { route: 'CHANGE', target: openFile, audit: 'NONE' } as const;

/** Calls about the blocks of a file that is being written. */
export const blockWrites = {
  addBlock: {
    ...OPEN_FILE_CHANGE,
    handler: (deps, request, context, caller, sink, resume) => {
      const { src, clientName, previous } = request;
      const refusal = deps.checkStartup(() => `Cannot add block to ${src}`);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const fileId = request.fileId ?? 0;
      const waitFor = unfinishedBefore(deps, caller, src, fileId);
      const arrivedMs = deps.clock.monotonicMs();
      const allocate = (): void => {
        const file = fileForWriting(deps, caller, src, fileId);
        // A retry gets its block again, even if no datanode could take a new one (FSDirWriteFileOp.validateAddBlock).
        const isRetry = file?.last?.state === BlockState.UNDER_CONSTRUCTION && file.last.id !== previous?.blockId;
        const chosen =
          file === undefined || isRetry
            ? []
            : chooseForNewBlock(deps, src, file, deps.blockIds.next(file.redundancy), request);
        // A node that no longer leads must not refuse the call itself: the log sends it to the new leader.
        const refused = isFailure(chosen) && deps.proposer.leading ? chosen : undefined;
        if (refused !== undefined) {
          if (!deps.datanodeWaits.retryLater(arrivedMs, attempt)) sink.fail(refused);
          return;
        }
        const targets = isFailure(chosen) ? [] : chosen;
        const candidates = unfinished(file?.before);
        if (previous !== undefined) candidates.push(blockRef(previous));
        const command = {
          path: src,
          fileId,
          clientName,
          previous: previous === undefined ? undefined : loggedBlock(blockRef(previous)),
          targets: isRetry ? [...file.expected] : targets.map(loggedStorage),
          minimal: deps.waits.minimal(candidates).map(loggedBlock),
        };
        const respond = (block: AllocatedBlock) => ({ block: allocatedMessage(deps, context, block) });
        const outcome = deps.blockIds.track(new ReplyingSink(sink, respond));
        deps.proposer.propose(CommandKind.ADD_BLOCK, command, caller, context, outcome);
      };
      const attempt = (): void => resume(allocate);
      deps.waits.until(waitFor, attempt);
    },
  },
  complete: {
    ...OPEN_FILE_CHANGE,
    handler: (deps, request, context, caller, sink) => {
      const refusal = deps.checkStartup(() => `Cannot complete file ${request.src}`, {
        context,
        kind: CommandKind.COMPLETE,
      });
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      whenReplicated(deps, caller, request, (command) => {
        deps.proposer.propose(CommandKind.COMPLETE, command, caller, context, new ReplyingSink(sink, verdict));
      });
    },
  },
  abandonBlock: {
    ...OPEN_FILE_CHANGE,
    handler: (deps, request, context, caller, sink) => {
      const { src, holder, b } = request;
      const command = { path: src, fileId: request.fileId ?? 0, clientName: holder, block: loggedBlock(blockRef(b)) };
      deps.proposer.propose(CommandKind.ABANDON_BLOCK, command, caller, context, new ReplyingSink(sink, nothing));
    },
  },
  fsync: {
    ...OPEN_FILE_CHANGE,
    handler: (deps, request, context, caller, sink) => {
      const command = {
        path: request.src,
        fileId: request.fileId ?? 0,
        clientName: request.client,
        lastBlockLengthBytes: request.lastBlockLength ?? -1,
      };
      deps.proposer.propose(CommandKind.FSYNC, command, caller, context, new ReplyingSink(sink, nothing));
    },
  },
  updateBlockForPipeline: {
    route: 'CHANGE',
    target: ({ block }) => ({ blockId: block.blockId, reach: 'ENTRY' }),
    audit: 'NONE',
    handler: (deps, request, context, caller, sink) => {
      const block = blockRef(request.block);
      const inodeId = ownerOf(deps, block);
      if (isFailure(inodeId)) {
        sink.fail(inodeId);
        return;
      }
      const command = { block: loggedBlock(block), inodeId, clientName: request.clientName };
      const respond = (stamped: StampedBlock) => {
        const source = writing(deps, deps.blockTokens.source(context, WITH_NEW_STAMP));
        const located = locatedBlock(source, stamped, -1, []);
        if (!isStriped(stamped.redundancy)) return { block: located };
        // The client needs no locations here, but a token for each internal block.
        return {
          block: locatedGroup(source, located, [...Array(widthOf(stamped.redundancy)).keys()], stamped.maxBytes),
        };
      };
      const outcome = new ReplyingSink(sink, respond);
      deps.proposer.propose(CommandKind.UPDATE_BLOCK_FOR_PIPELINE, command, caller, context, outcome);
    },
  },
  updatePipeline: {
    route: 'AT_MOST_ONCE',
    target: ({ oldBlock }) => ({ blockId: oldBlock.blockId, reach: 'ENTRY' }),
    audit: 'NONE',
    handler: (deps, request, context, caller, sink) => {
      const { clientName, newNodes, storageIDs } = request;
      const oldBlock = blockRef(request.oldBlock);
      const inodeId = ownerOf(deps, oldBlock);
      if (isFailure(inodeId)) {
        sink.fail(inodeId);
        return;
      }
      // The namespace never forgets a storage, so storages that a client has invented must not reach the log.
      const isKnown = (ref: StorageRef): boolean =>
        deps.machine.tree.names.hasStorage(ref) ||
        deps.blocks.datanodes.storage(ref.datanodeUuid, ref.storageId) !== undefined;
      const named = newNodes.map((node, i) => ({ datanodeUuid: node.datanodeUuid, storageId: storageIDs[i] ?? '' }));
      // In a block group, the position of a storage is the index of its internal block.
      const storages = isStripedId(oldBlock.id)
        ? named.slice(0, MAX_INTERNAL_BLOCKS).map((ref) => (isKnown(ref) ? ref : FAILED_STORAGE))
        : named.filter(isKnown);
      const command = {
        clientName,
        oldBlock: loggedBlock(oldBlock),
        newBlock: loggedBlock(blockRef(request.newBlock)),
        inodeId,
        storages,
      };
      deps.proposer.propose(CommandKind.UPDATE_PIPELINE, command, caller, context, new ReplyingSink(sink, nothing));
    },
  },
  getAdditionalDatanode: {
    route: 'LEADER',
    target: openFile,
    audit: 'NONE',
    handler: (deps, request, context, caller, sink) => {
      const refusal = deps.checkStartup(() => `Cannot add datanode; src=${request.src}`);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const { blocks, machine } = deps;
      const file = getFileOfHolder(machine, caller, request.src, request.fileId ?? 0, request.clientName);
      if (isFailure(file)) {
        sink.fail(file);
        return;
      }
      const existing = knownStorages(
        blocks,
        request.existings.map(({ id }, i) => ({
          datanodeUuid: id.datanodeUuid,
          storageId: request.existingStorageUuids[i] ?? '',
        })),
      );
      const excluded = excludedDatanodes(blocks, request.excludes);
      const storages = chooseAdditional(
        deps,
        file,
        blockRef(request.blk).id,
        existing,
        excluded,
        request.numAdditionalNodes,
      );
      // The caller can name any block here, and a token to copy it is as good as one to read it.
      const block = { ...blockRef(request.blk), maxBytes: file.blockSizeBytes };
      const isOwn = block.id === file.last?.id && block.stamp === file.last.stamp;
      const tokens = isOwn ? deps.blockTokens.source(context, ['transfer']) : NO_TOKENS;
      sink.reply({ block: locatedBlock(writing(deps, tokens), block, -1, storages) });
    },
  },
  reportBadBlocks: {
    route: 'CHANGE',
    target: 'ALL',
    audit: 'NONE',
    handler: (deps, request, { clientAddress }, caller, sink) => {
      // HDFS trusts every caller of this method, so any user can make any file unreadable there.
      const foreign = request.blocks.find(({ b }) => {
        const fileId = deps.blocks.ownerOf(blockRef(b).id);
        return fileId !== undefined && !mayUseBlocks(deps.machine.tree, caller, fileId);
      });
      if (foreign !== undefined) {
        sink.fail(
          failure(
            'AccessControlException',
            `${caller.user} may not read the file of blk_${idToText(foreign.b.blockId)}`,
          ),
        );
        return;
      }
      markBad(deps, request.blocks, `a reader at ${clientAddress}`);
      sink.reply({});
    },
  },
} satisfies Calls<BlockWriteDeps>;

import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { isStriped } from '@rfs/protocol/erasure-coding';
import type { DatanodeIDProto, LocatedBlockProto } from '@rfs/protocol/messages';
import type { BlockManager, BlockRef } from '../../blocks/index.js';
import {
  type CommandKind,
  type CommandMessage,
  getFileForRecovery,
  openFileIdsBelow,
  SAFE_DEFAULTS_LOG_VERSION,
  type StateMachine,
  StoredBlockState,
} from '../../namespace/index.js';
import type { Steps } from '../../runtime/index.js';
import type { BlockTokenIssuer } from '../block-tokens.js';
import { datanodeIdMessage } from '../proto-conversion/datanodes.js';
import { toLoggedBlock } from '../writes/block-command-inputs.js';

/** A snapshot waits this long for the datanodes. */
const DEADLINE_MS = 5000;
const CONCURRENT_QUERIES = 32;
/** The most lengths in one command, which is applied at once. */
const MAX_LENGTHS = 10_000;

/** Asks one datanode after another for the acknowledged length of a block, and calls `done` later. */
export type AskBlockLength = (
  block: Pick<LocatedBlockProto, 'b' | 'blockToken'> & { readonly locs: readonly { readonly id: DatanodeIDProto }[] },
  done: (lengthBytes: number | Error) => void,
) => void;

export type FlushedBlocks = NonNullable<CommandMessage<typeof CommandKind.CREATE_SNAPSHOT>['flushed']>;

/** The last block of an open file, with its recorded length. */
interface OpenBlock {
  readonly inodeId: number;
  readonly block: BlockRef;
  /** The uuids of its datanodes, from the first of the pipeline to the last. */
  readonly pipeline: readonly string[];
}

interface Deps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly blockTokens: BlockTokenIssuer;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn'>;
  /** The namenode's own user. */
  readonly user: string;
  readonly ask: AskBlockLength;
}

/**
 * The order of the pipeline, with other and silent datanodes last. A datanode acknowledges only what those after it have
 * written, so a later one may have bytes that an earlier one lacks and that a recovery drops.
 */
export function inQueryOrder<T extends { readonly uuid: string; readonly isSilent: boolean }>(
  datanodes: readonly T[],
  pipeline: readonly string[],
): T[] {
  const placeOf = ({ uuid }: T): number => (pipeline.includes(uuid) ? pipeline.indexOf(uuid) : pipeline.length);
  return datanodes.toSorted(
    (one, other) => Number(one.isSilent) - Number(other.isSilent) || placeOf(one) - placeOf(other),
  );
}

/** Finds out what writers have flushed, so that a snapshot has it. `hflush` does not tell the namenode. */
export class FlushedLengthCollector {
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** The blocks below a directory that may have more bytes than recorded. Block groups cannot be flushed. */
  *openBlocksBelow(directoryId: number): Steps<OpenBlock[]> {
    const { tree } = this.deps.machine;
    const found: OpenBlock[] = [];
    for (const inodeIds of openFileIdsBelow(tree, directoryId)) {
      for (const inodeId of inodeIds) {
        const file = getFileForRecovery(tree, inodeId);
        if (file?.last === undefined || isStriped(file.redundancy)) continue;
        const { state } = file.last;
        if (state === StoredBlockState.UNDER_CONSTRUCTION || state === StoredBlockState.UNDER_RECOVERY)
          found.push({ inodeId, block: file.last, pipeline: file.expected.map(({ datanodeUuid }) => datanodeUuid) });
      }
      yield;
    }
    return found;
  }

  /** Calls `done` with the blocks that have grown, at the latest after the deadline. Logs those whose length stays unknown. */
  collect(path: string, open: readonly OpenBlock[], done: (flushed: FlushedBlocks) => void): void {
    const { machine, clock, logger } = this.deps;
    const canRecord = machine.state.version >= SAFE_DEFAULTS_LOG_VERSION;
    const flushed: FlushedBlocks['blocks'][number][] = [];
    const unknown = new Set(open);
    const waiting = open.slice(0, MAX_LENGTHS).reverse();
    let unanswered = waiting.length;
    let cause = canRecord ? 'too many files, or the deadline has passed' : 'the upgrade is not finished';
    const finish = (): void => {
      deadline.cancel();
      unanswered = 0;
      if (unknown.size > 0) {
        const inodeIds = [...unknown].slice(0, 10).map(({ inodeId }) => inodeId);
        const facts = { path, files: unknown.size, inodeIds, cause };
        logger.warn('a snapshot has the recorded length of open files, which may lack flushed bytes', facts);
      }
      done({ blocks: flushed });
    };
    const deadline = clock.setTimer(DEADLINE_MS, finish);
    const askNext = (): void => {
      const each = waiting.pop();
      if (each === undefined) return;
      const { inodeId, block } = each;
      this.ask(each, (lengthBytes) => {
        if (unanswered === 0) return;
        if (lengthBytes instanceof Error) cause = lengthBytes.message;
        else {
          unknown.delete(each);
          if (lengthBytes > block.lengthBytes)
            flushed.push({ inodeId, block: toLoggedBlock({ ...block, lengthBytes }) });
        }
        if (--unanswered === 0) finish();
        else askNext();
      });
    };
    if (!canRecord) finish();
    else for (let i = 0; i < CONCURRENT_QUERIES; i++) askNext();
  }

  private ask({ block, pipeline }: OpenBlock, done: Parameters<AskBlockLength>[1]): void {
    const { machine, blocks, blockTokens, user, ask } = this.deps;
    const poolId = machine.identity?.blockPoolId ?? '';
    const b = { poolId, blockId: block.id, generationStamp: block.stamp, numBytes: block.lengthBytes };
    const datanodes = blocks.recoveryLocations(block.id).map(({ storage }) => storage.datanode);
    const locs = inQueryOrder(datanodes, pipeline).map(({ registration }) => ({ id: datanodeIdMessage(registration) }));
    ask(
      { b, blockToken: blockTokens.source({ user, realUser: undefined }, ['read'])(b, block.lengthBytes), locs },
      done,
    );
  }
}

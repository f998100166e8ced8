import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { internalBlockId, MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import type { RfsParityFindingsProto } from '@rfs/protocol/messages';
import type { ReplicaStore, Volume } from '../store/index.js';

/** Beyond these limits the oldest findings are dropped. The leader has received them by then. */
const MAX_MISMATCHES = 256;
const MAX_CONSISTENT = 32;

/**
 * The results of this datanode's checks of parity, for its heartbeats. Mismatches are also stored on a volume, because a
 * new leader learns of them only from the heartbeats.
 */
export class ParityCheckResults {
  /** Undefined before the first finding. */
  message: RfsParityFindingsProto | undefined;
  private readonly store: ReplicaStore;
  private readonly log: Logger;

  /** Resumes the stored mismatches of the groups of which this datanode still has an internal block. */
  constructor(store: ReplicaStore, log: Logger) {
    this.store = store;
    this.log = log;
    for (const [groupId, suspect] of store.volumes.flatMap(({ parityMismatches }) => [...parityMismatches.blocks])) {
      if (this.volumeOf(groupId) === undefined) this.unmark(groupId);
      else this.mismatch(groupId, suspect);
    }
  }

  /** Records that the parity of the block group is consistent. */
  consistent(groupId: BlockId): void {
    const { mismatches, consistent } = this.without(groupId);
    this.message = { mismatches, consistent: [...consistent, groupId].slice(-MAX_CONSISTENT) };
    this.unmark(groupId);
  }

  /** @param suspect the index of the internal block without which the others agree */
  mismatch(groupId: BlockId, suspect: number | undefined): void {
    const { mismatches, consistent } = this.without(groupId);
    if (mismatches.length === MAX_MISMATCHES) this.unmark(mismatches.shift()!.groupId as BlockId);
    this.message = { mismatches: [...mismatches, { groupId, suspect }], consistent };
    const markers = this.volumeOf(groupId)?.parityMismatches;
    if (markers?.blocks.get(groupId) !== suspect) this.unmark(groupId);
    markers?.add(groupId, suspect).catch(this.warnOfFailure);
  }

  private unmark(groupId: BlockId): void {
    for (const { parityMismatches, failure } of this.store.volumes) {
      if (failure === null) parityMismatches.delete(groupId).catch(this.warnOfFailure);
    }
  }

  private readonly warnOfFailure = (error: Error): void =>
    this.log.warn('the marker of a parity mismatch could not be updated', { error });

  /** A volume with an internal block of the group. */
  private volumeOf(groupId: BlockId): Volume | undefined {
    const views = Array.from({ length: MAX_INTERNAL_BLOCKS }, (_, index) =>
      this.store.view(internalBlockId(groupId, index)),
    );
    return views.find((view) => view !== null)?.volume;
  }

  private without(id: BlockId): RfsParityFindingsProto {
    const { mismatches = [], consistent = [] } = this.message ?? {};
    return {
      mismatches: mismatches.filter(({ groupId }) => groupId !== id),
      consistent: consistent.filter((groupId) => groupId !== id),
    };
  }
}

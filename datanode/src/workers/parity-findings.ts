import type { BlockId } from '@rfs/base/ids';
import type { RfsParityFindingsProto } from '@rfs/protocol/messages';

/** Beyond these limits the oldest findings are dropped. The leader has received them by then. */
const MAX_MISMATCHES = 256;
const MAX_CONSISTENT = 32;

/** The results of this datanode's checks of parity, for its heartbeats. */
export class ParityFindings {
  /** Undefined before the first check. */
  message: RfsParityFindingsProto | undefined;

  /** Records that the parity of the block group is consistent. */
  consistent(groupId: BlockId): void {
    const { mismatches, consistent } = this.without(groupId);
    this.message = { mismatches, consistent: [...consistent, groupId].slice(-MAX_CONSISTENT) };
  }

  /** @param suspect the index of the internal block without which the others agree */
  mismatch(groupId: BlockId, suspect: number | undefined): void {
    const { mismatches, consistent } = this.without(groupId);
    this.message = { mismatches: [...mismatches, { groupId, suspect }].slice(-MAX_MISMATCHES), consistent };
  }

  private without(id: BlockId): RfsParityFindingsProto {
    const { mismatches = [], consistent = [] } = this.message ?? {};
    return {
      mismatches: mismatches.filter(({ groupId }) => groupId !== id),
      consistent: consistent.filter((groupId) => groupId !== id),
    };
  }
}

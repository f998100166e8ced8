import { type BlockId, LAST_RESERVED_BLOCK_ID, nextIdForNameservice } from '@rfs/base/ids';
import { blockGroupId, isStriped, type Redundancy } from '@rfs/protocol/erasure-coding';
import type { ProposalSink } from '../../consensus/replicator/index.js';

/**
 * Predicts the id of a new block, because its targets are chosen before the log allocates the id. Ids are sequential,
 * so the id follows those of the allocations that are proposed but not yet applied. The prediction is wrong if one of
 * these fails or is a retry, or if a truncate takes an id in between. Only placement uses the prediction, so such a
 * block is merely misplaced. An error affects only the allocations that were in flight at the time.
 */
export class NextBlockIdPredictor {
  private readonly machine: {
    readonly state: { readonly lastBlockId: number };
    readonly federation?: { readonly self: number } | undefined;
  };
  private proposed = 0;

  constructor(machine: NextBlockIdPredictor['machine']) {
    this.machine = machine;
  }

  /** The id that the next proposed allocation will probably get. */
  next(redundancy: Redundancy): BlockId {
    const { state, federation } = this.machine;
    let id = state.lastBlockId;
    if (federation === undefined) id += this.proposed + 1;
    else for (let left = this.proposed; left >= 0; left--) id = nextIdForNameservice(id, federation.self);
    return isStriped(redundancy) ? blockGroupId(id - LAST_RESERVED_BLOCK_ID) : (id as BlockId);
  }

  /** Counts an allocation until the returned sink gets its outcome, which is forwarded to `sink`. */
  track<Result>(sink: ProposalSink<Result>): ProposalSink<Result> {
    this.proposed++;
    return {
      applied: (result, index) => {
        this.proposed--;
        sink.applied(result, index);
      },
      refused: (failure) => {
        this.proposed--;
        sink.refused(failure);
      },
    };
  }
}

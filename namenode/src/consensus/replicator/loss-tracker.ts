import { StoreCorruption } from '@rfs/base/store';
import type { Journal } from '../journal/index.js';
import type { RaftCore } from '../raft/index.js';
import type { ApplyLoop } from './apply-loop.js';
import type { ReplicatorOptions } from './options.js';
import { journalHasAppliedEntry } from './start.js';

/** Follows a member whose journal has lost writes, until its log and its state agree with the group again. */
export class JournalLossTracker {
  /** True while the journal, which has lost writes, lacks the last entry of the state. */
  isStateAhead = false;
  private readonly journal: Journal;
  private readonly loop: ApplyLoop;
  private readonly options: Pick<ReplicatorOptions, 'applier' | 'onLoss'>;

  constructor(journal: Journal, loop: ApplyLoop, options: Pick<ReplicatorOptions, 'applier' | 'onLoss'>) {
    this.journal = journal;
    this.loop = loop;
    this.options = options;
  }

  /** Compares the state with the journal when the core begins. A state that is damaged or has a gap is behind. */
  begin(hasGap: boolean): void {
    const isBehind = this.loop.damage !== undefined || hasGap;
    this.isStateAhead = !isBehind && !journalHasAppliedEntry(this.journal, this.options.applier);
  }

  /**
   * Keeps the journal's record of a loss in step with the core. Blocks the apply loop if the recovered log lacks the
   * last entry of the state.
   * @param isFetching true while another state is being fetched or installed
   */
  update(core: RaftCore, isFetching: boolean): void {
    const { journal, loop, options } = this;
    if (core.isRecovering && journal.loss === undefined) options.onLoss?.(false);
    if (core.isRecovering !== (journal.loss !== undefined)) journal.setLoss(core.isRecovering ? 'unknown' : undefined);
    if (!this.isStateAhead || isFetching || (core.isRecovering && core.applicable() < loop.appliedIndex)) return;
    this.isStateAhead = false;
    if (!journalHasAppliedEntry(journal, options.applier))
      loop.block(new StoreCorruption(`it holds entry ${loop.appliedIndex}, which the group has lost`));
  }
}

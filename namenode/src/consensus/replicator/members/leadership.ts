import type { LogIndex, Term } from '@rfs/base/ids';
import type { PeerId, RaftCore } from '../../raft/index.js';

/** What this member knows about the leader, and the listeners for changes. */
export class LeadershipTracker {
  /** The term in which this member leads; 0 if it does not lead. */
  private ledTerm = 0 as Term;
  /** The first entry of this member's own term. It must be applied before this member serves calls. */
  private servesFrom = Number.POSITIVE_INFINITY;
  private readonly listeners = new Set<() => void>();
  private notifiedLeading = false;
  private notifiedLeader: PeerId = 0;
  private notifiedMembership = -1;

  /**
   * Returns true when this member has started or stopped leading since the last call. Pending proposals may then never
   * complete.
   */
  changed(core: RaftCore): boolean {
    const leads = core.role === 'leader' ? core.term : (0 as Term);
    if (leads === this.ledTerm) return false;
    this.ledTerm = leads;
    this.servesFrom = leads === 0 ? Number.POSITIVE_INFINITY : core.lastIndex;
    return true;
  }

  /** True for a leader that has applied the first entry of its term. */
  serves(applied: LogIndex): boolean {
    return applied >= this.servesFrom;
  }

  watch(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  }

  /** Calls the listeners if `leading`, the leader or the membership index has changed. */
  notify(leading: boolean, { leader, membershipIndex }: RaftCore): void {
    if (
      leading === this.notifiedLeading &&
      leader === this.notifiedLeader &&
      membershipIndex === this.notifiedMembership
    )
      return;
    this.notifiedLeading = leading;
    this.notifiedLeader = leader;
    this.notifiedMembership = membershipIndex;
    for (const listener of [...this.listeners]) listener();
  }
}

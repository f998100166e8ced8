import { assertInvariant } from '../world/invariant.js';
import type { SimMember } from '../world/types.js';

/** While a leader trusts its lease, there must be no newer leader (thesis 6.4.1). */
export class LeaderLeaseChecker {
  private readonly members: readonly SimMember[];
  private newestTerm = 0;

  constructor(members: readonly SimMember[]) {
    this.members = members;
  }

  /** Something has happened to a member that is the leader of `term`, or believes that it is. */
  inspect(leader: SimMember, term: number): void {
    if (term < this.newestTerm) this.check(leader);
    if (term <= this.newestTerm) return;
    this.newestTerm = term;
    for (const member of this.members) if (member !== leader) this.check(member);
  }

  private check({ id, running }: SimMember): void {
    const trusts = running?.replicator.leased() === true && running.replicator.term < this.newestTerm;
    assertInvariant(!trusts, 'lease', () => {
      return `${id} trusts its lease of term ${running?.replicator.term}, and another leads term ${this.newestTerm}`;
    });
  }
}

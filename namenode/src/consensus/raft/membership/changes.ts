import { broadcastAppend } from '../leader.js';
import type { RaftState } from '../state.js';
import { LogEntryKind, NO_PEER, type PeerId } from '../types.js';
import { encodeMembership } from './membership.js';

/**
 * A membership change (a configuration change in the Raft paper, section 6): the new voters and learners.
 */
export interface MembershipChange {
  readonly voters: readonly PeerId[];
  readonly learners: readonly PeerId[];
  readonly context: Uint8Array;
}

export type MembershipChangeRefusal = 'notLeader' | 'earlierChangePending' | 'transferPending' | 'noVoters' | 'both';

/**
 * Proposes a membership. A change of one voter takes effect directly (thesis 4.1). A larger change uses joint consensus
 * (thesis 4.3), which the leader ends by itself. Returns undefined when the change has started.
 */
export function changeMembership(member: RaftState, change: MembershipChange): MembershipChangeRefusal | undefined {
  if (member.role !== 'leader') return 'notLeader';
  if (change.voters.length === 0) return 'noVoters';
  if (change.learners.some((peer) => change.voters.includes(peer))) return 'both';
  // The transfer target must have the whole log. An additional entry would prevent its election.
  if (member.transferTarget !== NO_PEER) return 'transferPending';
  const { log, membership } = member;
  const pending = member.membershipIndex > log.committed || membership.outgoing.length > 0;
  // Without a committed entry of the leader's own term, two leaders could make changes that have no majority in common
  // (Ongaro, 2015).
  if (pending || log.term(log.committed) !== member.term) return 'earlierChangePending';
  const before = membership.voters;
  const moved = change.voters.filter((peer) => !before.includes(peer)).length;
  const gone = before.filter((peer) => !change.voters.includes(peer));
  const joint = moved + gone.length > 1;
  const next = {
    voters: change.voters,
    outgoing: joint ? before : [],
    learners: joint ? change.learners.filter((peer) => !gone.includes(peer)) : change.learners,
    learnersNext: joint ? change.learners.filter((peer) => gone.includes(peer)) : [],
    context: change.context,
  };
  member.push(LogEntryKind.membership, encodeMembership(next));
  broadcastAppend(member);
  return undefined;
}

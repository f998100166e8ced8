import type { Membership, PeerId } from '../types.js';

export type VoteResult = 'won' | 'lost' | 'pending';

/** True when `peer` may vote. In a joint membership it may be in either half. */
export function isVoter(membership: Membership, peer: PeerId): boolean {
  return membership.voters.includes(peer) || membership.outgoing.includes(peer);
}

/** All members that receive the log: voters of both halves and learners, each one once. */
export function membersOf(membership: Membership): PeerId[] {
  return [...new Set([...membership.voters, ...membership.outgoing, ...membership.learners])];
}

/** The voters of both halves, each one once. */
export function votersOf(membership: Membership): PeerId[] {
  return [...new Set([...membership.voters, ...membership.outgoing])];
}

/**
 * The highest index that a majority has (thesis 3.5); in joint consensus, a majority of both halves (thesis 4.3).
 * `matchOf` returns the index up to which a voter's log is durable. The result is 0 for a group without voters.
 */
export function quorumIndex(membership: Membership, matchOf: (peer: PeerId) => number): number {
  const current = majorityIndex(membership.voters, matchOf);
  return membership.outgoing.length === 0 ? current : Math.min(current, majorityIndex(membership.outgoing, matchOf));
}

/** Computes the result of an election. `voteOf` returns undefined for a member that has not responded yet. */
export function countVotes(membership: Membership, voteOf: (peer: PeerId) => boolean | undefined): VoteResult {
  const current = majorityVote(membership.voters, voteOf);
  if (membership.outgoing.length === 0 || current === 'lost') return current;
  const outgoing = majorityVote(membership.outgoing, voteOf);
  if (outgoing === 'lost') return 'lost';
  return current === 'won' && outgoing === 'won' ? 'won' : 'pending';
}

function majorityIndex(voters: readonly PeerId[], matchOf: (peer: PeerId) => number): number {
  const count = voters.length;
  if (count === 0) return 0;
  if (count === 1) return matchOf(voters[0]!);
  const matches = voters.map(matchOf).sort((a, b) => a - b);
  return matches[count - Math.floor(count / 2) - 1]!;
}

function majorityVote(voters: readonly PeerId[], voteOf: (peer: PeerId) => boolean | undefined): VoteResult {
  let yes = 0;
  let no = 0;
  for (const voter of voters) {
    const response = voteOf(voter);
    if (response === true) yes++;
    else if (response === false) no++;
  }
  const needed = Math.floor(voters.length / 2) + 1;
  if (yes >= needed && voters.length > 0) return 'won';
  return voters.length - no < needed ? 'lost' : 'pending';
}

import type { Term } from '@rfs/base/ids';
import { assumeLeadership } from './leader.js';
import { isLogUpToDate } from './log.js';
import { countVotes, votersOf } from './membership/quorum.js';
import type { RequestVote, RequestVoteReply } from './messages.js';
import type { RaftState } from './state.js';
import { NO_PEER } from './types.js';

/** Starts a leader election after the election timeout, beginning with a pre-vote (PreVote, thesis 9.6). */
export function startElection(member: RaftState): void {
  if (member.role === 'leader' || !mayCampaign(member)) return;
  if (member.isAlone) {
    member.becomeCandidate();
    // The vote is saved together with the entry that opens the term, and no message leaves before that.
    assumeLeadership(member);
    return;
  }
  member.becomePrecandidate();
  requestVotes(member, true, false);
}

/** Starts an election at once, without a pre-vote, because the leader asked for it (thesis 3.10). */
export function startTransferElection(member: RaftState): void {
  if (member.role === 'leader' || !mayCampaign(member)) return;
  member.becomeCandidate();
  requestVotes(member, false, true);
}

/**
 * Starts an election for the next term after a failed leadership transfer. The TimeoutNow message, or the target's vote
 * requests, may still be in flight, and followers would act on them despite the lease (thesis 6.4.1). The leader may
 * therefore hold a lease again only in a later term, in which those messages have no effect or a quorum has voted for
 * it.
 */
export function restartElection(member: RaftState): void {
  if (!mayCampaign(member)) {
    member.becomeFollower(member.term, NO_PEER);
    return;
  }
  member.becomeCandidate();
  if (member.isAlone) assumeLeadership(member);
  else requestVotes(member, false, true);
}

/**
 * Handles a vote request (thesis 3.4, 3.6.1). A member votes once per term, for the first candidate whose log is at
 * least as up to date as its own.
 */
export function onRequestVote(member: RaftState, message: RequestVote): void {
  const mayVoteForOther = message.transfer || !member.inLease;
  const free =
    member.vote === message.from || (member.vote === NO_PEER && member.leader === NO_PEER && mayVoteForOther);
  const mayVote = free || (message.pre && message.term > member.term);
  const floor = member.recovery?.floor ?? member.log;
  const granted = mayVote && isLogUpToDate(message, member.log) && isLogUpToDate(message, floor);
  if (granted && !message.pre) {
    member.electionElapsed = 0;
    member.vote = message.from;
  }
  member.sendAfterSave({
    type: 'requestVoteReply',
    from: member.self,
    to: message.from,
    term: granted ? message.term : member.term,
    pre: message.pre,
    granted,
  });
}

export function onRequestVoteReply(member: RaftState, message: RequestVoteReply): void {
  const awaited = message.pre ? member.role === 'precandidate' : member.role === 'candidate';
  if (!awaited) return;
  if (message.granted && message.term !== (message.pre ? member.term + 1 : member.term)) return;
  if (!member.votes.has(message.from)) member.votes.set(message.from, message.granted);
  switch (countVotes(member.membership, (peer) => member.votes.get(peer))) {
    case 'won':
      if (member.role === 'candidate') assumeLeadership(member);
      else {
        member.becomeCandidate();
        requestVotes(member, false, false);
      }
      break;
    case 'lost':
      member.becomeFollower(member.term, NO_PEER);
      break;
    case 'pending':
      break;
  }
}

function mayCampaign(member: RaftState): boolean {
  return member.mayLead && member.restoring === null && !member.diskStalled && member.recovery === undefined;
}

/** Requests votes from all voters. This member's own vote, like any other, counts only once it is durable. */
function requestVotes(member: RaftState, pre: boolean, transfer: boolean): void {
  const term = (pre ? member.term + 1 : member.term) as Term;
  const { self } = member;
  member.sendAfterSave({ type: 'requestVoteReply', from: self, to: self, term, pre, granted: true });
  const { lastIndex, lastTerm } = member.log;
  for (const peer of votersOf(member.membership)) {
    if (peer === self) continue;
    member.send({ type: 'requestVote', from: self, to: peer, term, pre, lastIndex, lastTerm, transfer });
  }
}

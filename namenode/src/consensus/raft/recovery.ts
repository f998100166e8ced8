// The recovery of a member whose journal has lost writes, after "Protocol-Aware Recovery for Consensus-Based Storage"
// (FAST 2018). It needs no leader. The member fences its lost votes and acknowledgements with a new term. Until its log
// has reached a floor that covers all lost entries that may be committed, it does not campaign, and votes only for a
// candidate that has reached the floor.

import { maxOf } from '@rfs/base/collections';
import type { Term } from '@rfs/base/ids';
import { startTransferElection } from './election.js';
import { isLogUpToDate } from './log.js';
import { countVotes, votersOf } from './membership/quorum.js';
import type { LogRecoveryReply, LogRecoveryRequest } from './messages.js';
import type { LogRecoveryState, RaftState } from './state.js';
import { type JournalLoss, NO_PEER, type PeerId } from './types.js';

/** Begins a recovery. If the last lost write is known, that write is the first floor. */
export function startLogRecovery(member: RaftState, loss: JournalLoss): void {
  const recovery: LogRecoveryState = { nonce: member.random.below(2 ** 31), replies: new Map() };
  member.recovery = recovery;
  member.becomeFollower(member.term, NO_PEER);
  if (loss !== 'unknown') {
    recovery.floor = loss;
    fence(member, recovery, loss.term);
  }
  requestLogEnds(member);
}

/** Repeats the requests. A member that has stopped responding counts as missing again. */
export function tickLogRecovery(member: RaftState, { replies }: LogRecoveryState): void {
  for (const [peer, { tick }] of replies) if (member.now - tick > 2 * member.electionTicks) replies.delete(peer);
  if (member.now % member.heartbeatTicks === 0) requestLogEnds(member);
}

/** Sends a recovery request to each voter, or to `peers`. Does nothing unless this member is recovering. */
export function requestLogEnds(member: RaftState, peers?: readonly PeerId[]): void {
  const { recovery, self, term } = member;
  if (recovery === undefined) return;
  for (const to of peers ?? votersOf(newestLog(member, [...recovery.replies.values()]).membership)) {
    if (to !== self) member.sendAfterSave({ type: 'recovery', from: self, to, term, nonce: recovery.nonce });
  }
}

/** Responds in any role and term. A leader that the request deposes campaigns at once, to keep the outage short. */
export function onLogRecoveryRequest(member: RaftState, { from: to, term: theirs, nonce }: LogRecoveryRequest): void {
  const isDeposed = theirs > member.term && member.role === 'leader';
  if (theirs > member.term) member.becomeFollower(theirs, NO_PEER);
  if (isDeposed) startTransferElection(member);
  const { self: from, term, membership } = member;
  const { lastIndex, lastTerm } = member.log;
  const isRecovering = member.recovery !== undefined;
  member.sendAfterSave({ type: 'recoveryReply', from, to, term, nonce, lastIndex, lastTerm, isRecovering, membership });
}

/**
 * The first conclusive set of responses bounds the terms in which this member may have voted. Responses from behind the
 * fence bound the committed entries, because no leader can use the lost acknowledgements any more.
 */
export function onLogRecoveryReply(member: RaftState, reply: LogRecoveryReply): void {
  const { recovery } = member;
  if (recovery?.nonce !== reply.nonce || reply.term < (recovery.fenceTerm ?? 0)) return;
  const replies = [...recovery.replies.set(reply.from, { ...reply, tick: member.now }).values()];
  if (!isConclusive(member, recovery)) return;
  if (recovery.fenceTerm === undefined) {
    const responders = [...recovery.replies.keys()];
    fence(member, recovery, maxOf(replies.map(({ term }) => term)));
    requestLogEnds(member, responders);
    return;
  }
  const newest = newestLog(member, replies);
  if (recovery.floor === undefined || isLogUpToDate(recovery.floor, newest)) recovery.floor = newest;
  finishLogRecovery(member);
}

/** Ends the recovery if the durable log has reached the floor. The fence must be durable. */
export function finishLogRecovery(member: RaftState): void {
  const { recovery, log } = member;
  if (recovery?.floor === undefined || member.restoring !== null) return;
  if (isLogUpToDate({ lastIndex: log.saved, lastTerm: log.term(log.saved)! }, recovery.floor))
    member.recovery = undefined;
}

/** The voters that have not responded to a recovering member. */
export function votersYetToRespond(member: RaftState, { replies }: LogRecoveryState): PeerId[] {
  const { membership } = newestLog(member, [...replies.values()]);
  return votersOf(membership).filter((peer) => peer !== member.self && !replies.has(peer));
}

/** A quorum of intact logs contains each committed entry. If all voters have responded, no other copy exists. */
function isConclusive(member: RaftState, recovery: LogRecoveryState): boolean {
  const { replies, acceptsLoss } = recovery;
  const counts = (peer: PeerId): boolean =>
    acceptsLoss ? peer === member.self || replies.has(peer) : replies.get(peer)?.isRecovering === false;
  const { membership } = newestLog(member, [...replies.values()]);
  return countVotes(membership, counts) === 'won' || votersYetToRespond(member, recovery).length === 0;
}

/** Enters a term above `lostTerm`, and uses up the vote of that term. */
function fence(member: RaftState, recovery: LogRecoveryState, lostTerm: number): void {
  member.becomeFollower((Math.max(member.term, lostTerm) + 1) as Term, NO_PEER);
  member.vote = member.self;
  recovery.fenceTerm = member.term;
  recovery.replies.clear();
}

/** The most up-to-date of the logs. Its membership counts, because the lost writes may have changed the membership. */
function newestLog({ log, membership }: RaftState, replies: readonly LogRecoveryReply[]) {
  let newest = { lastIndex: log.lastIndex, lastTerm: log.lastTerm, membership };
  for (const reply of replies) if (!isLogUpToDate(newest, reply)) newest = reply;
  return newest;
}

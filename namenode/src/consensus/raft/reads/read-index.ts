import type { LogIndex, Term } from '@rfs/base/ids';
import { quorumIndex } from '../membership/quorum.js';
import type { ReadIndexReply } from '../messages.js';
import type { RaftState } from '../state.js';
import type { PeerId } from '../types.js';

/**
 * Handles the ReadIndex request of `from`: which index a linearizable read must wait for. Called on a leader (thesis
 * 6.4).
 * @param isLeased true if the lease is valid now, which replaces the round of heartbeats (thesis 6.4.1)
 */
export function onReadIndex(member: RaftState, context: number, from: PeerId, isLeased = false): void {
  const { log, reads } = member;
  if (log.term(log.committed) !== member.term) {
    reads.hold(context, from, member.now);
    return;
  }
  if (isLeased || member.progress.size === 0) {
    respond(member, context, from, log.committed);
    return;
  }
  reads.add(context, from, log.committed, member.now);
  sendHeartbeats(member);
  confirmReads(member);
}

/**
 * Handles the leader's response on a follower. The index is committed and of the leader's term, so a log that has this
 * entry matches the leader's up to it, and need not wait for the next message with the commit index.
 */
export function onReadIndexReply(member: RaftState, { context, index, term }: ReadIndexReply): void {
  if (member.restoring === null && member.log.term(index) === term) member.log.commitTo(index);
  member.readStates.push({ context, index });
}

/** Resumes the reads that waited for the first entry of the term to be committed. */
export function releaseHeldReads(member: RaftState): void {
  for (const { context, from } of member.reads.takeHeld()) onReadIndex(member, context, from);
}

/** Completes the reads whose heartbeat round a quorum has acknowledged. */
export function confirmReads(member: RaftState): void {
  const { reads } = member;
  if (!reads.hasUnconfirmed) return;
  const round = quorumIndex(member.membership, (peer) =>
    peer === member.self ? reads.newestRound : (member.progress.get(peer)?.confirmedRound ?? 0),
  );
  for (const { context, from, index } of reads.confirm(round)) respond(member, context, from, index);
}

function respond(member: RaftState, context: number, from: PeerId, index: LogIndex): void {
  if (from === member.self) member.readStates.push({ context, index });
  else member.send({ type: 'readIndexReply', from: member.self, to: from, term: member.term, context, index });
}

/** Sends a round of heartbeats. It prevents elections, gives followers the commit index, and confirms reads. */
export function sendHeartbeats(member: RaftState): void {
  const { self, term, log } = member;
  const readContext = member.reads.beginRound(member.now);
  for (const [to, progress] of member.progress) {
    progress.measure(log.lastIndex, member.now);
    const commit = Math.min(log.committed, progress.match) as LogIndex;
    const commitTerm = log.term(commit) ?? (0 as Term);
    member.send({ type: 'heartbeat', from: self, to, term, commit, commitTerm, readContext });
  }
}

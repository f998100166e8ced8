import type { LogIndex, Term } from '@rfs/base/ids';
import { logEntryMemoryBytes, type RaftLog } from './log.js';
import { encodeMembership } from './membership/membership.js';
import { countVotes, isVoter, quorumIndex } from './membership/quorum.js';
import type { AppendEntriesReply, RaftHeartbeatReply } from './messages.js';
import type { FollowerProgress } from './progress.js';
import { confirmReads, releaseHeldReads, sendHeartbeats } from './reads/read-index.js';
import type { RaftState } from './state.js';
import { type LogEntry, LogEntryKind, NO_PEER, type PeerId } from './types.js';

const NO_DATA = new Uint8Array(0);
const NO_ENTRIES: readonly LogEntry[] = [];

/**
 * Becomes the leader and appends an empty entry, whose commit also commits the entries of older terms (thesis 3.6.2).
 */
export function assumeLeadership(member: RaftState): void {
  member.becomeLeader();
  member.push(LogEntryKind.noop, NO_DATA);
  broadcastAppend(member);
}

/** Sends each member the entries it is missing, as far as its window allows. */
export function broadcastAppend(member: RaftState): void {
  for (const [peer, progress] of member.progress) sendTo(member, peer, progress);
}

/**
 * Handles one tick on a leader: sends heartbeats, and checks that a quorum still responds (thesis 6.2). Returns true if
 * a transfer has failed after TimeoutNow was sent, in which case the leader must start a new term.
 */
export function tickLeader(member: RaftState): boolean {
  member.heartbeatElapsed++;
  if (++member.electionElapsed >= member.electionTicks) {
    member.electionElapsed = 0;
    member.transferTarget = NO_PEER;
    member.reads.expireBefore(member.now - 2 * member.electionTicks);
    if (!checkQuorum(member)) {
      member.becomeFollower(member.term, NO_PEER);
      return false;
    }
    if (member.timeoutNowSent) return true;
  }
  if (member.heartbeatElapsed >= member.heartbeatTicks) {
    member.heartbeatElapsed = 0;
    sendHeartbeats(member);
  }
  return false;
}

export function onAppendEntriesReply(member: RaftState, message: AppendEntriesReply): void {
  const progress = member.progress.get(message.from);
  if (progress === undefined) return;
  progress.recentlyActive = true;
  progress.lastContactTick = member.now;
  if (message.refused) {
    onAppendRejected(member, message, progress);
    return;
  }
  const wasBlocked = progress.isBlocked;
  const advanced = progress.accepted(message.index);
  if (progress.state === 'probe' && progress.match === message.index) progress.becomeReplicate();
  else if (progress.state === 'snapshot' && progress.match + 1 >= member.log.firstIndex) progress.becomeProbe();
  if (advanced) {
    member.updateMinMatch();
    advanceCommit(member);
  }
  if (progress.next <= member.log.lastIndex) sendTo(member, message.from, progress);
  else if (wasBlocked) member.commitPending = true;
  if (message.from === member.transferTarget && progress.match === member.log.lastIndex) sendTimeoutNow(member);
}

/** Sends TimeoutNow to the transfer target, which has the whole log, so that it starts an election immediately. */
export function sendTimeoutNow(member: RaftState): void {
  member.timeoutNowSent = true;
  member.send({ type: 'timeoutNow', from: member.self, to: member.transferTarget, term: member.term });
}

export function onRaftHeartbeatReply(member: RaftState, message: RaftHeartbeatReply): void {
  const progress = member.progress.get(message.from);
  if (progress === undefined) return;
  progress.recentlyActive = true;
  progress.lastContactTick = member.now;
  progress.confirmedRound = Math.max(progress.confirmedRound, message.readContext);
  progress.knownVersion = message.knownVersion;
  progress.versionTick = member.now;
  // The member has responded to a heartbeat that was sent after InstallSnapshot, and it is not fetching. So either
  // InstallSnapshot was lost, or the member has already finished.
  const missedSnapshot =
    progress.state === 'snapshot' && !message.fetching && message.readContext > progress.snapshotRound;
  if (missedSnapshot) progress.becomeProbe();
  progress.resume();
  if (progress.match < member.log.lastIndex && progress.state !== 'snapshot') {
    if (progress.state === 'probe' || progress.isBlocked) sendEmptyAppend(member, message.from, progress);
    else sendTo(member, message.from, progress);
  }
  confirmReads(member);
}

/**
 * Commits the entries that a majority has made durable, if the newest of them is of this term. Older entries are only
 * committed together with one of the leader's own term (thesis 3.6.2, figure 3.7).
 */
export function advanceCommit(member: RaftState): void {
  const { log } = member;
  const agreed = quorumIndex(member.membership, (peer) =>
    peer === member.self ? log.saved : (member.progress.get(peer)?.match ?? 0),
  ) as LogIndex;
  if (agreed <= log.committed || log.term(agreed) !== member.term) return;
  log.commitTo(agreed);
  member.commitPending = true;
  releaseHeldReads(member);
  afterMembershipCommit(member);
}

/**
 * Sends the commit index to the followers, unless a later message will carry it: the next append, or the notification
 * that the last entry is committed.
 */
export function broadcastCommit(member: RaftState): void {
  const { log, self, term } = member;
  member.commitPending = false;
  if (member.role !== 'leader' || log.committed < log.lastIndex) return;
  const { committed: commit, lastIndex: prevIndex } = log;
  const prevTerm = log.lastTerm;
  for (const [to, { state, next }] of member.progress) {
    if (state !== 'replicate' || next <= prevIndex) continue;
    member.send({
      type: 'appendEntries',
      from: self,
      to,
      term,
      prevIndex,
      prevTerm,
      entries: NO_ENTRIES,
      commit,
      noReply: true,
    });
  }
}

/** True if a quorum has responded since the last call. */
function checkQuorum(member: RaftState): boolean {
  const result = countVotes(
    member.membership,
    (peer) => peer === member.self || member.progress.get(peer)?.recentlyActive === true,
  );
  for (const progress of member.progress.values()) progress.recentlyActive = false;
  return result === 'won';
}

/**
 * Called once the current membership is committed. Ends joint consensus (thesis 4.3), or steps down if this leader was
 * removed (thesis 4.2.2).
 */
function afterMembershipCommit(member: RaftState): void {
  if (member.membershipIndex > member.log.committed) return;
  const { membership } = member;
  if (membership.outgoing.length > 0) {
    const { voters, context } = membership;
    const learners = [...membership.learners, ...membership.learnersNext];
    member.push(
      LogEntryKind.membership,
      encodeMembership({ voters, outgoing: [], learners, learnersNext: [], context }),
    );
    broadcastAppend(member);
  } else if (!isVoter(membership, member.self)) {
    broadcastAppend(member);
    member.becomeFollower(member.term, NO_PEER);
  }
}

function onAppendRejected(member: RaftState, message: AppendEntriesReply, progress: FollowerProgress): void {
  const hint = member.log.lastIndexUpTo(message.hintIndex, message.hintTerm);
  if (progress.state === 'snapshot') {
    // The member could not fetch a snapshot. It may have more entries than this leader knows, because its responses
    // were lost. In that case the log may still contain the member's next entry.
    progress.becomeProbe(hint);
    return;
  }
  if (!progress.refused(message.index, hint)) return;
  sendTo(member, message.from, progress);
}

/**
 * Sends appends to one member until it has all entries or its window is full. If there are no entries to send, sends
 * one empty append.
 */
function sendTo(member: RaftState, peer: PeerId, progress: FollowerProgress): void {
  const { log } = member;
  let empty = progress.state === 'probe' || progress.next > log.lastIndex;
  while (!progress.isBlocked && (empty || progress.next <= log.lastIndex)) {
    const { next } = progress;
    const entries = canAppendFrom(log, next)
      ? log.slice(next, log.lastIndex, member.appendBytes, member.appendCount)
      : NO_ENTRIES;
    if (entries.length === 0 && next <= log.lastIndex) {
      sendInstallSnapshot(member, peer, progress);
      return;
    }
    sendAppendEntries(member, peer, progress, entries);
    empty = false;
  }
}

/**
 * Sends an append without entries. The previous appends may have been lost, or may be waiting in the member's memory
 * because its disk is hung. In the first case the member rejects the empty append. In the second case the response
 * waits for the disk, and more entries would only fill the member's memory.
 */
function sendEmptyAppend(member: RaftState, peer: PeerId, progress: FollowerProgress): void {
  if (canAppendFrom(member.log, progress.next)) sendAppendEntries(member, peer, progress, NO_ENTRIES);
  else sendInstallSnapshot(member, peer, progress);
}

/**
 * True when the log contains the entry at `next`, or ends right before it, and knows the term of the entry before
 * `next`.
 */
function canAppendFrom(log: RaftLog, next: LogIndex): boolean {
  return next >= log.firstIndex && log.term((next - 1) as LogIndex) !== undefined;
}

/** Sends `entries`, which follow the entries that the member was sent before. */
function sendAppendEntries(
  member: RaftState,
  peer: PeerId,
  progress: FollowerProgress,
  entries: readonly LogEntry[],
): void {
  const { self, term, log } = member;
  const prevIndex = (progress.next - 1) as LogIndex;
  const prevTerm = log.term(prevIndex) as Term;
  const commit = log.committed;
  let bytes = 0;
  for (const entry of entries) bytes += logEntryMemoryBytes(entry);
  member.send({
    type: 'appendEntries',
    from: self,
    to: peer,
    term,
    prevIndex,
    prevTerm,
    entries,
    commit,
    noReply: false,
  });
  progress.sent((prevIndex + entries.length) as LogIndex, entries.length, bytes);
}

/** Tells a member whose next entry is compacted or damaged to fetch a snapshot that includes the leader's applied index. */
function sendInstallSnapshot(member: RaftState, peer: PeerId, progress: FollowerProgress): void {
  const index = member.log.applied;
  const term = member.log.term(index) as Term;
  const mark = { index, term, membership: member.membershipAt(index) };
  member.send({ type: 'installSnapshot', from: member.self, to: peer, term: member.term, mark });
  progress.becomeSnapshot(member.reads.newestRound);
}

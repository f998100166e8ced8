import type { LogIndex, Term } from '@rfs/base/ids';
import type { AppendEntries, InstallSnapshot, RaftHeartbeat } from './messages.js';
import { finishLogRecovery, startLogRecovery } from './recovery.js';
import type { RaftState } from './state.js';
import type { RaftSnapshotMeta } from './types.js';

export function onAppendEntries(member: RaftState, message: AppendEntries): void {
  const { log } = member;
  member.onLeaderContact(message.from);
  if (member.restoring !== null) return;
  if (contradictsCommitted(member, message.prevIndex, message.prevTerm)) return;
  if (message.prevIndex < log.committed) {
    const last = message.entries.findLast(({ index }) => index <= log.committed);
    if (last !== undefined && contradictsCommitted(member, last.index, last.term)) return;
    // Only an entry of the leader's own term shows without a comparison that the logs are equal up to it.
    const compared = Math.max(last?.index ?? message.prevIndex, log.firstIndex - 1) as LogIndex;
    if (!message.noReply)
      accept(member, message.from, log.term(log.committed) === message.term ? log.committed : compared);
    return;
  }
  const merged = log.merge(message.prevIndex, message.prevTerm, message.entries);
  if (merged === undefined) {
    refuse(member, message);
    return;
  }
  if (merged.firstNew !== undefined) member.onEntriesMerged(message.entries, merged.firstNew);
  log.commitTo(Math.min(message.commit, merged.last) as LogIndex);
  if (!message.noReply) accept(member, message.from, merged.last);
}

export function onRaftHeartbeat(member: RaftState, message: RaftHeartbeat): void {
  member.onLeaderContact(message.from);
  if (member.restoring === null) {
    const { commit, commitTerm } = message;
    if (contradictsCommitted(member, commit, commitTerm)) return;
    if (commit > member.log.lastIndex || differs(member, commit, commitTerm)) {
      // This member has acknowledged the entry, so its disk was rolled back.
      startLogRecovery(member, 'unknown');
      return;
    }
    member.log.commitTo(commit);
  }
  member.send({
    type: 'heartbeatReply',
    from: member.self,
    to: message.from,
    term: member.term,
    readContext: message.readContext,
    fetching: member.restoring !== null,
    knownVersion: member.knownVersion,
  });
}

/**
 * Handles InstallSnapshot: the leader has compacted this member's next entry, so a snapshot must be fetched (thesis 5).
 */
export function onInstallSnapshot(member: RaftState, message: InstallSnapshot): void {
  member.onLeaderContact(message.from);
  const { mark } = message;
  if (member.restoring !== null) return;
  if (contradictsCommitted(member, mark.index, mark.term)) return;
  if (mark.index <= member.log.committed) {
    accept(member, message.from, member.log.committed);
    return;
  }
  if (member.log.term(mark.index) === mark.term) {
    member.log.commitTo(mark.index);
    accept(member, message.from, mark.index);
    return;
  }
  member.restoring = mark;
  member.snapshotPending = true;
}

/**
 * Called when the snapshot `mark`, which is at least as new as the requested one, is installed and the journal is
 * reset.
 */
export function onSnapshotInstalled(member: RaftState, mark: RaftSnapshotMeta): void {
  member.restoring = null;
  member.restore(mark);
  finishLogRecovery(member);
  if (member.leader !== 0) accept(member, member.leader, mark.index);
}

/** Reports to the leader that the snapshot could not be fetched, so that the leader retries. */
export function onSnapshotInstallFailed(member: RaftState): void {
  const mark = member.restoring;
  member.restoring = null;
  if (mark === null || member.leader === 0) return;
  refuseAt(member, member.leader, mark.index, member.log.committed);
}

/** True if both logs know the term of the entry at `index`, and the terms are not equal. */
function differs({ log }: RaftState, index: LogIndex, leaderTerm: Term): boolean {
  return leaderTerm !== 0 && (log.term(index) ?? leaderTerm) !== leaderTerm;
}

/** Raft excludes this conflict, unless the voters of the leader had lost entries without evidence. */
function contradictsCommitted(member: RaftState, index: LogIndex, leaderTerm: Term): boolean {
  if (index <= member.log.committed && differs(member, index, leaderTerm)) member.conflictIndex ??= index;
  return member.conflictIndex !== undefined;
}

function accept(member: RaftState, to: number, index: LogIndex): void {
  const { self, term } = member;
  const none = { hintIndex: 0 as LogIndex, hintTerm: 0 as Term };
  member.sendAfterSave({ type: 'appendEntriesReply', from: self, to, term, index, refused: false, ...none });
}

/**
 * Rejects an append with the last index at which the logs may match, so that the leader skips whole terms (thesis 3.5).
 */
function refuse(member: RaftState, message: AppendEntries): void {
  const { log } = member;
  const hint = log.lastIndexUpTo(Math.min(message.prevIndex, log.lastIndex) as LogIndex, message.prevTerm);
  refuseAt(member, message.from, message.prevIndex, hint);
}

function refuseAt(member: RaftState, to: number, index: LogIndex, hintIndex: LogIndex): void {
  const { self, term } = member;
  const hintTerm = member.log.term(hintIndex) ?? (0 as Term);
  member.sendAfterSave({ type: 'appendEntriesReply', from: self, to, term, index, refused: true, hintIndex, hintTerm });
}

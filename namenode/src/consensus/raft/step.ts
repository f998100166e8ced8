import { assert } from '@rfs/base/assert';
import type { LogIndex, Term } from '@rfs/base/ids';
import { onRequestVote, onRequestVoteReply, startTransferElection } from './election.js';
import { onAppendEntries, onInstallSnapshot, onRaftHeartbeat } from './follower.js';
import { onAppendEntriesReply, onRaftHeartbeatReply } from './leader.js';
import type { RaftMessage } from './messages.js';
import { onReadIndex, onReadIndexReply } from './reads/read-index.js';
import { onLogRecoveryReply, onLogRecoveryRequest, requestLogEnds } from './recovery.js';
import type { RaftState } from './state.js';
import { NO_PEER, type PeerId } from './types.js';

/** Compares the term of a message with the member's, and passes the message to the code for its type. */
export function handleRaftMessage(member: RaftState, message: RaftMessage, isLeased: boolean): void {
  assert(message.to === member.self, `a message for ${message.to} arrived at ${member.self}`);
  const { recovery } = member;
  if (message.type === 'recovery') onLogRecoveryRequest(member, message);
  else if (message.type === 'recoveryReply') onLogRecoveryReply(member, message);
  else if (recovery !== undefined && (recovery.floor === undefined || message.term < member.term)) {
    // The leader may have joined the group by one of the lost entries.
    if (message.type === 'heartbeat') requestLogEnds(member, [message.from]);
  } else if (message.term < member.term) handleLowerTerm(member, message);
  else if (message.term === member.term || handleHigherTerm(member, message)) dispatch(member, message, isLeased);
}

/** Makes this member a follower in the message's later term. Returns false if the message must be ignored. */
function handleHigherTerm(member: RaftState, message: RaftMessage): boolean {
  if (message.type === 'requestVote') {
    // While this member is in contact with a leader, it does not help to depose that leader. So a member that was cut
    // off cannot disturb the group (thesis 4.2.3).
    if (member.inLease && !message.transfer) return false;
    if (message.pre) return true;
  }
  if (message.type === 'requestVoteReply' && message.pre && message.granted) return true;
  const leads = message.type === 'appendEntries' || message.type === 'heartbeat' || message.type === 'installSnapshot';
  member.becomeFollower(message.term, leads ? message.from : NO_PEER);
  return true;
}

/**
 * Tells an old leader about the new term, and rejects a pre-vote request. Other messages of older terms are ignored.
 */
function handleLowerTerm(member: RaftState, message: RaftMessage): void {
  const { self, term } = member;
  const to = message.from;
  if (message.type === 'appendEntries' || message.type === 'heartbeat') {
    const none = { hintIndex: 0 as LogIndex, hintTerm: 0 as Term };
    member.sendAfterSave({
      type: 'appendEntriesReply',
      from: self,
      to,
      term,
      index: 0 as LogIndex,
      refused: true,
      ...none,
    });
  } else if (message.type === 'requestVote' && message.pre) {
    member.sendAfterSave({ type: 'requestVoteReply', from: self, to, term, pre: true, granted: false });
  }
}

function dispatch(member: RaftState, message: RaftMessage, isLeased: boolean): void {
  const leads = member.role === 'leader';
  switch (message.type) {
    case 'requestVote':
      onRequestVote(member, message);
      break;
    case 'requestVoteReply':
      onRequestVoteReply(member, message);
      break;
    case 'appendEntries':
      follow(member, message.from);
      onAppendEntries(member, message);
      break;
    case 'heartbeat':
      follow(member, message.from);
      onRaftHeartbeat(member, message);
      break;
    case 'installSnapshot':
      follow(member, message.from);
      onInstallSnapshot(member, message);
      break;
    case 'appendEntriesReply':
      if (leads) onAppendEntriesReply(member, message);
      break;
    case 'heartbeatReply':
      if (leads) onRaftHeartbeatReply(member, message);
      break;
    case 'readIndex':
      if (leads) onReadIndex(member, message.context, message.from, isLeased);
      break;
    case 'readIndexReply':
      onReadIndexReply(member, message);
      break;
    case 'timeoutNow':
      if (!leads) startTransferElection(member);
      break;
  }
}

/**
 * Another member leads this term, so a candidate becomes a follower (thesis 3.4). On a leader this would mean two
 * leaders in one term.
 */
function follow(member: RaftState, leader: PeerId): void {
  assert(member.role !== 'leader', `${leader} and ${member.self} both lead term ${member.term}`);
  if (member.role !== 'follower') member.becomeFollower(member.term, leader);
}

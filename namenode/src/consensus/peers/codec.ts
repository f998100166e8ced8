import { MalformedBytes } from '@rfs/base/bytes';
import type { LogIndex, Term } from '@rfs/base/ids';
import { type LogEntryProto, type PeerMessageProto, PeerMessageType as Type } from '../../generated/raft.js';
import { decodeMembership, encodeMembership, type LogEntry, LogEntryKind, type RaftMessage } from '../raft/index.js';

const NO_ENTRIES: LogEntryProto[] = [];

/** Encodes a Raft message for the wire. Entries are not copied. */
export function encodeRaftMessage(message: RaftMessage): PeerMessageProto {
  const { from, to, term } = message;
  switch (message.type) {
    case 'requestVote':
      return {
        ...empty(Type.REQUEST_VOTE, from, to, term),
        index: message.lastIndex,
        logTerm: message.lastTerm,
        pre: message.pre,
        flag: message.transfer,
      };
    case 'requestVoteReply':
      return { ...empty(Type.REQUEST_VOTE_REPLY, from, to, term), pre: message.pre, flag: message.granted };
    case 'appendEntries':
      return {
        type: Type.APPEND_ENTRIES,
        from,
        to,
        term,
        index: message.prevIndex,
        logTerm: message.prevTerm,
        entries: message.entries as unknown as LogEntryProto[],
        commit: message.commit,
        flag: message.noReply,
      };
    case 'appendEntriesReply':
      return {
        type: Type.APPEND_ENTRIES_REPLY,
        from,
        to,
        term,
        index: message.index,
        entries: NO_ENTRIES,
        flag: message.refused,
        hintIndex: message.hintIndex,
        hintTerm: message.hintTerm,
      };
    case 'heartbeat':
      return {
        ...empty(Type.HEARTBEAT, from, to, term),
        commit: message.commit,
        logTerm: message.commitTerm,
        context: message.readContext,
      };
    case 'heartbeatReply':
      return {
        ...empty(Type.HEARTBEAT_REPLY, from, to, term),
        context: message.readContext,
        flag: message.fetching,
        knownVersion: message.knownVersion,
      };
    case 'installSnapshot': {
      const { index, term: logTerm, membership } = message.mark;
      return {
        ...empty(Type.INSTALL_SNAPSHOT, from, to, term),
        index,
        logTerm,
        membership: encodeMembership(membership),
      };
    }
    case 'readIndex':
      return { ...empty(Type.READ_INDEX, from, to, term), context: message.context };
    case 'readIndexReply':
      return { ...empty(Type.READ_INDEX_REPLY, from, to, term), context: message.context, index: message.index };
    case 'timeoutNow':
      return empty(Type.TIMEOUT_NOW, from, to, term);
    case 'recovery':
      return { ...empty(Type.RECOVERY, from, to, term), context: message.nonce };
    case 'recoveryReply':
      return {
        ...empty(Type.RECOVERY_REPLY, from, to, term),
        context: message.nonce,
        index: message.lastIndex,
        logTerm: message.lastTerm,
        flag: message.isRecovering,
        membership: encodeMembership(message.membership),
      };
  }
}

/** Decodes a message. Throws MalformedBytes if no version of the protocol has such a message. */
export function decodeRaftMessage(wire: PeerMessageProto): RaftMessage {
  const { from, to, index: rawIndex = 0, logTerm: rawLogTerm = 0, pre = false, flag = false, context = 0 } = wire;
  const term = wire.term as Term;
  const index = rawIndex as LogIndex;
  const logTerm = rawLogTerm as Term;
  const commit = (wire.commit ?? 0) as LogIndex;
  switch (wire.type) {
    case Type.REQUEST_VOTE:
      return { type: 'requestVote', from, to, term, pre, lastIndex: index, lastTerm: logTerm, transfer: flag };
    case Type.REQUEST_VOTE_REPLY:
      return { type: 'requestVoteReply', from, to, term, pre, granted: flag };
    case Type.APPEND_ENTRIES:
      checkEntries(wire.entries, rawIndex);
      // The wire type and LogEntry have the same shape, and `checkEntries` has validated the numbers.
      return {
        type: 'appendEntries',
        from,
        to,
        term,
        prevIndex: index,
        prevTerm: logTerm,
        entries: wire.entries as unknown as LogEntry[],
        commit,
        noReply: flag,
      };
    case Type.APPEND_ENTRIES_REPLY: {
      const hintIndex = (wire.hintIndex ?? 0) as LogIndex;
      const hintTerm = (wire.hintTerm ?? 0) as Term;
      return { type: 'appendEntriesReply', from, to, term, index, refused: flag, hintIndex, hintTerm };
    }
    case Type.HEARTBEAT:
      return { type: 'heartbeat', from, to, term, commit, commitTerm: logTerm, readContext: context };
    case Type.HEARTBEAT_REPLY:
      return {
        type: 'heartbeatReply',
        from,
        to,
        term,
        readContext: context,
        fetching: flag,
        knownVersion: wire.knownVersion ?? 0,
      };
    case Type.INSTALL_SNAPSHOT: {
      if (wire.membership === undefined) throw new MalformedBytes('a snapshot without a membership');
      const membership = decodeMembership(wire.membership);
      return { type: 'installSnapshot', from, to, term, mark: { index, term: logTerm, membership } };
    }
    case Type.READ_INDEX:
      return { type: 'readIndex', from, to, term, context };
    case Type.READ_INDEX_REPLY:
      return { type: 'readIndexReply', from, to, term, context, index };
    case Type.TIMEOUT_NOW:
      return { type: 'timeoutNow', from, to, term };
    case Type.RECOVERY:
      return { type: 'recovery', from, to, term, nonce: context };
    case Type.RECOVERY_REPLY: {
      if (wire.membership === undefined) throw new MalformedBytes('a recovery response without a membership');
      const log = { lastIndex: index, lastTerm: logTerm, membership: decodeMembership(wire.membership) };
      return { type: 'recoveryReply', from, to, term, nonce: context, isRecovering: flag, ...log };
    }
    default:
      throw new MalformedBytes(`a message of unknown type ${wire.type}`);
  }
}

/** The approximate size of a message on the wire, in bytes. */
export function estimateRaftMessageBytes(message: RaftMessage): number {
  if (message.type !== 'appendEntries') return 48;
  let bytes = 48;
  for (const entry of message.entries) bytes += entry.data.length + 24;
  return bytes;
}

function empty(type: Type, from: number, to: number, term: number): PeerMessageProto {
  return { type, from, to, term, entries: NO_ENTRIES };
}

/** Entries must have consecutive indexes, because the Raft core relies on it. */
function checkEntries(entries: readonly LogEntryProto[], prevIndex: number): void {
  for (let i = 0; i < entries.length; i++) {
    const { index, kind } = entries[i]!;
    if (index !== prevIndex + 1 + i) throw new MalformedBytes(`entry ${index} after ${prevIndex + i}`);
    if (kind < LogEntryKind.normal || kind > LogEntryKind.identity)
      throw new MalformedBytes(`an entry of kind ${kind}`);
  }
}

export { RaftCore } from './core.js';
export { isLogUpToDate } from './log.js';
export type { MembershipChange, MembershipChangeRefusal } from './membership/changes.js';
export { decodeMembership, encodeMembership, singleNodeMembership } from './membership/membership.js';
export type { RaftMessage } from './messages.js';
export type { RaftOptions } from './options.js';
export type { PeerProgress, RaftReady } from './ready.js';
export {
  type HardState,
  type JournalLoss,
  type JournalWriteSummary,
  type LogEntry,
  LogEntryKind,
  type LogIndexRange,
  type Membership,
  type MembershipAtIndex,
  NO_PEER,
  type PeerId,
  type PersistedRaftLog,
  type RaftRole,
  type RaftSnapshotMeta,
  type ReadIndexState,
} from './types.js';

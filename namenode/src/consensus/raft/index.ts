export { RaftCore } from './core.js';
export { isUpToDate } from './log.js';
export type { ChangeRefusal, MembershipChange } from './membership/changes.js';
export { decodeMembership, encodeMembership, soleMember } from './membership/membership.js';
export type { Message } from './messages.js';
export type { RaftOptions } from './options.js';
export type { PeerProgress, Ready } from './ready.js';
export {
  EntryKind,
  type HardState,
  type IndexRange,
  type JournalLoss,
  type LogEntry,
  type Membership,
  type MembershipAt,
  NO_PEER,
  type PeerId,
  type ReadState,
  type Role,
  type SavedLog,
  type SnapshotMeta,
  type WriteSummary,
} from './types.js';

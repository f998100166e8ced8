export { ConflictingGroupMonitor } from './conflicting-group-monitor.js';
export {
  checkConflictingGroups,
  checkJournalNotRolledBack,
  describeGroupIncarnation,
  type RaftGroupConflictContender,
  REJOIN_ADVICE,
} from './conflicting-groups.js';
export { RaftGroupJoiner } from './group-joiner.js';
export { HaTransitions } from './ha-transitions.js';
export { addMemberProtocols, addRaftGroupProtocol, describeRaftGroup, type GroupProtocolDeps } from './handlers.js';
export { fitsJournalRemains, offerJournalContinuation } from './journal-continuation.js';
export { JournalNodeStateTransfer } from './journal-node-transfer.js';
export { type ElectionTiming, PeerLinks } from './links.js';
export {
  createActiveLeaderProbe,
  createCommittedEntryFetcher,
  describeAllMembers,
  exchangeRaftGroupClaims,
  requestJournalContinuation,
} from './member-calls.js';
export { type ActiveLeaderProbe, MembershipManager } from './membership-manager.js';
export { MEMBER_CONNECTION_TIMEOUTS, type MemberRpcContext, raftGroupProtocol } from './protocol.js';
export { RaftSnapshotClient } from './snapshot-client.js';
export { addRaftSnapshotProtocol } from './snapshot-handlers.js';

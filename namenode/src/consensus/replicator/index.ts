export { ENTRIES_PER_DIGEST_COMPARISON } from './apply-loop.js';
export { JournalNodeApplier } from './journal-node-applier.js';
export { type ForceNewClusterResult, forceNewCluster, type StoredCheckpoint } from './members/force-new-cluster.js';
export {
  isSameRaftMember,
  peerAddress,
  type RaftGroup,
  type RaftMemberInfo,
  restoredGroupAncestors,
} from './members/group.js';
export { RaftGroupView } from './members/group-view.js';
export { type ClusterIdentity, createClusterIdentity } from './members/identity.js';
export { decodeRaftMember, decodeRoster, encodeRaftMember, encodeRoster, type MemberRoster } from './members/roster.js';
export { checkLogVersionSupported, type MemberLogVersions, membersLackingLogVersion } from './members/versions.js';
export type { RaftTransport, ReplicatorLimits, ReplicatorOptions } from './options.js';
export { RaftReplicator } from './replicator.js';
export type { DurableIndexReport } from './retention/durable-indexes.js';
export {
  checkSoleVoterJournalIntact,
  FIRST_MEMBER_ID,
  hasOtherNamenodeIn,
  isGapFillable,
  isSoleVoterIn,
  readJournalRoster,
} from './start.js';
export type {
  CommittedEntryFetcher,
  Defer,
  LinearizableReadSink,
  LogApplier,
  ProposalSink,
  RaftSnapshotRequirement,
  ReplicationObserver,
  SharedState,
  StartupJournalView,
  StateTransfer,
} from './types.js';

export { COMPARED_EVERY } from './apply-loop.js';
export { JournalNodeApplier } from './journal-node-applier.js';
export { type ForcedCluster, forceNewCluster, type StoredCheckpoint } from './members/force-new-cluster.js';
export { type Group, isSameNode, lineageOf, type Member, peerAddress } from './members/group.js';
export { GroupView } from './members/group-view.js';
export { type ClusterIdentity, makeIdentity } from './members/identity.js';
export { encodeRoster, memberMessage, memberOf, type Roster } from './members/roster.js';
export { type LogVersions, missingVersion, refusalForVersion } from './members/versions.js';
export type { PeerLink, ReplicatorLimits, ReplicatorOptions } from './options.js';
export { Replicator } from './replicator.js';
export type { DurableIndexReport } from './retention/durable-indexes.js';
export { checkSoleVoter, FIRST_MEMBER_ID, hasOtherNamenodeIn, isSoleVoterIn, rosterIn } from './start.js';
export type {
  Applier,
  Defer,
  OpenedJournal,
  ProposalSink,
  ReadSink,
  ReplicationObserver,
  SnapshotRequirement,
  StateTransfer,
} from './types.js';

export { GroupJoiner } from './group-joiner.js';
export { HaTransitions } from './ha-transitions.js';
export { addGroupProtocol, addMemberProtocols, describeGroup, type GroupServices } from './handlers.js';
export { JournalNodeTransfer } from './journal-node-transfer.js';
export { type ElectionTiming, PeerLinks } from './links.js';
export { describeAll, exchangeClaims } from './member-calls.js';
export { MembershipManager } from './membership-manager.js';
export { groupProtocol, MEMBER_TIMEOUTS, type MemberCaller } from './protocol.js';
export {
  type Contender,
  checkConflictingGroups,
  checkRollback,
  describeIncarnation,
  HOW_TO_REJOIN,
} from './rival-groups.js';
export { RivalMonitor } from './rival-monitor.js';
export { SnapshotClient } from './snapshot-client.js';
export { addSnapshotProtocol } from './snapshot-handlers.js';

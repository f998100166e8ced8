export { type RecoveryMember, type RecoveryResponse, recoveryCandidatesOf } from './procedure.js';
export { recoverBlock, recoveryProcedureOf } from './recover.js';
export { LocalRecoveryPeer, type RecoveryPeer, RemoteRecoveryPeer } from './recovery-peer.js';

export { recoverBlock } from './block-recovery.js';
export { LocalRecoveryPeer, type RecoveryPeer, RemoteRecoveryPeer } from './recovery-peer.js';

// What only the active namenode (the Raft leader) runs.

export { ActiveServices } from './active-services.js';
export { LeaseMonitor } from './lease-monitor.js';
export { LostIds } from './lost-ids.js';
export { Purger } from './purger.js';
export { Reencrypter } from './reencrypter.js';
export { type RetentionLimits, RetentionMonitor } from './retention-monitor.js';
export { TrashEmptier, type TrashSettings } from './trash/trash-emptier.js';
export { TrashProvisioner } from './trash/trash-provisioner.js';
export { TrialMonitor } from './trial-monitor.js';

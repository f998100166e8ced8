export { CallBackoffQueue } from './call-backoff-queue.js';
export { FederationRouter } from './federation-router.js';
export { FormerOwnerNameservices } from './former-owners.js';
export { createOwnedInodePathFinder } from './local-paths.js';
export { NameserviceOwnershipGate } from './ownership-gate.js';
export { type InodePathFinder, planCallRouting } from './routing-plan.js';
export { type PathNameserviceScope, ScatterGatherReader } from './scatter-gather-reader.js';

export { FederatedService } from './federated-service.js';
export { localPaths } from './local-paths.js';
export { OwnershipGate } from './ownership-gate.js';
export { type PathFinder, planOf } from './plan.js';

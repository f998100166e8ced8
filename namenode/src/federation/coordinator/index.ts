export { CONTROLLER_USER_NAME, type SubtreeMoveRequest } from './admin-requests.js';
export { FederationCoordinator, type FederationCoordinatorDeps } from './coordinator.js';
export { ownedHashSpacePercent, planHashRangeSplits } from './mount-table-edits.js';

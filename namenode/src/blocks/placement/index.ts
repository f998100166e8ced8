export { PLACEMENT_POLICIES } from './policies.js';
export type { DeleteRequest, PlacementPolicy, PlacementRequest } from './policy.js';
export { type PlacementOutcome, type PlacementScenario, simulatePlacement } from './simulation.js';
export { excessTypes } from './storage-policies.js';

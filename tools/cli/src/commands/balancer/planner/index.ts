export { type BalancingPolicy, classifyByUtilization } from './classify.js';
export { toMovableBlock } from './listed-block.js';
export { pairStorageGroups } from './match.js';
export type {
  BalancerDatanode,
  BalancingTask,
  MovableBlock,
  ReplicaLocation,
  ReplicaMove,
  StorageGroup,
  UtilizationClasses,
} from './model.js';
export { type BalancerSourceNode, groupBalancingTasksBySource, ReplicaMoveScheduler } from './moves.js';
export { ringPlacementMoveSources } from './ring.js';

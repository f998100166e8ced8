export { DatanodeConnections } from './connections.js';
export { DfsInputStream } from './input-stream.js';
export type { LocalReplicas } from './local-replicas.js';
export { unitsOf } from './units.js';
export type { DatanodeCaller } from './visible-length.js';

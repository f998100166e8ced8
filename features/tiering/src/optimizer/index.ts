// Compression and deduplication of existing files: what they save, and the pass that requests them from the datanodes.

export { CompressionDedupEstimate } from './estimate.js';
export { StorageOptimizer } from './optimizer.js';
export { explicitStorageSettings, StorageSettingsResolver } from './settings.js';
export { ReplicaStorageInspector } from './stored-blocks.js';
export { addBlockStorageUsage, emptyStorageUsage, type StorageUsage } from './usage.js';

// Compression and deduplication of existing files: what they save, and the pass that requests them from the datanodes.

export { SavingsEstimate } from './estimate.js';
export { StorageOptimizer } from './optimizer.js';
export { InheritedSettings, ownSettings } from './settings.js';
export { StoredBlocks } from './stored-blocks.js';
export { addUsage, noUsage, type StorageUsage } from './usage.js';

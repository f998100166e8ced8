export { FilterEngine } from './filter-engine.js';
export { neededColumns, pruneFilesByPartition, RowSelector } from './select.js';

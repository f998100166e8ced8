export { attributeCalls } from './attributes.js';
export { blockCalls } from './blocks.js';
export { directoryCalls } from './directories.js';
export { eventCalls } from './events.js';
export { snapshotCalls } from './snapshots.js';

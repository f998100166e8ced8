export { attributeCalls } from './attributes.js';
export { blockCalls } from './blocks.js';
export { withCallbacks } from './callbacks.js';
export { directoryCalls } from './directories.js';
export { eventCalls } from './events.js';
export { linkCalls } from './links.js';
export { snapshotCalls } from './snapshots.js';

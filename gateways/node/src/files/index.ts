export { fileCalls } from './calls.js';
export { MAX_REPLICATION } from './writer.js';

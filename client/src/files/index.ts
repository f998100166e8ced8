export { COPY_MODES, copyFile, fileCalls } from './calls.js';
export { MAX_REPLICATION } from './opening.js';
export { untilFileClosed } from './recovery.js';

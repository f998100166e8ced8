export { onAbort, throwIfAborted } from './abort.js';
export {
  bytesOf,
  checkInteger,
  checkMode,
  checkNameOptions,
  checkOptions,
  checkOwnOptions,
  checkPath,
  invalidArgument,
} from './arguments.js';
export { type Call, codeOf, errorOf, isDirectoryError, missing, onCode, Refusal } from './errors.js';
export { Session } from './session.js';
export { EntryType, OWNER_ID, statsOf, statusAt } from './stats.js';

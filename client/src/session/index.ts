export { onAbort, throwIfAborted } from './abort.js';
export {
  checkInteger,
  checkMode,
  checkNameOptions,
  checkOptions,
  checkOptionsStrictly,
  checkPath,
  invalidArgument,
  toBytes,
} from './arguments.js';
export {
  catchErrorCode,
  createEisdirError,
  ErrnoRefusal,
  type ErrorCallInfo,
  errorCodeOf,
  fileNotFoundError,
  toUserError,
} from './errors.js';
export { Session } from './session.js';
export { EntryTypePredicates, fetchFileStatus, PLACEHOLDER_OWNER_ID, toNodeStats } from './stats.js';

export { onAbort, throwIfAborted } from './abort.js';
export { bytesOf, checkInteger, checkOptions, invalidArgument } from './arguments.js';
export { type Call, codeOf, errorOf, missing, Refusal } from './errors.js';
export { Session } from './session.js';
export { statsOf } from './stats.js';

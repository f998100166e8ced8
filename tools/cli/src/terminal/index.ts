export { interruptible, withDeferredSignals } from './interrupt.js';
export { isBrokenPipe, replaceStdoutAndStderr, restrictStdoutFileToOwner, StandardInput } from './standard-streams.js';
export { StandardTerminal, type Terminal } from './standard-terminal.js';

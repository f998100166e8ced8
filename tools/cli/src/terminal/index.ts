export { deferringSignals, interruptible } from './interrupt.js';
export { closeOutputToOthers, isReaderGone, StandardInput, takeOutputs } from './standard-streams.js';
export { StandardTerminal, type Terminal } from './standard-terminal.js';

export { type CallerRules, callerOf, type FlightUser, handshakeAnswer } from './headers.js';
export { type Identify, identifyAt } from './logins.js';

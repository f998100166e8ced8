export { type CallerAuthSettings, callerOf, type FlightUser, handshakeResponseHeader } from './headers.js';
export { type CallAuthenticator, createNamenodeBackedAuthenticator } from './logins.js';

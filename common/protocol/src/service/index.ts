export type { CallContext, ClientMethod, ClientService, ReplySink, RequestOf, ResponseOf } from './contract.js';
export { HTTP_REQUEST_BYTES, hasCallId, NO_STATE_ID } from './contract.js';
export type { AuthMethod, Identity } from './identity.js';

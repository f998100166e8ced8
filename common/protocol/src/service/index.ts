export type { CallContext, ClientMethod, ClientService, ReplySink, RequestOf, ResponseOf } from './contract.js';
export { compareCallIds, hasCallId, MAX_HTTP_HEAD_BYTES, NO_STATE_ID } from './contract.js';
export { decodeResponse, decodingSink, EncodedResponse, encodeResponse } from './encoded-response.js';
export type { AuthMethod, Identity } from './identity.js';

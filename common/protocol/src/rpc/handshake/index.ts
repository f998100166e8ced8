export { type ClientLogin, writeConnectionHeader, writeContext, writeSasl } from './client-handshake.js';
export { Refusal, readSasl, unauthorized, writeSaslResponse } from './negotiation.js';
export { ClientAuthenticator, NOT_A_MEMBER } from './proof.js';
export { SaslClient } from './sasl-client.js';
export type { Login, RpcAuthentication } from './sasl-server.js';
export { ClusterSecret } from './secret.js';
export { type Admission, outOfSequence, ServerHandshake } from './server-handshake.js';
export { protect } from './wrapping.js';

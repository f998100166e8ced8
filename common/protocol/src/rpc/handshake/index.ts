export { writeConnectionHeader, writeContext, writeSasl } from './client-handshake.js';
export { Refusal, shortUserName } from './negotiation.js';
export { ClientAuthenticator, NOT_A_MEMBER } from './proof.js';
export { ClusterSecret } from './secret.js';
export { type ConnectionContext, ServerHandshake } from './server-handshake.js';

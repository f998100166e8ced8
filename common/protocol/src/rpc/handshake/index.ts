export {
  type ClientSaslExchange,
  writeConnectionContext,
  writeConnectionHeader,
  writeSaslRequest,
} from './client-handshake.js';
export { ClusterSecret } from './cluster-secret.js';
export { LoginQueues } from './login-queues.js';
export { FatalRpcRefusal, readSaslMessage, unauthorizedRefusal, writeSaslResponse } from './negotiation.js';
export { SaslClient } from './sasl-client.js';
export type { RpcAuthentication, SaslLogin } from './sasl-server.js';
export { applySecurityLayer } from './sasl-wrapping.js';
export { ClusterSecretSaslClient, NOT_A_MEMBER_EXCEPTION } from './secret-authentication.js';
export type { CompletedHandshake } from './server-handshake.js';
export { outOfSequenceRefusal, type PortAuthRequirements, ServerHandshake } from './server-handshake.js';

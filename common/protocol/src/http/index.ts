// What the HTTP ports of all daemons share: the server, TLS and authentication.

export {
  CSRF_HEADER,
  HttpAuthenticator,
  type HttpLogin,
  httpLoginOf,
  missingCsrfHeaderFailure,
  type SpnegoVerifier,
} from './authenticator.js';
export { isOverTls, markConnectionAuthenticated, TlsTerminator } from './connection.js';
export {
  authorizationHeaderCredentials,
  bearerTokenOf,
  type ClaimedUser,
  cookieOf,
  parseClaimedUser,
  queryParametersOf,
  redactUrlSecrets,
} from './credentials.js';
export { queueLogin } from './login-queue.js';
export type { LoginMethods, TokenResponse } from './login-routes.js';
export { loginWithDeviceFlow } from './oidc/device-flow.js';
export { sendHttpRefusal } from './refusals.js';
export type { RoutesByAccessLevel } from './route-access.js';
export { accessByRoute } from './route-access.js';
export {
  FINITE_TRANSFER,
  type HttpPlugin,
  type HttpPorts,
  type HttpServer,
  type HttpServerOptions,
  MAX_HTTP_BODY_BYTES,
  openHttpServer,
  openWorkerHttpServer,
} from './server.js';
export {
  type DaemonCertificates,
  httpPortsOf,
  openAuthenticator,
  serverCertificate,
  trustStoresOf,
  watchDaemonCertificates,
} from './settings.js';
export { createSpnegoVerifier, spnegoKeytab } from './spnego.js';
export { WorkerHttpConnections, type WorkerHttpServer } from './worker-server.js';

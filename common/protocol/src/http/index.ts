// What the HTTP ports of all daemons share: the server, TLS and authentication.

export {
  CSRF_HEADER,
  HttpAuthenticator,
  type HttpLogin,
  httpLoginOf,
  missingCsrfHeaderFailure,
  type SpnegoVerifier,
} from './authenticator.js';
export { isOverTls, markConnectionAuthenticated, TlsTerminator, trackHttpConnections } from './connection.js';
export {
  authorizationHeaderCredentials,
  bearerTokenOf,
  type ClaimedUser,
  cookieOf,
  parseClaimedUser,
  queryParametersOf,
  redactUrlSecrets,
} from './credentials.js';
export { loginWithDeviceFlow } from './device-flow.js';
export type { LoginMethods, TokenResponse } from './login-routes.js';
export { sendHttpRefusal } from './refusals.js';
export type { RoutesByAccessLevel } from './route-access.js';
export { accessByRoute } from './route-access.js';
export {
  type HttpPlugin,
  type HttpPorts,
  type HttpServer,
  type HttpServerOptions,
  openHttpServer,
  openWorkerHttpServer,
} from './server.js';
export {
  type DaemonCertificates,
  httpPortsOf,
  openAuthenticator,
  serverCertificate,
  watchDaemonCertificates,
} from './settings.js';
export { createSpnegoVerifier, spnegoKeytab } from './spnego.js';
export { WorkerHttpConnections, type WorkerHttpServer } from './worker-server.js';

// What the HTTP ports of all daemons share: the server, TLS and authentication.

export type { RouteAccess } from './access.js';
export { accessByRoute } from './access.js';
export {
  CSRF_HEADER,
  HttpAuthenticator,
  type Login,
  loginOf,
  missingCsrfHeader,
  type Negotiate,
} from './authenticator.js';
export { isOverTls, limitConnections, noteLogin, TlsPort } from './connection.js';
export {
  authorizationOf,
  bearerOf,
  cookieOf,
  type NamedUser,
  namedUser,
  parametersOf,
  withoutSecrets,
} from './credentials.js';
export { loginOnDevice } from './device-flow.js';
export { HandedConnections, type HandedServer } from './handed.js';
export type { LoginMethods, TokenResponse } from './login-routes.js';
export { refuse } from './refusals.js';
export {
  type HttpPlugin,
  type HttpPorts,
  type HttpServer,
  type HttpServerOptions,
  openHandedHttpServer,
  openHttpServer,
} from './server.js';
export { httpPortsOf, openAuthenticator, serverCertificate } from './settings.js';
export { spnegoKeytab, spnegoOf } from './spnego.js';

// What the HTTP ports of all daemons share: the server, TLS, and who calls.
export { CSRF_HEADER, HttpAuthenticator, type Login, loginOf, missingCsrfHeader } from './authenticator.js';
export { isOverTls } from './connection.js';
export { namedUser, parametersOf, withoutSecrets } from './credentials.js';
export { refuse } from './refusals.js';
export { type HttpPlugin, type HttpPorts, type HttpServer, type HttpServerOptions, openHttpServer } from './server.js';
export { httpPortsOf, openAuthenticator } from './settings.js';

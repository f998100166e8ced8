import type { Server } from 'node:net';
import type { Address } from '@rfs/base/address';
import { assert } from '@rfs/base/assert';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { type CrossSitePolicy, installRequestGuards, MAX_WORKER_BUFFERED_BYTES } from '@rfs/base/http';
import type { Logger } from '@rfs/base/log';
import { destroyOnDeadPeer, type ListeningPort, listenOn } from '@rfs/base/network';
import type { CertificateWatcher } from '@rfs/base/tls';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { failure } from '../exceptions/index.js';
import { type Identity, MAX_HTTP_HEAD_BYTES } from '../service/index.js';
import type { HttpAuthenticator } from './authenticator.js';
import { TlsTerminator } from './connection.js';
import { redactUrlSecrets } from './credentials.js';
import { addLoginRoutes } from './login-routes.js';
import { sendHttpRefusal } from './refusals.js';
import type { RouteAccessLevel, RoutesByAccessLevel } from './route-access.js';
import { accessByRoute } from './route-access.js';
import { WorkerHttpConnections, type WorkerHttpServer } from './worker-server.js';

/** Adds routes, such as WebHDFS, in a separate scope. So its hooks and parsers do not affect other routes. */
export type HttpPlugin = (scope: FastifyInstance) => void | Promise<void>;

/** Where a server listens: at one address or at both. The port 0 means any free one. */
export interface HttpPorts {
  readonly http?: Address | undefined;
  readonly https?:
    | (Address & { readonly certificate: CertificateWatcher; readonly cluster: CertificateWatcher | undefined })
    | undefined;
}

export interface HttpServerOptions extends HttpPorts {
  readonly authenticator: HttpAuthenticator;
  readonly logger: Logger;
  /** By default only the port's own pages may use it. */
  readonly sites?: CrossSitePolicy;
  readonly plugins?: readonly HttpPlugin[];
  /** Who may call the routes of optional features. */
  readonly routeAccess?: readonly RoutesByAccessLevel[];
  /** Why this server has no route for a path, if it knows a reason. */
  readonly missingRoute?: (path: string) => Failure | undefined;
  /**
   * Delays an authenticated request until the call queue admits its user. A failure refuses the request. Routes that
   * authenticate on their own bypass this step.
   */
  readonly awaitAdmission?: (identity: Identity, isAbandoned: () => boolean) => Promise<Failure | undefined>;
}

/** The open ports. The number of a port that is not open is 0. */
export interface HttpServer {
  readonly httpPort: number;
  readonly httpsPort: number;
  /** The port that the cluster's own programs use: the plain one if there is one (DFSUtil.getHttpClientScheme). */
  readonly port: number;
  /** Stops accepting connections, lets running requests finish, and closes idle connections. */
  close(): Promise<void>;
}

/**
 * hadoop.http.max.request.header.size. WebHDFS has its paths in the request line, with up to three characters per byte.
 */
const MAX_HEADER_BYTES = MAX_HTTP_HEAD_BYTES;
/**
 * The limit on the body of a request. A route that needs more declares a `bodyLimit`, and authorizes its caller in an
 * `onRequest` hook, which runs before the body is read.
 */
export const MAX_HTTP_BODY_BYTES = 32 << 10;
/**
 * The `config` of a route whose response may be finished after the caller's session or JWT has expired. Other responses
 * are aborted then.
 */
export const FINITE_TRANSFER = { isFiniteTransfer: true };
const TEXT = 'text/plain; charset=utf-8';

/** Opens the HTTP ports of a daemon. No handler runs before the caller may use its route: see `accessByRoute`. */
export async function openHttpServer(options: HttpServerOptions): Promise<HttpServer> {
  const { http, https } = options;
  const { app, tls } = await assemble(options);
  const ports: ListeningPort[] = [];
  const open = async (server: Server, address: Address): Promise<number> => {
    const opened = await listenOn(server, address);
    ports.push(opened);
    return opened.port;
  };
  const close = async (): Promise<void> => {
    for (const port of ports) port.close();
    await Promise.all([tls?.close(), app.close()]);
  };
  let [httpPort, httpsPort] = [0, 0];
  try {
    await app.ready();
    // The TLS port passes its connections to this server too.
    app.server.on('connection', (socket) => 'base' in socket || destroyOnDeadPeer(socket));
    // The server enables its timeouts at this event. They also apply to connections from the TLS port.
    if (http === undefined) app.server.emit('listening');
    else httpPort = await open(app.server, http);
    if (tls !== undefined && https !== undefined) httpsPort = await open(tls.server, https);
  } catch (error) {
    await close();
    throw error;
  }
  return { httpPort, httpsPort, port: httpPort || httpsPort, close };
}

/**
 * The same server for a worker thread. It gets its connections from the main thread, and opens no port.
 * @param drainMs how long running requests may go on when it closes
 */
export async function openWorkerHttpServer(
  options: HttpServerOptions,
  clock: Clock,
  drainMs: number,
): Promise<WorkerHttpServer> {
  const { app, tls } = await assemble(options, MAX_WORKER_BUFFERED_BYTES);
  await app.ready();
  const connections = new WorkerHttpConnections(app.server, tls);
  return {
    accept: connections.accept,
    close: async () => void (await Promise.all([connections.close(clock, drainMs), app.close()])),
  };
}

async function assemble(
  options: HttpServerOptions,
  maxBufferedBytes?: number,
): Promise<{ app: FastifyInstance; tls: TlsTerminator | undefined }> {
  const { https, authenticator } = options;
  const app = await createApp(options);
  const routes = accessByRoute(options.routeAccess ?? []);
  app.addHook('onRoute', ({ url, bodyLimit = 0, onRequest }) => {
    assert(routes.has(url), `nobody has decided who may call ${url}`);
    assert(bodyLimit <= MAX_HTTP_BODY_BYTES || onRequest !== undefined, `nobody authorizes the large body of ${url}`);
  });
  app.addHook('onRequest', (request, reply, done) => {
    const { url } = request.routeOptions;
    // fastify would read the body first.
    if (url === undefined) return sendNotFound(options, request, reply);
    const access = routes.get(url) as RouteAccessLevel;
    const isPublic = access === 'anybody' || (access === 'metrics' && authenticator.options.anonymousMetrics);
    if (isPublic || access === 'handler') return done();
    admit(options, access, request, reply).then(
      (refusal) => (refusal ? sendHttpRefusal(reply, refusal) : done()),
      done,
    );
  });
  const logins: HttpPlugin = (scope) => addLoginRoutes(scope, authenticator);
  for (const plugin of [logins, ...(options.plugins ?? [])]) await app.register(async (scope) => plugin(scope));
  const tls =
    https &&
    new TlsTerminator('http/1.1', (socket) => app.server.emit('connection', socket), https.certificate, https.cluster);
  installRequestGuards(app.server, options.sites ?? {}, tls?.server, maxBufferedBytes);
  return { app, tls };
}

async function createApp(options: HttpServerOptions): Promise<FastifyInstance> {
  const { logger } = options;
  const { default: fastify } = await import('fastify');
  const app = fastify({
    bodyLimit: MAX_HTTP_BODY_BYTES,
    forceCloseConnections: 'idle',
    // Requests that arrive on open connections during shutdown are still served. The connection is then closed.
    return503OnClosing: false,
    http: { maxHeaderSize: MAX_HEADER_BYTES },
    routerOptions: { maxParamLength: MAX_HEADER_BYTES },
  });
  app.setErrorHandler((error: Error & { readonly statusCode?: number }, { method, url }, reply) => {
    const status = error.statusCode ?? 500;
    if (status >= 500) logger.error('an HTTP request failed', { method, url: redactUrlSecrets(url), error });
    const text = status >= 500 ? 'Internal error' : error.message;
    void reply.code(status).type(TEXT).send(`${text}\n`);
  });
  app.setNotFoundHandler((request, reply) => sendNotFound(options, request, reply));
  return app;
}

function sendNotFound({ missingRoute }: HttpServerOptions, { url }: FastifyRequest, reply: FastifyReply): void {
  const reason = missingRoute?.(url.replace(/\?.*/, ''));
  if (reason !== undefined) void sendHttpRefusal(reply, reason, 404);
  else void reply.code(404).type(TEXT).send('Not found\n');
}

async function admit(
  { authenticator, awaitAdmission }: HttpServerOptions,
  access: RouteAccessLevel,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<Failure | undefined> {
  const login = await authenticator.login(
    request.raw,
    reply.raw,
    undefined,
    access === 'user' ? 'latest' : 'available',
  );
  if (isFailure(login)) return login;
  authenticator.endWithLogin(login, reply.raw, 'isFiniteTransfer' in request.routeOptions.config);
  const { isAdministrator, instrumentationRequiresAdmin } = authenticator.options;
  const isInstrumentation = access === 'instrumentation' || access === 'metrics';
  const isRestricted = access === 'administrator' || (isInstrumentation && instrumentationRequiresAdmin === true);
  const isAllowed = !isRestricted || (await isAdministrator?.(login.identity));
  if (isAllowed === true) return awaitAdmission?.(login.identity, () => request.raw.socket.destroyed);
  if (isFailure(isAllowed)) return isAllowed;
  const text = `User ${login.identity.user} is unauthorized to access this page; see dfs.cluster.administrators`;
  return failure('AccessControlException', text);
}

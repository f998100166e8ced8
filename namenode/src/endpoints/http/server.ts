import type { AddressInfo } from 'node:net';
import { guardServer, type SitePolicy } from '@rfs/base/http';
import { answerJmx, type JmxQuery } from '@rfs/base/jmx';
import type { Logger } from '@rfs/base/log';
import type { FastifyInstance } from 'fastify';
import { namenodeBeans } from './beans.js';
import { overviewPage } from './page.js';
import type { NamenodeView } from './view.js';

/** Adds more routes, such as WebHDFS, in a separate scope. So its hooks and parsers do not affect other routes. */
export type HttpPlugin = (scope: FastifyInstance) => void | Promise<void>;

export interface HttpOptions {
  readonly host: string;
  /** 0: use any free port. */
  readonly port: number;
  /** The view of a namenode; undefined on a journal node, which serves only metrics and health. */
  readonly view?: NamenodeView;
  /** The path of the plain overview, for browsers without JavaScript. */
  readonly overviewAt?: '/' | '/plain';
  /** The answer of /health on a node without a namespace. */
  readonly health?: () => {
    readonly ready: boolean;
    readonly role: string;
    readonly votes: boolean;
    readonly fault: string | undefined;
    readonly appliedIndex: number;
  };
  /** All metrics in Prometheus's text format (@rfs/base/metrics). */
  readonly metrics: { readonly contentType: string; text(): Promise<string> };
  readonly logger: Logger;
  /** By default only the port's own pages may use it. */
  readonly sites?: SitePolicy;
  readonly plugins?: readonly HttpPlugin[];
}

/** The open HTTP port of a namenode. */
export interface HttpServer {
  readonly host: string;
  readonly port: number;
  /** Accepts no more connections, lets running requests end, and closes idle connections. */
  close(): Promise<void>;
}

/**
 * hadoop.http.max.request.header.size. WebHDFS has its paths in the request line, with up to three characters per byte.
 */
const MAX_HEADER_BYTES = 65_536;

/** The headers of HttpServer2. They also forbid caching of the answers. */
export const COMMON_HEADERS = {
  'Cache-Control': 'no-cache',
  Pragma: 'no-cache',
  'X-Content-Type-Options': 'nosniff',
  'X-FRAME-OPTIONS': 'SAMEORIGIN',
  'X-XSS-Protection': '1; mode=block',
};

/** Opens the namenode's HTTP port: overview, /health, /isActive, /jmx, /metrics and what the plugins add. */
export async function openHttp(options: HttpOptions): Promise<HttpServer> {
  const { logger } = options;
  const { default: fastify } = await import('fastify');
  const app = fastify({
    forceCloseConnections: 'idle',
    // Requests that arrive on open connections while the server closes are still answered. Then the connection ends.
    return503OnClosing: false,
    http: { maxHeaderSize: MAX_HEADER_BYTES },
    routerOptions: { maxParamLength: MAX_HEADER_BYTES },
  });
  app.setErrorHandler((error: Error & { readonly statusCode?: number }, request, reply) => {
    const status = error.statusCode ?? 500;
    if (status >= 500) logger.error('request failed', { method: request.method, url: request.url, error });
    void reply
      .code(status)
      .type('text/plain; charset=utf-8')
      .send(`${status >= 500 ? 'Internal error' : error.message}\n`);
  });
  app.setNotFoundHandler((_request, reply) => {
    void reply.code(404).type('text/plain; charset=utf-8').send('Not found\n');
  });
  await app.register((scope, _options, done) => {
    addPages(scope, options);
    done();
  });
  for (const plugin of options.plugins ?? []) await app.register(async (scope) => plugin(scope));
  guardServer(app.server, options.sites ?? {});
  await app.listen({ host: options.host, port: options.port });
  const address = app.addresses()[0] as AddressInfo;
  return {
    host: address.address,
    port: address.port,
    close: () => app.close(),
  };
}

function addPages(scope: FastifyInstance, { view, overviewAt = '/', health, metrics }: HttpOptions): void {
  scope.addHook('onRequest', (_request, reply, done) => {
    void reply.headers(COMMON_HEADERS);
    done();
  });
  scope.get('/metrics', async (_request, reply) => reply.type(metrics.contentType).send(await metrics.text()));
  if (health !== undefined) {
    scope.get('/health', (_request, reply) => {
      const state = health();
      return reply.code(state.ready ? 200 : 503).send(state);
    });
  }
  if (view !== undefined) addNamenodePages(scope, view, overviewAt);
}

function addNamenodePages(scope: FastifyInstance, view: NamenodeView, overviewAt: string): void {
  scope.get(overviewAt, (_request, reply) =>
    reply.type('text/html; charset=utf-8').send(overviewPage(view.snapshot())),
  );
  scope.get<{ Querystring: JmxQuery }>('/jmx', async (request, reply) => {
    const snapshot = view.snapshot();
    return (
      reply
        // The same spelling as in Apache's servlet. A serializer would change it.
        .header('Content-Type', 'application/json; charset=utf8')
        .send(await answerJmx(namenodeBeans(snapshot), snapshot, request.query))
    );
  });
  scope.get('/health', (_request, reply) => {
    const { role, votes, fault, filesystem, safeMode, appliedIndex } = view.snapshot();
    const ready = filesystem !== undefined && fault === undefined;
    const state = { ready, role, votes, fault, safeMode: safeMode !== undefined, appliedIndex };
    return reply.code(ready ? 200 : 503).send(state);
  });
  // IsActiveServlet: load balancers use it to find the active namenode.
  scope.get('/isActive', (_request, reply) => {
    const active = view.snapshot().role === 'active';
    return reply
      .code(active ? 200 : 405)
      .type('text/plain;charset=utf-8')
      .send(active ? 'I am Active!' : 'I am not Active!');
  });
}

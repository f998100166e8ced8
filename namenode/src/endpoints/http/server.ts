import { type Bean, type JmxQuery, serveJmx } from '@rfs/base/jmx';
import { type HttpPlugin, type HttpServer, type HttpServerOptions, openHttpServer } from '@rfs/protocol/http';
import type { FastifyInstance } from 'fastify';
import { namenodeBeans } from './beans.js';
import type { NamenodeStatusSnapshot, NamenodeStatusView } from './namenode-view.js';
import { overviewPage } from './overview-page.js';
import type { TopCallsReportReader } from './top-users.js';

export interface HttpOptions extends HttpServerOptions {
  /** The view of a namenode; undefined on a journal node, which serves only metrics and health. */
  readonly view?: NamenodeStatusView;
  /** Additional beans, of components that the view does not cover. */
  readonly beans?: readonly Bean<NamenodeStatusSnapshot>[];
  /** If absent, JMX has no TopUserOpCounts. */
  readonly readTopReport?: TopCallsReportReader;
  /** The path of the plain overview, for browsers without JavaScript. */
  readonly overviewAt?: '/' | '/plain';
  /** The response of /health on a node without a namespace. */
  readonly health?: () => {
    readonly ready: boolean;
    readonly role: string;
    readonly votes: boolean;
    readonly fault: string | undefined;
    readonly appliedIndex: number;
  };
  /** All metrics in Prometheus's text format (@rfs/base/metrics). */
  readonly metrics: { readonly contentType: string; text(): Promise<string> };
}

/** The headers of HttpServer2. They also forbid caching of the responses. */
export const COMMON_HTTP_RESPONSE_HEADERS = {
  'Cache-Control': 'no-cache',
  Pragma: 'no-cache',
  'X-Content-Type-Options': 'nosniff',
  'X-FRAME-OPTIONS': 'SAMEORIGIN',
  'X-XSS-Protection': '1; mode=block',
};

/** Opens the namenode's HTTP port: overview, /health, /isActive, /jmx, /metrics and what the plugins add. */
export function openNamenodeHttpPort(options: HttpOptions): Promise<HttpServer> {
  const pages: HttpPlugin = (scope) => addPages(scope, options);
  return openHttpServer({ ...options, plugins: [pages, ...(options.plugins ?? [])] });
}

function addPages(scope: FastifyInstance, options: HttpOptions): void {
  const { view, health, metrics } = options;
  scope.addHook('onRequest', (_request, reply, done) => {
    void reply.headers(COMMON_HTTP_RESPONSE_HEADERS);
    done();
  });
  scope.get('/metrics', async (_request, reply) => reply.type(metrics.contentType).send(await metrics.text()));
  if (health !== undefined) {
    scope.get('/health', (_request, reply) => {
      const state = health();
      return reply.code(state.ready ? 200 : 503).send(state);
    });
  }
  if (view !== undefined) addNamenodePages(scope, view, options);
}

function addNamenodePages(scope: FastifyInstance, view: NamenodeStatusView, options: HttpOptions): void {
  const { overviewAt = '/', beans = [], readTopReport } = options;
  scope.get(overviewAt, (_request, reply) =>
    reply.type('text/html; charset=utf-8').send(overviewPage(view.snapshot())),
  );
  scope.get<{ Querystring: JmxQuery }>('/jmx', async (request, reply) => {
    const snapshot = view.snapshot();
    return (
      reply
        // The same spelling as in Apache's servlet. A serializer would change it.
        .header('Content-Type', 'application/json; charset=utf8')
        .send(await serveJmx([...namenodeBeans(snapshot, readTopReport), ...beans], snapshot, request.query))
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

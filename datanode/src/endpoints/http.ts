import { confPage, type SettingFacts } from '@rfs/base/config';
import { answerJmx, type Bean, type JmxQuery } from '@rfs/base/jmx';
import { type HttpPlugin, type HttpServer, type HttpServerOptions, openHttpServer } from '@rfs/protocol/http';
import type { FastifyInstance } from 'fastify';

export interface HttpOptions extends HttpServerOptions {
  readonly beans: (httpPort: number) => readonly Bean<void>[];
  readonly settings: () => readonly SettingFacts[];
  /** All metrics in Prometheus's text format (@rfs/base/metrics). */
  readonly metrics: { readonly contentType: string; text(): Promise<string> };
  /** True after a namenode has registered this datanode. */
  readonly ready: () => boolean;
  /** Where this datanode serves Arrow Flight. Flight servers ask for it, to send readers here. */
  readonly flight: { readonly host: string; readonly port: number } | undefined;
}

/** Opens the datanode's HTTP port with /jmx, /conf, /metrics, /health and the routes of the plugins. */
export async function openHttp(options: HttpOptions): Promise<HttpServer> {
  let beans: readonly Bean<void>[] = [];
  const pages: HttpPlugin = (scope) => addPages(scope, options, () => beans);
  const server = await openHttpServer({ ...options, plugins: [pages, ...(options.plugins ?? [])] });
  beans = options.beans(server.port);
  return server;
}

function addPages(app: FastifyInstance, options: HttpOptions, beans: () => readonly Bean<void>[]): void {
  const { metrics } = options;
  app.get('/metrics', async (_request, reply) => reply.type(metrics.contentType).send(await metrics.text()));
  app.get<{ Querystring: JmxQuery }>('/jmx', async (request, reply) =>
    reply
      .header('Content-Type', 'application/json; charset=utf8')
      .header('Cache-Control', 'no-cache')
      .send(await answerJmx(beans(), undefined, request.query)),
  );
  app.get<{ Querystring: { name?: string } }>('/conf', (request, reply) => {
    const { status, type, body } = confPage(options.settings(), request.headers.accept, request.query.name);
    return reply.code(status).header('Cache-Control', 'no-cache').type(type).send(body);
  });
  app.get('/health', (_request, reply) => {
    const ready = options.ready();
    return reply.code(ready ? 200 : 503).send({ ready });
  });
  if (options.flight !== undefined) app.get('/flight', (_request, reply) => reply.send(options.flight));
}

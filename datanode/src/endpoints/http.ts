import type { ConfServletResponse } from '@rfs/base/config';
import type { JmxQuery } from '@rfs/base/jmx';
import type { SlowOperationList, TimeRange } from '@rfs/base/slow-operations';
import type { ThreadChannel } from '@rfs/base/threads';
import type { HttpPlugin } from '@rfs/protocol/http';

/** The calls to the main thread that supply the content of the HTTP pages. */
export interface MainThreadHttpPageCalls {
  /** All metrics in Prometheus's text format. */
  metrics(): Promise<{ readonly type: string; readonly text: string }>;
  jmx(query: JmxQuery): Promise<string>;
  conf(accept: string | undefined, name: string | undefined): ConfServletResponse;
  slowTransfers(range: TimeRange): SlowOperationList;
  /** True after a namenode has registered this datanode. */
  isReady(): boolean;
}

/**
 * The routes /jmx, /conf, /metrics, /slow-operations and /health of a worker.
 * @param flight where this datanode serves Arrow Flight. Flight servers query the address in order to redirect readers
 */
export function datanodeMonitoringRoutes(
  main: Pick<ThreadChannel<MainThreadHttpPageCalls>, 'call'>,
  flight: { readonly host: string; readonly port: number } | undefined,
): HttpPlugin {
  return (app) => {
    app.get('/metrics', async (_request, reply) => {
      const { type, text } = await main.call('metrics');
      return reply.type(type).send(text);
    });
    app.get<{ Querystring: JmxQuery }>('/jmx', async (request, reply) =>
      reply
        .header('Content-Type', 'application/json; charset=utf8')
        .header('Cache-Control', 'no-cache')
        .send(await main.call('jmx', request.query)),
    );
    app.get<{ Querystring: { name?: string } }>('/conf', async (request, reply) => {
      const { status, type, body } = await main.call('conf', request.headers.accept, request.query.name);
      return reply.code(status).header('Cache-Control', 'no-cache').type(type).send(body);
    });
    app.get<{ Querystring: { sinceMs?: string; untilMs?: string } }>('/slow-operations', async ({ query }, reply) => {
      const [sinceMs, untilMs] = [Number(query.sinceMs ?? 0), Number(query.untilMs ?? Number.POSITIVE_INFINITY)];
      if (!(sinceMs <= untilMs))
        return reply.code(400).send({ message: 'sinceMs and untilMs must be a range of times' });
      return reply.send(await main.call('slowTransfers', { sinceMs, untilMs }));
    });
    app.get('/health', async (_request, reply) => {
      const ready = await main.call('isReady');
      return reply.code(ready ? 200 : 503).send({ ready });
    });
    if (flight !== undefined) app.get('/flight', (_request, reply) => reply.send(flight));
  };
}

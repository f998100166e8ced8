import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { clientOptions, loadConfig } from '../config/index.js';
import { seededRandom, VirtualClock } from '../system/index.js';
import { openTracer, type Tracer } from './index.js';

interface Sent {
  readonly resourceSpans: readonly [
    {
      readonly resource: object;
      readonly scopeSpans: readonly [{ readonly spans: readonly Record<string, unknown>[] }];
    },
  ];
}

/** A collector that answers with the next of `statuses`, and with 200 after the last one. */
async function collector(
  t: TestContext,
  ...statuses: number[]
): Promise<{ server: Server; bodies: Sent[]; url: string }> {
  const bodies: Sent[] = [];
  const server = createServer(async (request, response) => {
    let text = '';
    for await (const piece of request.setEncoding('utf8')) text += piece;
    assert.equal(request.url, '/v1/traces');
    bodies.push(JSON.parse(text) as Sent);
    response.writeHead(statuses.shift() ?? 200).end();
    server.emit('answered');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { server, bodies, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function open(
  endpoint: string,
  variables: Record<string, string> = { OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json' },
) {
  const clock = new VirtualClock(1_700_000_000_123);
  const config = loadConfig(clientOptions, { environment: { OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, ...variables } });
  const reports: string[] = [];
  const reasons: unknown[] = [];
  const report = (message: string, { reason }: Record<string, unknown>): void => {
    reports.push(message);
    reasons.push(reason);
  };
  const tracer = openTracer(config, { service: 'rfs-test', clock, random: seededRandom(1), report });
  return { tracer: tracer!, reports, reasons, clock };
}

/** A full batch is sent at once. */
function fillBatch(tracer: Tracer): void {
  for (let i = 0; i < 512; i++) tracer.start('call').end();
}

const count = ({ resourceSpans }: Sent): number => resourceSpans[0].scopeSpans[0].spans.length;

test('without an endpoint there is no tracer', async () => {
  const parts = { service: 'rfs-test', clock: new VirtualClock(), random: seededRandom(1), report: () => undefined };
  assert.equal(openTracer(loadConfig(clientOptions, {}), parts), undefined);
});

test('finished spans are sent together, in the JSON form of OTLP', async (t) => {
  const { server, bodies, url } = await collector(t);
  const { tracer, clock } = await open(`${url}/`);
  const root = tracer.start('put');
  clock.advance(5);
  root.set('rfs.block', 7).end('no');
  tracer.start('cat').end();
  await once(server, 'answered');
  const [{ resource, scopeSpans }] = bodies[0]!.resourceSpans;
  assert.match(JSON.stringify(resource), /"service.name","value":\{"stringValue":"rfs-test"/);
  const [first, second] = scopeSpans[0].spans;
  assert.equal(second!.name, 'cat');
  assert.deepEqual(first, {
    ...first,
    traceId: root.traceId,
    spanId: root.spanId,
    name: 'put',
    kind: 1,
    startTimeUnixNano: '1700000000123000000',
    endTimeUnixNano: '1700000000128000000',
    attributes: [{ key: 'rfs.block', value: { intValue: 7 } }],
    status: { code: 2, message: 'no' },
  });
  await tracer.close();
});

test('spans are sent as protobuf with the configured headers, and a partial success is reported and not retried', async (t) => {
  const partialSuccess = Buffer.from('\x0a\x07\x08\x02\x12\x03old');
  const requests: { headers: IncomingHttpHeaders; body: Buffer }[] = [];
  const server = createServer(async (request, response) => {
    requests.push({ headers: request.headers, body: await buffer(request) });
    response.end(partialSuccess);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const { tracer, reasons } = await open(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, {
    OTEL_EXPORTER_OTLP_HEADERS: 'api-key=k',
    OTEL_RESOURCE_ATTRIBUTES: 'service.name=named%20job',
  });
  fillBatch(tracer);
  while (reasons.length === 0) await new Promise(setImmediate);
  await tracer.close();
  assert.deepEqual([reasons, requests.length], [['2 spans were rejected: old'], 1]);
  const { headers, body } = requests[0]!;
  assert.deepEqual([headers['content-type'], headers['api-key']], ['application/x-protobuf', 'k']);
  assert.ok(body.includes('\x0cservice.name') && body.includes('\x09named job'));
});

test('what a busy collector does not take is sent again, and what it refuses is dropped', async (t) => {
  const { bodies, url } = await collector(t, 503, 200, 400);
  const { tracer, clock, reports } = await open(url);
  fillBatch(tracer);
  while (reports.length < 1) await new Promise(setImmediate);
  clock.advance(5000);
  while (reports.length < 2) await new Promise(setImmediate);
  assert.deepEqual(bodies.map(count), [512, 512]);
  assert.deepEqual(reports, ['traces cannot be sent', 'traces are sent again']);
  tracer.start('two').end();
  await tracer.close();
  assert.deepEqual(bodies.map(count), [512, 512, 1]);
  assert.equal(reports.length, 3);
});

test('after the collector rejects a batch, later spans are batched again', async (t) => {
  const { bodies, url } = await collector(t, 302, 302);
  const { tracer, reports } = await open(url);
  fillBatch(tracer);
  while (reports.length === 0) await new Promise(setImmediate);
  tracer.start('two').end();
  tracer.start('three').end();
  await tracer.close();
  assert.deepEqual(bodies.map(count), [512, 2]);
});

test('a collector response that never completes is treated as no response', async (t) => {
  const endless = createServer((_request, response) => void response.writeHead(200).write('{'));
  await once(endless.listen(0, '127.0.0.1'), 'listening');
  t.after(() => endless.closeAllConnections());
  t.after(() => endless.close());
  const { tracer, clock, reports } = await open(`http://127.0.0.1:${(endless.address() as AddressInfo).port}`);
  fillBatch(tracer);
  await once(endless, 'request');
  clock.advance(10_000);
  while (reports.length === 0) await new Promise(setImmediate);
  assert.deepEqual(reports, ['traces cannot be sent']);
  const requested = once(endless, 'request');
  const closed = tracer.close();
  await requested;
  clock.advance(1000);
  await closed;
});

test('only some spans are kept for a collector that is unavailable', async (t) => {
  const { bodies, url } = await collector(t, 503);
  const { tracer, reports } = await open(url);
  for (let i = 0; i < 20_000; i++) tracer.start('call').end();
  while (reports.length === 0) await new Promise(setImmediate);
  await tracer.close();
  const [refused, ...taken] = bodies.map(count);
  assert.equal(refused, 512);
  assert.equal(
    taken.reduce((sum, spans) => sum + spans, 0),
    refused + 8192,
  );
});

test('without a collector, the process can end at once', async () => {
  const { tracer, reports } = await open('http://127.0.0.1:1');
  tracer.start('call').end();
  await tracer.close();
  assert.deepEqual(reports, ['traces cannot be sent']);
});

test('a collector that never responds delays the exit of the process only for a moment', async (t) => {
  const silent = createServer(() => undefined);
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  t.after(() => silent.closeAllConnections());
  t.after(() => silent.close());
  const { tracer, clock } = await open(`http://127.0.0.1:${(silent.address() as AddressInfo).port}`);
  tracer.start('call').end();
  const requested = once(silent, 'request');
  const closed = tracer.close();
  await requested;
  clock.advance(1000);
  await closed;
});

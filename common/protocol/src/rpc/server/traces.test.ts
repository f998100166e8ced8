import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { openTracer, type Span } from '@rfs/base/tracing';
import { ProtocolTable, protocols, RpcServer } from '../index.js';
import {
  encodeConnectionHeader,
  encodeContextFrame,
  encodeGetFileInfoCall,
  RawRpcClient,
} from '../raw-client.fixture.js';

const TRACE = 'a'.repeat(32);
const CALLER = 'b'.repeat(16);

test('a call with a trace gets a span, whatever else other clients write into that field', async (t) => {
  const config = loadConfig(clientOptions, { properties: { 'rfs.tracing.endpoint': 'http://127.0.0.1:1' } });
  const clock = new VirtualClock();
  const parts = { service: 'test', clock, random: seededRandom(1), report: () => undefined };
  const tracer = openTracer(config, parts);
  t.after(() => tracer?.close());
  const spans: (Span | undefined)[] = [];
  const table = new ProtocolTable().add(protocols.client, {
    getFileInfo: (call) => {
      spans.push(call.span);
      call.reply({});
    },
  });
  const server = await new Promise<RpcServer>((resolve, reject) => {
    const options = { host: '127.0.0.1', port: 0, table, clock, tracer };
    RpcServer.listen(options, (result) => (result instanceof Error ? reject(result) : resolve(result)));
  });
  t.after(() => new Promise<void>((done) => server.close(done)));

  const client = new RawRpcClient(server).send(encodeConnectionHeader(), encodeContextFrame());
  const infos = [
    { spanContext: Buffer.from(`00-${TRACE}-${CALLER}-01`) },
    undefined,
    { traceId: -(2 ** 62), parentId: 2 ** 62 },
    { spanContext: Buffer.alloc(9000) },
  ];
  for (const [callId, traceInfo] of infos.entries()) {
    const response = await client.send(encodeGetFileInfoCall(callId, '/a', { traceInfo })).respond();
    assert.equal(response?.header.status, 0);
  }
  client.socket.destroy();
  assert.deepEqual(
    spans.map((span) => span?.traceId),
    [TRACE, undefined, undefined, undefined],
  );
  assert.equal(spans[0]?.parentId, CALLER);
  assert.notEqual(spans[0]?.endMs, undefined);
});

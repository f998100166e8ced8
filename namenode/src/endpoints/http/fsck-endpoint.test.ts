import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { Metrics } from '@rfs/base/metrics';
import { HttpAuthenticator } from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import type { FsckOutputStream } from '../../admin/index.js';
import { type FsckEndpointOptions, fsckEndpoint, openNamenodeHttpPort } from './index.js';

async function openEndpoint(t: TestContext, start: FsckEndpointOptions['start']) {
  const endpoint = await openNamenodeHttpPort({
    http: { host: '127.0.0.1', port: 0 },
    authenticator: new HttpAuthenticator({ staticUser: 'dr.who' }),
    view: { snapshot: () => assert.fail('nobody looks') },
    metrics: new Metrics(),
    logger: silentLogger,
    plugins: [fsckEndpoint({ start })],
  });
  t.after(() => endpoint.close());
  return endpoint;
}

test('the fsck endpoint passes the caller and the parameters to fsck, and responds with its output', async (t) => {
  const requested: string[] = [];
  const start = (request: { parameters: URLSearchParams; identity: Identity }, output: FsckOutputStream): void => {
    requested.push(`${request.identity.user} ${request.identity.clientAddress} ${request.parameters.get('path')}`);
    output.write('first\n');
    output.write('the filesystem is HEALTHY');
    output.end();
  };
  const endpoint = await openEndpoint(t, start);
  const base = `http://127.0.0.1:${endpoint.port}/fsck`;
  const response = await fetch(`${base}?ugi=alice,staff&path=%2Fd%20e`);
  assert.equal(response.status, 200);
  assert.equal(response.headers.get('content-type'), 'text/plain;charset=utf-8');
  assert.equal(await response.text(), 'first\nthe filesystem is HEALTHY');
  await (await fetch(`${base}?path=/`)).text();
  await (await fetch(`${base}?user.name=bob&ugi=alice`)).text();
  const headers = { 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64)' };
  const page = await fetch(`${base}?ugi=root&path=/&delete=1`, { headers });
  assert.deepEqual([page.status, await page.text()], [403, 'Web pages may not use delete: run "rfs fsck" instead.\n']);
  assert.deepEqual(requested, ['alice 127.0.0.1 /d e', 'dr.who 127.0.0.1 /', 'bob 127.0.0.1 null']);
});

const PIECE = `${'x'.repeat(65_535)}\n`;

/** A check with this many pieces of output. `ended` tells how many were written. */
async function openLongCheck(t: TestContext, chunks: number) {
  let settle: (ran: { readonly pieces: number; readonly waits: number; readonly closed: boolean }) => void;
  const ended = new Promise<{ pieces: number; waits: number; closed: boolean }>((resolve) => (settle = resolve));
  const endpoint = await openEndpoint(t, (_request, output) => {
    let written = 0;
    let waits = 0;
    const resume = (): void => {
      while (!output.closed && written < chunks) {
        written++;
        if (output.write(PIECE)) continue;
        waits++;
        output.onceReady(resume);
        return;
      }
      const { closed } = output;
      if (!closed) output.end();
      settle({ pieces: written, waits, closed });
    };
    resume();
  });
  const reader = connect(endpoint.port, '127.0.0.1');
  t.after(() => reader.destroy());
  await once(reader, 'connect');
  reader.write('GET /fsck?path=/ HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n');
  return { ended, reader };
}

test('a slow HTTP client receives the complete fsck output through backpressure', async (t) => {
  const { ended, reader } = await openLongCheck(t, 500);
  let bytes = 0;
  for await (const chunk of reader) bytes += (chunk as Uint8Array).length;
  const ran = await ended;
  assert.ok(bytes > 500 * PIECE.length);
  assert.ok(ran.waits > 0);
  assert.deepEqual({ ...ran, waits: 0 }, { pieces: 500, waits: 0, closed: false });
});

test('fsck stops when its HTTP client disconnects', async (t) => {
  const chunks = 100_000;
  const { ended, reader } = await openLongCheck(t, chunks);
  await once(reader, 'data');
  reader.destroy();
  const ran = await ended;
  assert.equal(ran.closed, true);
  assert.ok(ran.pieces < chunks);
});

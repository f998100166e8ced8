import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type HttpClient, ServerSentEventParser } from '@rfs/client/http';
import { runCapturingOutput } from '../run-command.fixture.js';
import { eventsCommand } from './index.js';
import { readNamespaceEvents } from './read-events.js';
import { formatNamespaceEventLine } from './text.js';

test('a change is complete when its event id arrives, however the response is split into chunks', () => {
  const answer = 'retry: 1000\n\ndata: {"a":1}\n\nid: 7\ndata: {"b":"x: y"}\n\n: alive\n\nid: 9\n\ndata: {"c":3}\n\n';
  for (let size = 1; size <= answer.length; size++) {
    const parser = new ServerSentEventParser();
    const changes = [];
    for (let at = 0; at < answer.length; at += size) changes.push(...parser.take(answer.slice(at, at + size)));
    assert.deepEqual(changes, [
      { position: '7', lines: ['{"a":1}', '{"b":"x: y"}'] },
      { position: '9', lines: [] },
    ]);
    assert.equal(parser.gone, undefined);
  }
});

test('names may contain characters that end a line for JavaScript, but not in server-sent events', () => {
  const line = JSON.stringify({ path: '/a\u2028b\u2029c' });
  assert.deepEqual(new ServerSentEventParser().take(`id: 7\ndata: ${line}\n\n`), [{ position: '7', lines: [line] }]);
});

test("the event reader recognizes the namenode's notice that the next events have been purged", () => {
  const parser = new ServerSentEventParser();
  assert.deepEqual(parser.take('event: gone\ndata: why\n\n'), []);
  assert.equal(parser.gone, 'why');
});

test('an event that never ends is refused before it exhausts the memory', () => {
  const parser = new ServerSentEventParser();
  const chunk = 'data: '.padEnd(1 << 20, 'x');
  for (let count = 0; count < 64; count++) parser.take(chunk);
  assert.throws(() => parser.take('x'), /exceeded max buffer size/);
});

test('so is a change that never ends', () => {
  const parser = new ServerSentEventParser();
  const event = `${'data: '.padEnd(32 << 20, 'x')}\n\n`;
  for (const chunk of [event, 'id: 7\n\n', ...Array<string>(8).fill(event)]) parser.take(chunk);
  assert.throws(() => parser.take(event), /events of one change exceed/);
});

test('the human-readable line of an event has its paths and its other values', () => {
  const event = { index: 7, type: 'rename', path: null, destination: '/b', time: 0, directory: true, mode: '755' };
  const [index, , type, ...rest] = formatNamespaceEventLine(JSON.stringify(event)).trim().split(/ {2,}/);
  assert.deepEqual([index, type, rest], ['7', 'rename', ['(hidden) -> /b', 'directory', 'mode=755']]);
});

test('names with line ends and terminal codes are shown in one line, as JSON', () => {
  const line = formatNamespaceEventLine(
    JSON.stringify({ index: 7, type: 'mkdir', path: '/a\n\x1b[31m\x9bb', time: 0, owner: 'x' }),
  );
  assert.match(line, / {2}"\/a\\n\\u001b\[31m\\u009bb" {2}owner=x$/);
});

/** Runs the command with a namenode that gives these answers. Returns what it has printed and the queries. */
async function runWith(t: TestContext, answers: readonly (readonly [status: number, body: string])[], word: string) {
  const queries: URLSearchParams[] = [];
  const server = createServer(({ url = '' }, response) => {
    const [status, body] = answers[queries.length] ?? [500, ''];
    queries.push(new URL(url, 'http://namenode').searchParams);
    response.writeHead(status).end(body);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const address = `dfs.namenode.http-address=127.0.0.1:${port}`;
  return { ...(await runCapturingOutput(eventsCommand, '-fs', 'hdfs://127.0.0.1:1', '-D', address, word)), queries };
}

test('a path that looks like a number stays as it is', async (t) => {
  const { code, queries } = await runWith(t, [[200, 'id: 1\n\n']], '007');
  assert.equal(code, 0);
  assert.match(queries[0]?.get('path') ?? '', /\/007$/);
});

test('when the next events have been deleted, the user reads which are left', async (t) => {
  const refusal = { RemoteException: { javaClassName: 'java.io.IOException', message: 'the oldest is 9' } };
  const { code, err, queries } = await runWith(
    t,
    [
      [200, 'id: 4\ndata: {"index":4,"type":"append","path":"/a","time":0}\n\nevent: gone\ndata: {"from":5}\n\n'],
      [410, JSON.stringify(refusal)],
    ],
    '/',
  );
  assert.equal(code, 1);
  assert.equal(queries[1]?.get('after'), '4');
  assert.match(err, /\nevents: the oldest is 9\n$/);
});

test('a namenode that is down does not hide why another one refuses', async () => {
  const refusal = { RemoteException: { javaClassName: 'java.io.IOException', message: 'ns2 has no leader' } };
  const client = {
    urlOf: ({ host }: { host: string }) => new URL(`http://${host}`),
    async fetch({ host }: URL) {
      if (host === 'down') throw new TypeError('refused');
      return new Response(JSON.stringify(refusal), { status: 503 });
    },
  } as unknown as HttpClient;
  const namenodes = ['up', 'down'].map((host) => ({ host, port: 80 }));
  const ended = new AbortController();
  const query = { path: '/', client, from: undefined, follow: false };
  const warn = (text: string) => ended.abort(text);
  await readNamespaceEvents(namenodes, query, async () => assert.fail('no change was sent'), warn, ended.signal);
  assert.equal(ended.signal.reason, 'up: ns2 has no leader; no response from down: refused; trying again');
});

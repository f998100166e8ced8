import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises';
import { loadConfig } from '../config/index.js';
import { acceptedConnections } from '../connections/index.js';
import { StartRefused } from '../failure/index.js';
import { openLog } from '../log/index.js';
import { Metrics } from '../metrics/index.js';
import { descriptorCalls } from '../network/index.js';
import { VirtualClock } from '../system/index.js';
import type { EchoWorkerCalls } from './echo-worker.fixture.js';
import { ChannelClosed, type PoolWorker, WorkerPool } from './index.js';

const HANG_TIMEOUT_MS = 6000;
const configOf = (greeting: string) => loadConfig({}, { properties: { greeting } });

const skip = descriptorCalls === undefined && 'the native addon is not loaded';
const startSharing = (t: TestContext, count: number) => start(t, count, 'hello', undefined, 'workers');

async function start(
  t: TestContext,
  count: number,
  greeting = 'hello',
  data = (): void => undefined,
  acceptor?: 'workers',
) {
  const [clock, metrics, config] = [new VirtualClock(), new Metrics(), configOf(greeting)];
  const lines: string[] = [];
  const lost: PoolWorker<EchoWorkerCalls>[] = [];
  const pool = await WorkerPool.start<object, EchoWorkerCalls>({
    ...{ count, data, config, clock, metrics, hangTimeoutMs: HANG_TIMEOUT_MS },
    entry: new URL('./echo-worker.fixture.js', import.meta.url),
    log: openLog({ level: 'info', clock, sink: (line) => lines.push(line) }).logger,
    calls: () => ({}),
    onLost: (worker) => lost.push(worker),
  });
  const listener = await pool.listen({ host: '127.0.0.1', port: 0 }, 'echo', acceptor);
  // The workers have received the port when they respond.
  for (const { channel } of acceptor === undefined ? [] : pool.workers) await channel.call('greeting');
  t.after(() => {
    listener.close();
    return pool.close();
  });
  const dial = () => connect(listener.port, '127.0.0.1').on('error', () => undefined);
  const greeted = async () => {
    const socket = dial();
    return { socket, index: String((await once(socket, 'data'))[0]) };
  };
  return { pool, clock, metrics, config, lines, lost, listener, dial, greeted };
}

test('connections go to the worker with the fewest, and logs, metrics and settings are shared', async (t) => {
  const { pool, metrics, config, lines, greeted } = await start(t, 2);
  const peers = [await greeted(), await greeted(), await greeted(), await greeted()];
  assert.equal(peers.map(({ index }) => index).join(''), '0101');
  assert.match(await metrics.text(), /^served_total\{kind="echo"\} 4$.*^alive 2$|^alive 2$.*"echo"\} 4$/ms);
  assert.equal(acceptedConnections.anonymous.size, 4);
  assert.match(lines.join(''), /"worker":1,"part":"echo","error":\{"type":"RangeError","message":"as a fact"/);
  config.adopt('greeting', configOf('good day'));
  for (const { channel } of pool.workers) assert.equal(await channel.call('greeting'), 'good day');
});

test('the limit on connections is that of the process', async (t) => {
  const { greeted } = await start(t, 2);
  const oldest = await greeted();
  // Workers defer their reports, so without this wait the main thread could count the second connection first.
  while (acceptedConnections.anonymous.size === 0) await turn();
  await greeted();
  const { max } = acceptedConnections.anonymous;
  acceptedConnections.anonymous.max = 2;
  await Promise.all([once(oldest.socket, 'close'), greeted()]);
  acceptedConnections.anonymous.max = max;
});

test("a worker crash drops only that worker's connections, and counters do not decrease", async (t) => {
  const { pool, metrics, lost, greeted } = await start(t, 2);
  const [first, second] = [await greeted(), await greeted()];
  await metrics.text();
  const victim = pool.workers.find(({ index }) => index === 0) as PoolWorker<EchoWorkerCalls>;
  victim.channel.notify('crash');
  await Promise.all([assert.rejects(victim.channel.call('greeting'), ChannelClosed), once(first.socket, 'close')]);
  assert.deepEqual(lost, [victim]);
  second.socket.write('still there');
  assert.equal(String((await once(second.socket, 'data'))[0]), 'still there');
  for (const { channel } of pool.workers) await channel.call('greeting');
  assert.equal((await greeted()).index, '0');
  const text = await metrics.text();
  for (const line of ['served_total{kind="echo"} 3', 'alive 2', 'rfs_workers_lost_total 1'])
    assert.ok(text.split('\n').includes(line), line);
});

function makePipe(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-pool-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  return pipe;
}

test('a worker that has missed a heartbeat is not chosen, even with the least load', async (t) => {
  const pipe = makePipe(t);
  const { pool, clock } = await start(t, 2);
  const [victim, healthy] = pool.workers;
  victim?.channel.notify('block', pipe);
  const writer = await open(pipe, 'w');
  clock.advance(HANG_TIMEOUT_MS / 2);
  // The other worker's next heartbeat comes in real time.
  while (pool.choose((worker) => (worker === victim ? 0 : 1)) !== healthy) await sleep(10);
  await writer.close();
});

test('the peers of a worker that hangs see their connections end, and no descriptor stays open', async (t) => {
  const pipe = makePipe(t);
  const { pool, clock, lost, dial, greeted } = await start(t, 1);
  const descriptors = readdirSync('/dev/fd').length;
  const victim = pool.workers[0] as PoolWorker<EchoWorkerCalls>;
  const { socket: taken } = await greeted();
  victim.channel.notify('block', pipe);
  // Opening returns when the pipe has its reader. Only from then on does the worker hang.
  const writer = await open(pipe, 'w');
  const inFlight = dial().resume();
  while (victim.connectionCount < 2) await turn();
  clock.advance(HANG_TIMEOUT_MS / 2);
  assert.equal(lost.length, 0);
  while (lost.length === 0) clock.advance(HANG_TIMEOUT_MS / 6);
  await Promise.all([once(taken, 'close'), once(inFlight, 'close')]);
  assert.ok(pool.hangs);
  await writer.close();
  await victim.exited;
  assert.equal(await pool.workers[0]?.channel.call('greeting'), 'hello');
  assert.equal(readdirSync('/dev/fd').length, descriptors);
});

test('workers that accept connections themselves spread them evenly', { skip }, async (t) => {
  const { pool, greeted } = await startSharing(t, 3);
  const counts = (): number[] => pool.workers.map(({ connectionCount }) => connectionCount);
  const peers = [];
  for (let count = 0; count < 6; count++) peers.push(await greeted());
  assert.deepEqual(counts(), [2, 2, 2]);
  for (const { socket, index } of peers) if (index === '1') socket.destroy();
  while (!counts().includes(0)) await turn();
  assert.deepEqual([(await greeted()).index, (await greeted()).index], ['1', '1']);
});

test('a worker that crashes leaves no accepted descriptor, and its replacement accepts', { skip }, async (t) => {
  const { pool, lines, greeted } = await startSharing(t, 1);
  const descriptors = readdirSync('/dev/fd').length;
  const victim = pool.workers[0] as PoolWorker<EchoWorkerCalls>;
  const [first, second] = [await greeted(), await greeted()];
  first.socket.write('crash');
  await Promise.all([once(first.socket, 'close'), once(second.socket, 'close'), victim.exited]);
  assert.match(lines.join(''), /planted.*a worker thread is lost/);
  await once((await greeted()).socket.end(), 'close');
  assert.equal(readdirSync('/dev/fd').length, descriptors);
});

test('another worker accepts while the holder of the turn hangs, whose connections then end', { skip }, async (t) => {
  const pipe = makePipe(t);
  const { pool, clock, lost, greeted } = await startSharing(t, 2);
  const taken = await greeted();
  const victim = pool.workers.find(({ index }) => String(index) === taken.index) as PoolWorker<EchoWorkerCalls>;
  victim.channel.notify('block', pipe);
  const writer = await open(pipe, 'w');
  const others = [await greeted(), await greeted(), await greeted()];
  assert.ok(others.every(({ index }) => index !== taken.index));
  // The healthy worker's heartbeats come in real time.
  while (lost.length === 0) {
    clock.advance(HANG_TIMEOUT_MS / 6);
    await sleep(HANG_TIMEOUT_MS / 12);
  }
  assert.deepEqual(lost, [victim]);
  if (!taken.socket.closed) await once(taken.socket, 'close');
  assert.equal(String((await once(others[0]!.socket.end('alive'), 'data'))[0]), 'alive');
  await writer.close();
  await victim.exited;
});

test('a shared port that is closed refuses new connections, and keeps its open ones', { skip }, async (t) => {
  const { listener, dial, greeted } = await startSharing(t, 2);
  const { socket } = await greeted();
  listener.close();
  assert.equal((await once(dial(), 'error'))[0].code, 'ECONNREFUSED');
  assert.equal(String((await once(socket.end('alive'), 'data'))[0]), 'alive');
});

test('the start of a pool throws what the start of a worker throws', async (t) => {
  await assert.rejects(start(t, 2, 'refuse'), StartRefused);
});

test('when the system has no thread left, a start is refused, and a replacement is tried again', async (t) => {
  let hasThreads = false;
  const check = (): void => {
    if (!hasThreads) throw Object.assign(new Error('EAGAIN'), { code: 'ERR_WORKER_INIT_FAILED' });
  };
  await assert.rejects(start(t, 1, 'hello', check), { name: 'StartRefused', message: /EAGAIN.*TasksMax/ });
  hasThreads = true;
  const { pool, clock } = await start(t, 1, 'hello', check);
  const victim = pool.workers[0] as PoolWorker<EchoWorkerCalls>;
  hasThreads = false;
  victim.channel.notify('crash');
  await victim.exited;
  assert.equal(pool.choose(), undefined);
  hasThreads = true;
  clock.advance(1000);
  assert.equal(await pool.choose()?.channel.call('greeting'), 'hello');
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metrics } from '@rfs/base/metrics';
import { VirtualClock } from '@rfs/base/system';
import { declareLatencies } from '../../node/latencies.js';
import type { BlockFile, FileSystem } from './files.js';
import { QueuedFiles } from './queued-files.js';

/** Two disks. Each call to them waits until the test answers it. */
class Disks {
  readonly clock = new VirtualClock();
  /** Calls that have begun and were not answered yet, oldest first. */
  readonly requested: { path: string; respond: (error?: Error) => void }[] = [];
  readonly stalled: string[] = [];
  /** Those of the main thread, and of a worker. */
  readonly files = this.filesOf(0);
  readonly worker = this.filesOf(1);

  constructor() {
    for (const directory of ['/a', '/b']) this.files.addDisk(directory);
    this.worker.follow(this.files.disks);
  }

  filesOf(thread: number): QueuedFiles {
    return new QueuedFiles({
      latencies: declareLatencies(new Metrics()).disks,
      files: {
        open: (path: string) => this.start(path).then(() => this.file(path)),
        sizeBytes: (path: string) => this.start(path).then(() => 7),
      } as Partial<FileSystem> as FileSystem,
      clock: this.clock,
      timeouts: { stallMs: 30_000, failureMs: 600_000 },
      onStall: (directory) => this.stalled.push(directory),
      threads: 10,
      workers: 1,
      thread,
    });
  }

  private start(path: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.requested.push({ path, respond: (error) => (error === undefined ? resolve() : reject(error)) });
    });
  }

  private file(path: string): BlockFile {
    return {
      write: (_: unknown, at: number, done: (error: Error | null) => void) =>
        this.start(`write ${path} ${at}`).then(() => done(null)),
      close: () => this.start(`close ${path}`),
    } as Partial<BlockFile> as BlockFile;
  }

  async respond(error?: Error): Promise<void> {
    this.requested.shift()!.respond(error);
    await new Promise(setImmediate);
  }

  get paths(): string[] {
    return this.requested.map(({ path }) => path);
  }

  pass(seconds: number): Promise<void> {
    for (let i = 0; i < seconds; i++) this.clock.advance(1000);
    return new Promise((resolve) => setImmediate(resolve));
  }
}

const outcome = (promise: Promise<unknown>) =>
  promise.then(
    () => 'answered',
    (error: NodeJS.ErrnoException) => error.code,
  );

test('a hanging disk blocks only its own threads, and the other disk works', async () => {
  const disks = new Disks();
  disks.files.serve();
  for (let i = 0; i < 20; i++) void outcome(disks.files.sizeBytes(`/a/${i}`));
  assert.deepEqual(disks.paths, ['/a/0', '/a/1', '/a/2', '/a/3']);
  const other = outcome(disks.files.sizeBytes('/b/0'));
  assert.equal(disks.paths.at(-1), '/b/0');
  disks.requested.pop()!.respond();
  assert.equal(await other, 'answered');
  await disks.respond();
  assert.deepEqual(disks.paths, ['/a/1', '/a/2', '/a/3', '/a/4']);
});

test('clients and background work share a disk fairly, however many calls each has', async () => {
  const disks = new Disks();
  const opening = disks.files.open('/a/f', 'update');
  await disks.respond();
  const file = await opening;
  const write = (at: number, client?: string) => file.write([], at, () => undefined, undefined, client);
  for (let at = 0; at < 100; at++) write(at, 'greedy');
  for (let at = 100; at < 200; at++) write(at);
  write(200, 'modest');
  for (let i = 0; i < 4; i++) await disks.respond();
  assert.deepEqual(
    disks.paths,
    [4, 100, 200, 5].map((at) => `write /a/f ${at}`),
  );
});

test('when a disk does not respond, readers and writers get an error, and other calls wait', async () => {
  const disks = new Disks();
  disks.files.serve();
  const opening = disks.files.open('/a/x', 'create');
  await disks.respond();
  const file = await opening;
  const written = new Promise<unknown>((resolve) => file.write([], 5, resolve));
  const size = outcome(disks.files.sizeBytes('/a/y'));
  await disks.pass(29);
  assert.equal(disks.files.isResponsive('/a'), true);
  await disks.pass(2);
  assert.deepEqual([disks.files.isResponsive('/a'), disks.files.isResponsive('/b')], [false, true]);
  assert.equal(((await written) as NodeJS.ErrnoException).code, 'EBUSY');
  assert.equal(await outcome(disks.files.open('/a/z', 'read')), 'EBUSY');
  assert.equal(disks.files.isStuck, true);

  // The write may still change the file, so nobody else may use it before the write ends.
  const closed = outcome(file.close());
  assert.deepEqual(disks.paths, ['write /a/x 5', '/a/y']);
  await disks.respond();
  assert.deepEqual(disks.paths, ['/a/y', 'close /a/x']);
  await disks.respond();
  await disks.respond();
  assert.deepEqual([await size, await closed], ['answered', 'answered']);
  assert.deepEqual([disks.files.isResponsive('/a'), disks.files.isStuck], [true, false]);
});

test('a disk that does not respond to a call for too long has failed, and all calls end', async () => {
  const disks = new Disks();
  disks.files.serve();
  const opening = disks.files.open('/a/x', 'update');
  await disks.respond();
  const file = await opening;
  file.write([], 0, () => undefined);
  const waiting = Array.from({ length: 9 }, (_, i) => outcome(disks.files.sizeBytes(`/a/${i}`)));
  await disks.pass(601);
  assert.deepEqual(new Set(await Promise.all(waiting)), new Set(['ETIME']));
  assert.equal(await outcome(file.close()), 'answered');
  assert.equal(await outcome(disks.files.sizeBytes('/a/x')), 'ETIME');
  assert.equal(disks.requested.length, 4);
});

test('at startup, all calls wait for a stalled disk until it responds or has failed', async () => {
  const disks = new Disks();
  const opening = disks.files.open('/a/f', 'update');
  await disks.respond();
  const file = await opening;
  const written = new Promise((resolve) => file.write([], 0, resolve));
  const calls = [disks.files.sizeBytes('/a/x'), disks.files.open('/a/y', 'read'), disks.files.sizeBytes('/b/x')];
  const outcomes = Promise.all([written, ...calls.map(outcome)]);
  await disks.pass(599);
  for (let i = 0; i < 3; i++) await disks.respond();
  await disks.pass(2);
  assert.deepEqual(await outcomes, [null, 'answered', 'answered', 'ETIME']);
  assert.deepEqual(disks.stalled, ['/a', '/b']);
});

test('when no file descriptors are left, a call is repeated for a while', async () => {
  const disks = new Disks();
  const none = Object.assign(new Error('too many open files'), { code: 'EMFILE' });
  const size = outcome(disks.files.sizeBytes('/a/x'));
  for (let i = 0; i < 5; i++) {
    await disks.respond(none);
    await disks.pass(1);
  }
  await disks.respond();
  assert.equal(await size, 'answered');
  const never = outcome(disks.files.sizeBytes('/a/x'));
  while (disks.requested.length > 0) {
    await disks.respond(none);
    await disks.pass(1);
  }
  assert.equal(await never, 'EMFILE');
});

test('threads share the limit of a disk, and a worker that replaces another frees its part', async () => {
  const disks = new Disks();
  for (let i = 0; i < 6; i++) void outcome(disks.worker.sizeBytes(`/a/w${i}`));
  for (let i = 0; i < 6; i++) void outcome(disks.files.sizeBytes(`/a/m${i}`));
  assert.deepEqual(disks.paths, ['/a/w0', '/a/w1', '/a/w2', '/a/w3', '/a/m0']);
  disks.filesOf(1).follow(disks.files.disks);
  disks.requested.splice(0, 4);
  await disks.respond();
  assert.deepEqual(disks.paths, ['/a/m1', '/a/m2', '/a/m3', '/a/m4']);
});

test('a disk that hangs for a worker has stalled and then failed for all, although the main thread gets responses', async () => {
  const disks = new Disks();
  disks.files.serve();
  for (let i = 0; i < 4; i++) void outcome(disks.worker.open(`/a/${i}`, 'read'));
  for (let second = 0; second < 33; second++) {
    void disks.files.sizeBytes('/a/in-memory');
    disks.requested.pop()!.respond();
    await disks.pass(1);
  }
  assert.deepEqual([disks.files.isResponsive('/a'), disks.files.isStuck], [false, true]);
  await disks.pass(600);
  assert.equal(await outcome(disks.files.sizeBytes('/a/x')), 'ETIME');
});

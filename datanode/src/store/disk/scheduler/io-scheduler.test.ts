import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { newDiskSharedMemory } from './disk-state.js';
import { IoScheduler } from './io-scheduler.js';
import { IO_CLASSES, type IoClass, maxConcurrentDiskRequests } from './policy.js';

const MIB = 1024 * 1024;

/** A disk with the schedulers of the main thread and of a worker. */
class Disk {
  readonly clock = new VirtualClock();
  readonly stalls: string[] = [];
  private readonly shared = newDiskSharedMemory('/a', 1);
  readonly main = this.schedulerOf(0);
  readonly worker = this.schedulerOf(1);
  /** The requests that have started, oldest first. */
  readonly running: { name: string; bytes: number; respond: () => void }[] = [];
  /** The error code of each request that has ended, or `ok`. */
  readonly results = new Map<string, string>();

  constructor(threads = 512) {
    this.main.state.set('threads', threads);
  }

  schedulerOf(thread: number): IoScheduler {
    const timeouts = { stallMs: 30_000, failureMs: 600_000 };
    const onStall = (directory: string) => this.stalls.push(directory);
    return new IoScheduler(this.shared, { thread, clock: this.clock, timeouts, onStall });
  }

  /** Reads and writes fail on a stall. */
  submit(
    ioClass: IoClass,
    name: string,
    options: { client?: string; bytes?: number; scheduler?: IoScheduler; onDone?: () => void } = {},
  ): void {
    const { client = 'user', bytes = 0, scheduler = this.main, onDone } = options;
    scheduler.submit<void>({
      ...{ ioClass, client, bytes, failsOnStall: ioClass === 'read' || ioClass === 'write' },
      start: (respond) => this.running.push({ name, bytes, respond: () => respond(null) }),
      done: (error) => {
        this.results.set(name, (error as NodeJS.ErrnoException | null)?.code ?? 'ok');
        if (error === null) onDone?.();
      },
    });
  }

  get names(): string[] {
    return this.running.map(({ name }) => name);
  }

  /** Keeps `depth` requests of a class outstanding. */
  keepBusy(ioClass: IoClass, depth: number, bytes: number): void {
    const next = (): void => this.submit(ioClass, ioClass, { bytes, onDone: next });
    for (let i = 0; i < depth; i++) next();
  }

  /** Serves requests for a minute, in order, with 10 ms for a seek or 1 MiB. Returns each name's share of the time. */
  serve(): Record<string, number> {
    const shares: Record<string, number> = {};
    for (const endMs = this.clock.monotonicMs() + 60_000; this.clock.monotonicMs() < endMs;) {
      const request = this.running.shift();
      const [name, ms] = request === undefined ? ['idle', 1] : [request.name, 10 + (10 * request.bytes) / MIB];
      this.clock.advance(ms);
      shares[name] = (shares[name] ?? 0) + ms / 60_000;
      request?.respond();
    }
    return shares;
  }

  async pass(seconds: number): Promise<void> {
    for (let i = 0; i < seconds; i++) this.clock.advance(1000);
    await Promise.resolve();
  }
}

test('every I/O class has at least one slot, and all slots together fit into the threads of a disk', () => {
  for (const threads of [1, 8, 30, 72, 480]) {
    const slots = IO_CLASSES.map((ioClass) => maxConcurrentDiskRequests(ioClass, threads));
    assert.ok(slots.every((count) => count >= 1));
    assert.ok(slots.reduce((sum, count) => sum + count) < threads + IO_CLASSES.length);
  }
});

test('no I/O class waits for the slots of another', () => {
  for (const late of IO_CLASSES) {
    const disk = new Disk();
    for (const other of IO_CLASSES) for (let i = 0; other !== late && i < 100; i++) disk.submit(other, other);
    disk.submit(late, 'late');
    assert.equal(disk.names.at(-1), 'late', late);
  }
});

test('clients share an I/O class fairly, however many requests each has', () => {
  const disk = new Disk(1);
  for (let i = 0; i < 100; i++) disk.submit('read', `greedy ${i}`, { client: 'greedy' });
  disk.submit('read', 'modest', { client: 'modest' });
  for (let i = 0; i < 4; i++) disk.running.shift()!.respond();
  assert.deepEqual([...disk.results.keys()], ['greedy 0', 'greedy 1', 'modest', 'greedy 2']);
});

test('background work uses an idle disk fully', () => {
  const disk = new Disk();
  disk.keepBusy('background', 10, MIB);
  assert.equal(disk.running.length, maxConcurrentDiskRequests('background', 512));
  assert.equal(disk.serve().idle, undefined);
});

for (const [readers, tasks, bytes] of [
  [1, 1, 0],
  [1, 4, 8 * MIB],
  [8, 4, 8 * MIB],
  [8, 4, MIB],
] as const) {
  test(`${readers} readers keep most of a disk beside ${tasks} background tasks with requests of ${bytes} bytes`, () => {
    const disk = new Disk();
    disk.keepBusy('read', readers, 0);
    disk.keepBusy('background', tasks, bytes);
    const { read = 0, background = 0 } = disk.serve();
    assert.ok(read > 0.65 && background > 0.15, `the shares are ${read} and ${background}`);
  });
}

test('background work resumes its full rate when the clients have left', () => {
  const disk = new Disk();
  disk.submit('read', 'read');
  disk.keepBusy('background', 4, 64 * MIB);
  assert.ok((disk.serve().idle ?? 0) < 0.01);
});

test('a background request does not wait beyond its deadline for its share', () => {
  const disk = new Disk();
  disk.submit('read', 'read');
  for (const name of ['first', 'second', 'third']) disk.submit('background', name, { bytes: 64 * MIB });
  disk.submit('background', 'small');
  disk.clock.advance(1900);
  disk.running.pop()!.respond();
  assert.deepEqual(disk.names, ['read']);
  disk.clock.advance(200);
  assert.deepEqual(disk.names, ['read', 'small']);
  disk.clock.advance(8000);
  disk.running.pop()!.respond();
  assert.deepEqual(disk.names, ['read', 'second', 'third']);
});

test('many concurrent replica copies leave most of the disk time to client reads', () => {
  const disk = new Disk();
  disk.keepBusy('read', 4, 0);
  disk.keepBusy('background', 24, 8 * MIB);
  const { read, background } = disk.serve();
  assert.ok(read! > 0.6 && background! > 0.2, `clients got ${read}, and the copies ${background}`);
});

test('the service time of a disk does not depend on the length of its queue, and expires', () => {
  for (const depth of [1, 20]) {
    const disk = new Disk();
    const average = () => disk.worker.state.averageServiceMs('read', disk.clock.monotonicMs());
    assert.equal(average(), undefined);
    disk.keepBusy('read', depth, MIB);
    disk.serve();
    assert.equal(Math.round(average()!), 10);
    disk.clock.advance(301_000);
    assert.equal(average(), undefined);
  }
});

test('a disk that does not respond to a request for too long has failed, and all requests end', async () => {
  const disk = new Disk(1);
  for (const name of ['running', 'queued']) disk.submit('metadata', name);
  disk.submit('write', 'write');
  await disk.pass(31);
  assert.deepEqual([[...disk.results], disk.stalls], [[['write', 'EBUSY']], ['/a']]);
  await disk.pass(570);
  disk.submit('metadata', 'later');
  await disk.pass(0);
  for (const { respond } of disk.running) respond();
  assert.deepEqual([...disk.results.values()], ['EBUSY', 'ETIME', 'ETIME', 'ETIME']);
  assert.deepEqual(disk.names, ['running', 'write']);
});

test('threads share the slots of a disk, and a worker that replaces another frees its part', () => {
  const disk = new Disk(36);
  for (let i = 0; i < 6; i++) disk.submit('write', `w${i}`, { scheduler: disk.worker });
  for (let i = 0; i < 6; i++) disk.submit('write', `m${i}`);
  assert.deepEqual(disk.names, ['w0', 'w1', 'w2', 'w3', 'm0']);
  disk.schedulerOf(1);
  disk.running.splice(0).at(-1)!.respond();
  assert.deepEqual(disk.names, ['m1', 'm2', 'm3', 'm4']);
});

test('a disk whose reads hang for a worker stalls and fails for all threads, although other calls succeed', async () => {
  const disk = new Disk(8);
  for (let i = 0; i < 4; i++) disk.submit('read', 'read', { scheduler: disk.worker });
  for (let second = 0; second < 33; second++) {
    disk.submit('metadata', 'statfs');
    disk.running.pop()!.respond();
    await disk.pass(1);
  }
  assert.deepEqual([(disk.main.stall as NodeJS.ErrnoException).code, disk.main.isStuck], ['EBUSY', true]);
  await disk.pass(600);
  assert.equal((disk.main.failure as NodeJS.ErrnoException).code, 'ETIME');
});

test('one hung request stalls a quiet disk in time, whichever quick calls succeed, until it returns', async () => {
  for (const hung of IO_CLASSES) {
    const disk = new Disk();
    disk.submit(hung, 'hung', { scheduler: disk.worker });
    for (let second = 1; second < 40; second++) {
      await disk.pass(1);
      for (const ioClass of IO_CLASSES) disk.submit(ioClass, 'cached');
      for (const { respond } of disk.running.splice(1)) respond();
      assert.equal(disk.main.stall !== null, second >= 30, `${hung} after ${second} s`);
    }
    disk.running[0]!.respond();
    assert.deepEqual([disk.main.stall, disk.stalls], [null, ['/a']]);
  }
});

test('an overloaded disk that completes old requests has not stalled', async () => {
  const disk = new Disk(8);
  disk.keepBusy('read', 50, 0);
  for (let i = 0; i < 20; i++) {
    await disk.pass(5);
    disk.running.shift()!.respond();
  }
  assert.deepEqual(disk.stalls, []);
});

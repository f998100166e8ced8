import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { type PooledWorker, type QueuedRequest, WorkerPool } from './worker-pool.js';

class FakeWorker implements PooledWorker {
  isConnected = true;
  exit = (): void => undefined;
  readonly ended = new Promise<void>((resolve) => {
    this.exit = resolve;
  });

  stop(): void {
    this.isConnected = false;
  }
}

class Request implements QueuedRequest<FakeWorker> {
  readonly user: string;
  worker: FakeWorker | undefined;
  refusal: string | undefined;

  constructor(pool: WorkerPool<FakeWorker>, user: string) {
    this.user = user;
    pool.enqueue(this);
  }

  run(worker: FakeWorker): void {
    this.worker = worker;
  }

  refuse(reason: string): void {
    this.refusal = reason;
  }
}

const poolOf = (size: number) => new WorkerPool(size, () => new FakeWorker(), new VirtualClock());

test('the waiting requests of one user keep nobody else out', () => {
  const pool = poolOf(4);
  const flood = Array.from({ length: 300 }, () => new Request(pool, 'eve'));
  assert.equal(flood.filter(({ worker }) => worker !== undefined).length, 2);
  assert.match(flood.at(-1)!.refusal!, /250 of them for eve/);
  assert.notEqual(new Request(pool, 'alice').worker, undefined);
});

test('a healthy worker is reused for the next request that has not been cancelled', () => {
  const pool = poolOf(1);
  const [first, gone, next] = ['a', 'b', 'c'].map((user) => new Request(pool, user)) as [Request, Request, Request];
  pool.withdraw(gone);
  pool.release(first.worker!, true);
  assert.deepEqual([gone.worker, next.worker], [undefined, first.worker]);
});

test('a worker that cannot be reused is stopped, and counts against the pool limit until it has exited', async () => {
  const pool = poolOf(1);
  const [first, next] = [new Request(pool, 'a'), new Request(pool, 'b')];
  pool.release(first.worker!, false);
  assert.deepEqual([first.worker!.isConnected, next.worker], [false, undefined]);
  first.worker!.exit();
  await first.worker!.ended;
  assert.equal(next.worker?.isConnected, true);
});

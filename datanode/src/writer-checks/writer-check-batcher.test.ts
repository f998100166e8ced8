import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import { type RfsCheckWriterRequestProto, RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import { MAX_WRITER_CHECKS, type RpcCaller } from '@rfs/protocol/rpc';
import { WriterCheckBatcher } from './writer-check-batcher.js';

const { WRITING, COMPLETED, NOT_WRITING, UNDECIDED } = WriterStatus;

/** A batcher whose namenode responds when the test says so. `calls` has the block ids of each call. */
function start() {
  const clock = new VirtualClock();
  const calls: number[][] = [];
  const callbacks: ((response: never, stateId: number) => void)[] = [];
  const call: RpcCaller['call'] = (_protocol, _name, request, done) => {
    const first = request as RfsCheckWriterRequestProto;
    calls.push([first, ...first.additionalChecks].map(({ block }) => block.blockId));
    callbacks.push(done);
  };
  const batcher = new WriterCheckBatcher(clock, { call });
  const request = (blockId: number, user = 'eve'): Promise<WriterStatus> =>
    batcher.request({ block: { poolId: 'BP', blockId, generationStamp: 1001 }, user });
  /** Ends a call. Without a status, the call fails. */
  const respond = (index: number, status?: WriterStatus, ...additionalStatuses: WriterStatus[]): Promise<void> => {
    const response = status === undefined ? failure('IOException', 'no leader') : { status, additionalStatuses };
    callbacks[index]!(response as never, 0);
    return nextIteration();
  };
  return { clock, calls, request, respond };
}

test('checks that are requested during a call share the next one, also for the same block', async () => {
  const { calls, request, respond } = start();
  const statuses = Promise.all([request(1), request(1), request(2), request(3)]);
  assert.deepEqual(calls, [[1]]);
  await respond(0, WRITING);
  await respond(1, COMPLETED, UNDECIDED, WRITING);
  assert.deepEqual(calls, [[1], [1, 2, 3]]);
  assert.deepEqual(await statuses, [WRITING, COMPLETED, UNDECIDED, WRITING]);
});

test('a failed call leaves only its own checks undecided', async () => {
  const { request, respond } = start();
  const statuses = [request(1), request(2), request(3)];
  await respond(0, WRITING);
  statuses.push(request(4));
  await respond(1);
  await respond(2, WRITING);
  assert.deepEqual(await Promise.all(statuses), [WRITING, UNDECIDED, UNDECIDED, WRITING]);
});

test('a namenode of release 1.0 gets a call for each check that it has ignored', async () => {
  const { calls, request, respond } = start();
  const statuses = Promise.all([request(1), request(2), request(3), request(4)]);
  await respond(0, WRITING);
  await respond(1, WRITING);
  assert.deepEqual(calls, [[1], [2, 3, 4], [3], [4]]);
  await respond(3, COMPLETED);
  await respond(2, NOT_WRITING);
  assert.deepEqual(await statuses, [WRITING, WRITING, NOT_WRITING, COMPLETED]);
});

test('a call that hangs delays later checks only once, by 250 ms', async () => {
  const { clock, calls, request, respond } = start();
  void Promise.all([request(1), request(2), request(3)]);
  clock.advance(250);
  await respond(1, WRITING, WRITING);
  void request(4);
  assert.deepEqual(calls, [[1], [2, 3], [4]]);
});

test('a batch is limited by the number of checks and by the length of their user names', () => {
  const { clock, calls, request } = start();
  for (let blockId = 0; blockId <= MAX_WRITER_CHECKS; blockId++) void request(blockId);
  for (let blockId = 0; blockId < 3; blockId++) void request(blockId, 'u'.repeat(50_000));
  clock.advance(250);
  assert.deepEqual(
    calls.map(({ length }) => length),
    [1, MAX_WRITER_CHECKS, 2, 1],
  );
});

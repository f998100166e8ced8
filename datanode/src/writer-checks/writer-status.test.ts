import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import { RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import type { RpcCaller } from '@rfs/protocol/rpc';
import { WriterCheckBatcher } from './writer-check-batcher.js';
import { requestWriterStatus } from './writer-status.js';

const { WRITING, UNKNOWN_BLOCK } = WriterStatus;
const REQUEST = { block: { poolId: 'BP', blockId: 1, generationStamp: 1001 }, user: 'eve' };
const TIMEOUT_MS = 60_000;

type Behaviour = WriterStatus | 'refuses' | 'frozen';

/** Asks namenodes that behave like this, or as a function of the time. Returns the result, its delay and the calls. */
async function run(...nameservices: (Behaviour | ((nowMs: number) => Behaviour))[][]) {
  const clock = new VirtualClock();
  const beganMs = clock.monotonicMs();
  const elapsedMs = () => clock.monotonicMs() - beganMs;
  const namenodes = nameservices.map((behaviours) =>
    behaviours.map((each) => {
      const call: RpcCaller['call'] = (_protocol, _name, _request, done) => {
        namenode.calls++;
        const status = typeof each === 'function' ? each(elapsedMs()) : each;
        const fail = () => done(failure('IOException', 'no status'), 0);
        if (status === 'frozen') clock.setTimer(TIMEOUT_MS, fail);
        else if (status === 'refuses') fail();
        else done({ status, additionalStatuses: [] } as never, 0);
      };
      const namenode = { calls: 0, call };
      return namenode;
    }),
  );
  let tookMs: number | undefined;
  const batchers = namenodes.map((peers) => peers.map((namenode) => new WriterCheckBatcher(clock, namenode)));
  const requested = requestWriterStatus(clock, batchers, REQUEST).finally(() => {
    tookMs = elapsedMs();
  });
  for (await nextIteration(); tookMs === undefined; await nextIteration()) clock.advance(250);
  clock.advance(2 * TIMEOUT_MS);
  await nextIteration();
  return [await requested, tookMs, namenodes.flat().map(({ calls }) => calls)];
}

test('each namenode is asked only if those before it do not know the block', async () => {
  assert.deepEqual(await run([WRITING, WRITING, WRITING]), [WRITING, 0, [1, 0, 0]]);
  assert.deepEqual(await run(['refuses', WRITING, WRITING]), [WRITING, 0, [1, 1, 0]]);
  assert.deepEqual(await run([UNKNOWN_BLOCK, UNKNOWN_BLOCK], [WRITING]), [WRITING, 0, [1, 0, 1]]);
});

test('a block is unknown only if every nameservice says so', async () => {
  assert.deepEqual(await run([UNKNOWN_BLOCK], ['refuses', UNKNOWN_BLOCK]), [UNKNOWN_BLOCK, 0, [1, 1, 1]]);
  assert.deepEqual(await run([UNKNOWN_BLOCK], ['refuses', 'refuses']), [undefined, 0, [1, 1, 1]]);
});

test('a frozen namenode delays the status only until another one can give it', async () => {
  const afterElection = (nowMs: number) => (nowMs < 1000 ? 'refuses' : WRITING);
  assert.deepEqual(await run(['frozen', 'refuses', afterElection]), [WRITING, 1000, [1, 4, 4]]);
  assert.deepEqual(await run(['frozen'], [WRITING]), [WRITING, 250, [1, 1]]);
  assert.deepEqual(await run(['frozen', UNKNOWN_BLOCK]), [UNKNOWN_BLOCK, 250, [1, 1]]);
});

test('the request ends when all namenodes have timed out', async () => {
  assert.deepEqual((await run(['frozen', 'frozen'])).slice(0, 2), [undefined, TIMEOUT_MS + 250]);
});

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import { RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import type { RpcCaller } from '@rfs/protocol/rpc';
import { checksumsOf } from '../store/index.js';
import {
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  seededBytes,
  TEST_CHECKSUM_FORMAT,
} from '../store/store.fixture.js';
import { ClientWriterChecks } from './client-writers.js';

const BLOCK = makeTestBlock(1);
const DATA = seededBytes(512);

/** A namenode with a fixed response. Without one, its calls fail. */
function namenode(status?: WriterStatus) {
  const fake = {
    status,
    calls: 0,
    call: ((_protocol, _name, _request, done) => {
      fake.calls++;
      done(
        (fake.status === undefined
          ? failure('ConnectException', 'down')
          : { status: fake.status, additionalStatuses: [] }) as never,
        0,
      );
    }) as RpcCaller['call'],
  };
  return fake;
}

async function start(t: TestContext, ...nameservices: RpcCaller[][]) {
  const fixture = await new ReplicaStoreFixture(1).start();
  t.after(() => fixture.end());
  const clock = new VirtualClock();
  const checks = new ClientWriterChecks({
    clock,
    store: () => fixture.store,
    namenodes: () => nameservices,
    onFailingChanged: () => undefined,
  });
  return { store: fixture.store, clock, checks };
}

test('an unfinalized replica is checked when it has grown, and deleted only if its block is complete', async (t) => {
  const active = namenode();
  const { store, clock, checks } = await start(t, [active]);
  const writer = await createTestReplica(store, BLOCK);
  checks.watch(writer.replica, 'eve');
  const recheck = async (status: WriterStatus | undefined): Promise<[number, boolean]> => {
    active.status = status;
    clock.advance(30_000);
    await nextIteration();
    return [active.calls, store.has(writer.replica)];
  };
  assert.deepEqual(await recheck(WriterStatus.WRITING), [1, true]);
  assert.deepEqual(await recheck(WriterStatus.WRITING), [1, true]);
  await writer.write(DATA, checksumsOf(TEST_CHECKSUM_FORMAT, DATA));
  await writer.stop();
  assert.deepEqual(await recheck(undefined), [2, true]);
  assert.equal(checks.isFailing, true);
  assert.deepEqual(await recheck(WriterStatus.NOT_WRITING), [3, true]);
  assert.equal(checks.isFailing, false);
  assert.deepEqual(await recheck(WriterStatus.UNKNOWN_BLOCK), [4, true]);
  await recheck(WriterStatus.COMPLETED);
  assert.equal(await store.serialized(BLOCK.blockId, async () => store.view(BLOCK.blockId)), null);
});

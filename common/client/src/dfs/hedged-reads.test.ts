import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { FakeCluster } from './fake-cluster.fixture.js';

const BYTES = Buffer.from(seededRandom('hedged reads').bytes(60_000));

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await setImmediate();
}

/** A file on two datanodes. Each `read` opens a new stream of the same client, and verifies the content. */
async function start(t: TestContext) {
  const cluster = await FakeCluster.start(2);
  t.after(() => cluster.stop());
  const out = await cluster.client().create('/a');
  await out.write(BYTES);
  await out.close();
  const clock = new VirtualClock();
  const client = cluster.client({}, undefined, clock);
  const pieces: Uint8Array[] = [];
  const read = async (): Promise<void> => {
    for await (const piece of (await client.open('/a')).stream()) pieces.push(Buffer.from(piece));
    assert.ok(Buffer.concat(pieces.splice(0)).equals(BYTES));
  };
  return { clock, client, read, pieces, first: cluster.node('dn1'), second: cluster.node('dn2') };
}

for (const packets of [0, 2]) {
  test(`a datanode that freezes after ${packets} packets costs 2 s, and all streams avoid it for a minute`, async (t) => {
    const { clock, read, pieces, first, second } = await start(t);
    Object.assign(first.faults, { silent: packets === 0, pauseReadAfter: packets * 4096 });
    const reading = read();
    await until(() => first.requested.length === 1 && pieces.length === packets);
    clock.advance(2000);
    await reading;
    await read();
    assert.deepEqual([first.requested, second.requested], [[60_000], [60_000 - packets * 4096, 60_000]]);
    await until(() => first.open === 0);
    Object.assign(first.faults, { silent: false, pauseReadAfter: undefined });
    clock.advance(60_000);
    await read();
    assert.equal(first.requested.length, 2);
  });
}

test('the last replica is read although it is avoided, and keeps the socket timeout', async (t) => {
  const { clock, client, read, first, second } = await start(t);
  client.slowDatanodes.recordLoss(first.info, 2000);
  first.faults.pauseReadAfter = 0;
  second.blocks.clear();
  const reading = read();
  await until(() => first.requested.length === 1);
  for (let seconds = 0; seconds < 59; seconds++, await setImmediate()) clock.advance(1000);
  first.resume();
  await reading;
  assert.deepEqual([first.requested.length, second.requested.length], [1, 1]);
  assert.equal(client.slowDatanodes.isAvoided(first.info), false);
});

test('when all datanodes are slow, none is avoided, and the hedging delay grows beyond their latency', async (t) => {
  const { clock, client, read, first, second } = await start(t);
  first.faults.pauseReadAfter = second.faults.pauseReadAfter = 0;
  const reading = read();
  await until(() => first.requested.length === 1);
  clock.advance(3000);
  await until(() => second.requested.length === 1);
  first.resume();
  await reading;
  assert.ok(![first, second].some(({ info }) => client.slowDatanodes.isAvoided(info)));
  assert.equal(client.slowDatanodes.hedgingDelayMs, 6000);
  clock.advance(60_000);
  assert.equal(client.slowDatanodes.hedgingDelayMs, 2000);
});

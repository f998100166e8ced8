import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import { BACKGROUND_IO_CLIENT } from '../store/index.js';
import { FairShareScheduler, newTrafficThrottles } from './fair-share.js';

const PACKET_BYTES = 128 << 10;
const MB = 1 << 20;

/** Runs endless transfers during `work`. Returns the MB that each transfer of each client has moved. */
async function moved(
  transfers: Readonly<Record<string, number>>,
  bandwidth: number,
  work: (clock: VirtualClock) => Promise<void>,
): Promise<number[][]> {
  const clock = new VirtualClock();
  clock.advance(1000);
  const bandwidths = { read: bandwidth, write: 0, transfer: 0 };
  const shares = new FairShareScheduler(
    clock,
    { endOfIteration: () => nextTurn() },
    bandwidths,
    newTrafficThrottles(clock),
  );
  let isOver = false;
  const stream = async (client: string): Promise<number> => {
    const share = shares.join('read', client);
    let bytes = 0;
    for (await share.wait(PACKET_BYTES); !isOver; await share.wait(PACKET_BYTES)) bytes += PACKET_BYTES;
    share.leave();
    return bytes / MB;
  };
  const all = Object.entries(transfers).map(([client, length]) =>
    Promise.all(Array.from({ length }, () => stream(client))),
  );
  await work(clock);
  isOver = true;
  bandwidths.read = 0;
  clock.advance(1000);
  const result = await Promise.all(all);
  assert.equal(shares.open.size, 0);
  return result;
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const isNear = (value: number, wanted: number): boolean => Math.abs(value / wanted - 1) < 0.2;

async function tenSeconds(clock: VirtualClock): Promise<void> {
  for (let ms = 0; ms < 10_000; ms += 2) {
    clock.advance(2);
    await nextTurn();
  }
}

test('a client with a hundred transfers gets the same bandwidth as one with a single one, and as background work', async () => {
  const [greedy = [], ...others] = await moved({ greedy: 100, modest: 1, [BACKGROUND_IO_CLIENT]: 10 }, 0, async () => {
    for (let turn = 0; turn < 100; turn++) await nextTurn();
  });
  for (const each of [greedy, ...others]) assert.ok(isNear(sum(each), 100), String(sum(each)));
  assert.ok(
    greedy.every((megabytes) => megabytes > 0.5),
    'the transfers of one client take turns',
  );
});

test('clients get equal parts of a limited bandwidth, and one who is alone gets all of it', async () => {
  const shared = await moved({ greedy: 100, modest: 1 }, 10 * MB, tenSeconds);
  for (const each of shared) assert.ok(isNear(sum(each), 50), String(sum(each)));
  const [alone = []] = await moved({ greedy: 100 }, 10 * MB, tenSeconds);
  assert.ok(isNear(sum(alone), 100), String(sum(alone)));
});

test('transfers resume when a very low limit is raised or removed', () => {
  for (const raised of [100 * MB, 0]) {
    const clock = new VirtualClock();
    const bandwidths = { read: 0, write: 0, transfer: 10 };
    const shares = new FairShareScheduler(clock, { endOfIteration: nextTurn }, bandwidths, newTrafficThrottles(clock));
    let resumed = 0;
    for (const traffic of ['transfer', 'transfer', 'read'] as const)
      shares.join(traffic, BACKGROUND_IO_CLIENT).take(PACKET_BYTES, () => resumed++);
    clock.advance(60_000);
    assert.equal(resumed, 0);
    bandwidths.transfer = raised;
    clock.advance(1000);
    assert.equal(resumed, 3);
  }
});

test('the limit for transfers does not delay the copy for the recovery of a pipeline', () => {
  const clock = new VirtualClock();
  const bandwidths = { read: 0, write: 0, transfer: 10 };
  const shares = new FairShareScheduler(clock, { endOfIteration: nextTurn }, bandwidths, newTrafficThrottles(clock));
  assert.ok(shares.delayOf('transfer', BACKGROUND_IO_CLIENT, PACKET_BYTES) > 0);
  assert.equal(shares.delayOf('transfer', 'writer', PACKET_BYTES), 0);
});

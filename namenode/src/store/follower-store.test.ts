import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import { seededRandom } from '@rfs/base/system';
import { startThread } from '@rfs/base/threads';
import type { FollowerThreadCalls, FollowerThreadData } from './follower-thread.fixture.js';
import { openLmdbStore } from './lmdb.js';

const TRANSACTIONS = 600;
const INDEX_KEY = Uint8Array.of(1, 0);
const KEYS = Array.from({ length: 40 }, (_, at) => Uint8Array.of(2, at));
const hex = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('hex');

/**
 * Writes and flushes LMDB while a real thread follows it, up to 30 transactions behind. Returns the numbers of the states
 * that the follower has shown correctly and wrongly.
 */
async function follow(trustsAnyView: boolean): Promise<{ right: number; wrong: number }> {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-follower-'));
  const store = openLmdbStore(directory);
  const workerData: FollowerThreadData = { directory, indexKey: INDEX_KEY, trustsAnyView };
  const program = new URL('./follower-thread.fixture.js', import.meta.url);
  const follower = startThread<FollowerThreadCalls>(program, {}, { workerData });
  const random = seededRandom(1);
  const unsent: (() => Promise<void>)[] = [];
  const checks: Promise<void>[] = [];
  const counts = { right: 0, wrong: 0 };
  try {
    for (let index = 1; index <= TRANSACTIONS; index++) {
      const rows = new ByteWriter();
      const number = Buffer.alloc(4);
      number.writeUInt32BE(index);
      store.write((writer) => {
        for (const key of [INDEX_KEY, ...[0, 1, 2].map(() => KEYS[random.below(KEYS.length)]!)]) {
          const isDeleted = key !== INDEX_KEY && random.below(3) === 0;
          if (isDeleted) writer.delete(key);
          else writer.put(key, number);
          rows.delimited(key);
          rows.uint8(Number(!isDeleted));
          if (!isDeleted) rows.delimited(number);
        }
      });
      const scanned: string[] = [];
      store.range(Uint8Array.of(1), Uint8Array.of(9), (key, value) => scanned.push(`${hex(key)}=${hex(value)}`) > 0);
      const expected = JSON.stringify([scanned, KEYS.map((key) => hex(store.get(key)))]);
      unsent.push(async () => {
        const shown = await follower.channel.call('add', rows.copy(), index, KEYS);
        if (shown !== undefined) counts[JSON.stringify(shown) === expected ? 'right' : 'wrong']++;
      });
      if (random.below(10) === 0) await new Promise((durable) => store.whenDurable(durable));
      if (unsent.length === 30 || random.below(15) === 0) checks.push(...unsent.splice(0).map((send) => send()));
      // Otherwise a follower that is slow to start would never find a view that is old enough.
      if (index % 100 === 0) await Promise.all(checks);
    }
    await Promise.all(checks);
    await follower.channel.call('close');
    return counts;
  } finally {
    follower.close();
    await follower.exited;
    await new Promise((closed) => store.close(closed));
    rmSync(directory, { recursive: true });
  }
}

test('a thread that follows a store shows the state after each transaction, while LMDB moves on', async () => {
  const { right, wrong } = await follow(false);
  assert.equal(wrong, 0);
  assert.ok(right > TRANSACTIONS / 2, `only ${right} states were compared`);
});

test('the comparison finds a follower that uses a view which is newer than its rows', async () => {
  assert.ok((await follow(true)).wrong > 0);
});

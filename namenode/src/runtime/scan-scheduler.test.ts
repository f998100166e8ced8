import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import type { Clock } from '@rfs/base/env';
import type { Store } from '@rfs/base/store';
import { RowMissScope } from '@rfs/base/store';
import { openLmdbStore } from '../store/index.js';
import { ScanScheduler } from './scan-scheduler.js';

const KEY = Buffer.from('key');

function put(store: Store, text: string): Promise<void> {
  store.write((writer) => writer.put(KEY, Buffer.from(text)));
  return promisify(store.whenDurable).call(store);
}

function start(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-stable-'));
  const store = openLmdbStore(join(directory, 'own'));
  t.after(async () => {
    await promisify(store.close).call(store);
    rmSync(directory, { recursive: true });
  });
  const machine = { tree: { store }, snapshot: () => store.snapshot(), reloads: 0, misses: new RowMissScope() };
  // So much time passes that each turn has one step.
  let nowMs = 0;
  const clock = { monotonicMs: () => (nowMs += 3) } as Clock;
  const turns: (() => void)[] = [];
  const logged: string[] = [];
  const scans = new ScanScheduler(machine, clock, (action) => turns.push(action), {
    error: (text) => logged.push(text),
  });
  const step = (): void => turns.shift()!();
  const responses: string[] = [];
  /** Reads the row in each of two steps. */
  const readTwice = (user?: string) =>
    scans.addSnapshotScan(
      (rows) => {
        const seen: string[] = [];
        return {
          step: () => {
            seen.push(Buffer.from(rows.get(KEY)!).toString());
            if (seen.length === 2) responses.push(seen.join(' '));
            return seen.length === 2;
          },
        };
      },
      ({ message }) => responses.push(message),
      user,
    );
  return { logged, directory, store, machine, responses, readTwice, step, scans };
}

test('more scans can be queued than LMDB has reader slots, and each scan sees one consistent state', async (t) => {
  const { store, responses, readTwice, step } = start(t);
  const texts = Array.from({ length: 100 }, (_, i) => `${i}`);
  for (const _ of texts) {
    await put(store, 'early');
    readTwice();
  }
  for (const text of texts) {
    await put(store, text);
    step();
    await put(store, 'late');
    step();
  }
  assert.deepEqual(
    responses,
    texts.map((text) => `${text} ${text}`),
  );
});

test('a scan that ends in its first time slice takes no snapshot of the store', (t) => {
  const { machine, step, scans } = start(t);
  const snapshot = t.mock.method(machine, 'snapshot');
  const work = t.mock.fn(() => true);
  scans.addSnapshotScan(
    () => ({ step: work }),
    ({ message }) => assert.fail(message),
  );
  step();
  assert.deepEqual([work.mock.callCount(), snapshot.mock.callCount()], [1, 0]);
});

test('a scan restarts when the content of the store was replaced', async (t) => {
  const { directory, store, machine, responses, readTwice, step } = start(t);
  const other = openLmdbStore(join(directory, 'other'));
  await Promise.all([put(store, 'old'), put(other, 'new')]);
  readTwice();
  step();
  machine.reloads++;
  await promisify(store.exchange).call(store, other);
  step();
  step();
  assert.deepEqual(responses, ['new new']);
});

test('a bug in one read refuses that call, and the next one is served', async (t) => {
  const { store, responses, logged, readTwice, step } = start(t);
  // The row does not exist yet, which the read does not expect.
  readTwice();
  readTwice();
  step();
  await put(store, 'there');
  step();
  step();
  assert.match(responses.join(), /^The request failed because of an internal server error: .*,there there$/);
  assert.equal(logged.length, 1);
});

test("a scan does not wait for another user's scan to end, and more users can scan than LMDB has reader slots", async (t) => {
  const { store, responses, readTwice, step, scans } = start(t);
  scans.addForClient({ step: () => false }, ({ message }) => assert.fail(message), 'eve');
  for (let i = 0; i < 70; i++) readTwice(`user${i}`);
  for (let i = 0; i < 250; i++) {
    if (i < 70) await put(store, 'row');
    step();
  }
  assert.deepEqual(responses, Array(70).fill('row row'));
});

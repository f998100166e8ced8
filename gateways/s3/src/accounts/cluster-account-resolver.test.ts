import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import {
  ACCESS_KEY_CACHE_TTL_MS,
  ACCESS_KEY_IDLE_TIMEOUT_MS,
  AccessKeyCache,
  MAX_ACCESS_KEY_LOOKUPS,
} from './access-key-cache.js';
import { ClusterAccountResolver } from './cluster-account-resolver.js';

const idOf = (number: number): string => `RFS${String(number).padStart(17, '0')}`;
const [ALICE, BOB] = [idOf(1), idOf(2)];

function setUp() {
  const clock = new VirtualClock();
  const users = new Map(Object.entries({ [ALICE]: 'alice', [BOB]: 'bob' }));
  const lookups: string[] = [];
  const closed: string[] = [];
  const keys = new AccessKeyCache({
    clock,
    secretOf: async (accessKeyId) => {
      lookups.push(accessKeyId);
      const user = users.get(accessKeyId);
      return user === undefined ? undefined : { user, secretKey: `secret of ${user}` };
    },
    onForgotten: (accessKeyId) => {
      for (const worker of [accounts, other]) worker.forget(accessKeyId);
    },
  });
  const ofWorker = () =>
    new ClusterAccountResolver({
      clock,
      confirm: (accessKeyId) => keys.confirm(accessKeyId),
      clientOf: ({ user }) => ({ close: () => void closed.push(user) }) as DfsClient,
    });
  const [accounts, other] = [ofWorker(), ofWorker()];
  return { clock, users, lookups, closed, keys, accounts, other };
}

test('requests share an access key lookup and a client, and a revoked key stops working after a second', async () => {
  const { clock, users, lookups, closed, accounts } = setUp();
  const [first, second] = await Promise.all([accounts.find(ALICE), accounts.find(ALICE)]);
  assert.equal(first?.user, 'alice');
  assert.equal(second, first);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS);
  assert.equal(await accounts.find(ALICE), first);
  assert.equal(await accounts.find(ALICE), first);
  assert.deepEqual([lookups.length, closed], [2, []]);
  users.delete(ALICE);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS);
  assert.deepEqual([await accounts.find(ALICE), closed], [undefined, ['alice']]);
});

test('workers share an access key lookup, and a revoked key stops working in all of them within the same second', async () => {
  const { clock, users, lookups, closed, accounts, other } = setUp();
  await accounts.find(ALICE);
  users.delete(ALICE);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS - 1);
  assert.deepEqual([(await other.find(ALICE))?.user, lookups.length], ['alice', 1]);
  clock.advance(1);
  assert.deepEqual([await other.find(ALICE), closed], [undefined, ['alice', 'alice']]);
});

test('a new key works at once, and the client of an unused key is closed', async () => {
  const { clock, users, closed, keys, accounts } = setUp();
  assert.equal(await accounts.find(idOf(3)), undefined);
  users.set(idOf(3), 'carol');
  assert.equal((await accounts.find(idOf(3)))?.user, 'carol');
  clock.advance(ACCESS_KEY_IDLE_TIMEOUT_MS);
  await accounts.find(BOB);
  assert.deepEqual([closed, keys.size], [['carol'], 1]);
});

test('a flood of unknown keys is limited, and does not lock known ones out', async () => {
  const { clock, accounts } = setUp();
  await accounts.find(ALICE);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS);
  const flood = Array.from({ length: MAX_ACCESS_KEY_LOOKUPS }, (_, at) => accounts.find(idOf(100 + at)));
  const [refused, known] = [accounts.find(idOf(99)), accounts.find(ALICE)];
  await assert.rejects(refused, /Too many unknown access keys/);
  assert.equal((await known)?.user, 'alice');
  assert.ok((await Promise.all(flood)).every((account) => account === undefined));
});

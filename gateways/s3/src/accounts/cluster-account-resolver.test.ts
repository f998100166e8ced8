import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { ACCESS_KEY_CACHE_TTL_MS, ACCESS_KEY_IDLE_TIMEOUT_MS, AccessKeyCache } from './access-key-cache.js';
import { CLIENT_IDLE_TIMEOUT_MS, MAX_IDLE_CLIENTS } from './client-pool.js';
import { ClusterAccountResolver, KEY_LOOKUP_LIMITS } from './cluster-account-resolver.js';

const idOf = (number: number): string => `RFS${String(number).padStart(17, '0')}`;
const [ALICE, BOB] = [idOf(1), idOf(2)];
const CALLER = { address: '10.0.0.1', isPresent: () => true };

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
  const [first, second] = await Promise.all([accounts.find(ALICE, CALLER), accounts.find(ALICE, CALLER)]);
  assert.equal(first?.user, 'alice');
  const client = first?.acquire().client;
  assert.equal(second?.acquire().client, client);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS);
  assert.equal((await accounts.find(ALICE, CALLER))?.acquire().client, client);
  assert.equal((await accounts.find(ALICE, CALLER))?.acquire().client, client);
  assert.deepEqual([lookups.length, closed], [2, []]);
  users.delete(ALICE);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS);
  assert.deepEqual([await accounts.find(ALICE, CALLER), closed], [undefined, ['alice']]);
});

test('workers share an access key lookup, and a revoked key stops working in all of them within the same second', async () => {
  const { clock, users, lookups, closed, accounts, other } = setUp();
  (await accounts.find(ALICE, CALLER))?.acquire();
  users.delete(ALICE);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS - 1);
  const account = await other.find(ALICE, CALLER);
  account?.acquire();
  assert.deepEqual([account?.user, lookups.length], ['alice', 1]);
  clock.advance(1);
  assert.deepEqual([await other.find(ALICE, CALLER), closed], [undefined, ['alice', 'alice']]);
});

test('a new key works at once, and an unused key is forgotten without ending its running request', async () => {
  const { clock, users, closed, keys, accounts } = setUp();
  assert.equal(await accounts.find(idOf(3), CALLER), undefined);
  users.set(idOf(3), 'carol');
  const account = await accounts.find(idOf(3), CALLER);
  assert.equal(account?.user, 'carol');
  account.acquire();
  clock.advance(ACCESS_KEY_IDLE_TIMEOUT_MS);
  await accounts.find(BOB, CALLER);
  assert.deepEqual([closed, keys.size], [[], 1]);
});

test('an unused client is closed after a minute, or earlier if there are too many', async () => {
  const { clock, users, closed, accounts } = setUp();
  const running = (await accounts.find(ALICE, CALLER))?.acquire();
  for (let at = 100; at <= 100 + MAX_IDLE_CLIENTS; at++) {
    users.set(idOf(at), `user${at}`);
    (await accounts.find(idOf(at), CALLER))?.acquire().release();
  }
  assert.deepEqual(closed, ['user100']);
  clock.advance(CLIENT_IDLE_TIMEOUT_MS);
  assert.deepEqual([closed.length, closed.includes('alice')], [MAX_IDLE_CLIENTS + 1, false]);
  running?.release();
  clock.advance(CLIENT_IDLE_TIMEOUT_MS);
  assert.equal(closed.at(-1), 'alice');
});

test('a flood of unknown keys is limited, and locks out neither known keys nor other addresses', async () => {
  const { clock, accounts } = setUp();
  await accounts.find(ALICE, CALLER);
  clock.advance(ACCESS_KEY_CACHE_TTL_MS);
  const length = KEY_LOOKUP_LIMITS.maxRunningPerCaller + KEY_LOOKUP_LIMITS.maxWaiting;
  const flood = Array.from({ length }, (_, at) => accounts.find(idOf(100 + at), CALLER));
  const [refused, known] = [accounts.find(idOf(99), CALLER), accounts.find(ALICE, CALLER)];
  const elsewhere = accounts.find(BOB, { ...CALLER, address: '10.0.0.2' });
  await assert.rejects(refused, /Too many unknown access keys/);
  assert.deepEqual([(await known)?.user, (await elsewhere)?.user], ['alice', 'bob']);
  assert.ok((await Promise.all(flood)).every((account) => account === undefined));
});

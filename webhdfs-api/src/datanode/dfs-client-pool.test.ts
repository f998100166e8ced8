import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { DfsClientPool } from './dfs-client-pool.js';

const ann = { user: 'ann', realUser: undefined };
const bob = { user: 'bob', realUser: undefined };

function pool(): { clients: DfsClientPool; clock: VirtualClock } {
  const clock = new VirtualClock();
  const config = loadConfig(clientOptions, { system: { 'user.name': 'dn' } });
  return { clients: new DfsClientPool({ config, clock, random: seededRandom(3), idleMs: 1000 }), clock };
}

test('requests of one user to one namenode share a client, and other requests have their own', () => {
  const { clients } = pool();
  const [first, same, user, namenode, forAnn] = [
    clients.acquire('nn:1', ann),
    clients.acquire('nn:1', ann),
    clients.acquire('nn:1', bob),
    clients.acquire('nn:2', ann),
    clients.acquire('nn:1', { user: 'ann', realUser: 'bob' }),
  ];
  assert.equal(first.files, same.files);
  assert.equal(new Set([first.files, user.files, namenode.files, forAnn.files]).size, 4);
  clients.close();
});

test('a client is closed when it was not used for a while, and the next one has a different id', () => {
  const { clients, clock } = pool();
  const first = clients.acquire('nn:1', ann);
  const second = clients.acquire('nn:1', ann);
  first.release();
  first.release();
  clock.advance(5000);
  assert.equal(clients.acquire('nn:1', ann).files, second.files, 'the client is still in use');
  clients.close();

  const other = pool();
  const lease = other.clients.acquire('nn:1', ann);
  lease.release();
  other.clock.advance(900);
  const kept = other.clients.acquire('nn:1', ann);
  assert.equal(kept.files, lease.files);
  kept.release();
  other.clock.advance(1000);
  const fresh = other.clients.acquire('nn:1', ann);
  assert.notEqual(fresh.files, lease.files);
  // The namenode recognizes repeated calls by the client's id. If a second client had the same id, it would get the
  // responses of the first one.
  assert.notEqual(nameOf(fresh.files), nameOf(lease.files));
  other.clients.close();
});

function nameOf(files: object): unknown {
  return (files as { client: { clientName: string } }).client.clientName;
}

test('a client with a token is shared only with the same token, and only until the token must be checked again', () => {
  const { clients, clock } = pool();
  const withPassword = (text: string) => ({
    ...ann,
    token: { identifier: Buffer.of(1), password: Buffer.from(text), kind: '', service: '' },
  });
  const first = clients.acquire('nn:1', withPassword('right'));
  assert.equal(clients.acquire('nn:1', withPassword('right')).files, first.files);
  assert.notEqual(clients.acquire('nn:1', withPassword('wrong')).files, first.files);
  clock.advance(10_000);
  assert.notEqual(clients.acquire('nn:1', withPassword('right')).files, first.files);
  clients.close();
});

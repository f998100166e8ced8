import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesToText, ScriptedTikvCluster, textToBytes } from './cluster.fixture.js';
import { decodeMemcomparableKey, encodeMemcomparableKey } from './keys.js';

async function get({ client }: ScriptedTikvCluster, keys: string): Promise<string> {
  return (await (await client.snapshot()).get([...keys].map(textToBytes))).map(bytesToText).join('');
}

async function scan({ client }: ScriptedTikvCluster, start: string, end: string, limit: number, reverse = false) {
  const pairs = await (await client.snapshot()).scan(
    { start: textToBytes(start), end: textToBytes(end) },
    limit,
    reverse,
  );
  return pairs.map(({ key }) => bytesToText(key)).join('');
}

/** A cluster with two regions, which the client knows already. */
async function knownCluster(): Promise<ScriptedTikvCluster> {
  const cluster = new ScriptedTikvCluster();
  cluster.starts = ['', 'm'];
  assert.equal(await get(cluster, 'za'), 'ZA');
  cluster.calls.length = 0;
  return cluster;
}

const namesOf = ({ calls }: ScriptedTikvCluster): string => calls.map(({ name }) => name).join(' ');
const storesOf = ({ calls }: ScriptedTikvCluster): string =>
  calls.flatMap(({ address }) => /^store(\d)$/.exec(address)?.[1] ?? []).join('');

test("keys of regions have the format of TiKV's codec, and others are refused", () => {
  const examples = [
    ['', '0000000000000000f7'],
    ['010203', '0102030000000000fa'],
    ['0102030405060708', '0102030405060708ff0000000000000000f7'],
  ] as const;
  for (const [key, encoded] of examples) {
    assert.equal(Buffer.from(encodeMemcomparableKey(Buffer.from(key, 'hex'))).toString('hex'), encoded);
    assert.equal(Buffer.from(decodeMemcomparableKey(Buffer.from(encoded, 'hex'))).toString('hex'), key);
  }
  assert.throws(() => decodeMemcomparableKey(textToBytes('raw')), /raw key/);
});

test('a read of known regions takes a timestamp and one call for each region', async () => {
  const cluster = await knownCluster();
  assert.equal(await get(cluster, 'zabm'), 'ZABM');
  assert.equal(namesOf(cluster), 'Tso KvBatchGet KvBatchGet');
});

test('after splits and merges, every key is read from its new region', async () => {
  const cluster = await knownCluster();
  for (const starts of [['', 'c', 'm', 'x'], [''], ['', 'b', 'z']]) {
    cluster.starts = starts;
    assert.equal(await get(cluster, 'zcabmxy'), 'ZCABMXY');
  }
});

test('scans cross regions in both directions, also when these have just changed', async () => {
  const cluster = await knownCluster();
  for (const starts of [['', 'k', 'm', 'o'], [''], ['', 'l', 'll']]) {
    cluster.starts = starts;
    assert.equal(await scan(cluster, 'j', 'o', 100, true), 'nmlkj');
    assert.equal(await scan(cluster, '', 'm', 3, true), 'lkj');
    assert.equal(await scan(cluster, 'j', 'o', 100), 'jklmn');
    assert.equal(await scan(cluster, 'k', '', 4), 'klmn');
    assert.equal(await scan(cluster, 'x', '', 100), 'xyz');
    assert.equal(await scan(cluster, 'm', 'm', 100), '');
  }
});

test('a leader hint from a TiKV store avoids a query to PD', async () => {
  const cluster = await knownCluster();
  cluster.leaderStore = 2;
  assert.equal(await get(cluster, 'a'), 'A');
  assert.equal(namesOf(cluster), 'Tso KvBatchGet GetStore KvBatchGet');
});

test('a store that is down is replaced by the leader that PD names', async () => {
  const cluster = await knownCluster();
  cluster.down.add('store1');
  cluster.script('GetRegion', {}, { region: { id: 0, peers: [] } });
  cluster.leaderStore = 3;
  assert.equal(await get(cluster, 'a'), 'A');
});

test('a busy store is asked again after pauses, and other region errors make the client ask PD', async () => {
  const cluster = await knownCluster();
  cluster.script('KvBatchGet', { region_error: { server_is_busy: {} } }, { region_error: { disk_full: {} } });
  assert.equal(await get(cluster, 'a'), 'A');
  assert.equal(namesOf(cluster), 'Tso KvBatchGet KvBatchGet KvBatchGet');
  assert.ok(cluster.time.monotonicMs() > 0);
  cluster.calls.length = 0;
  cluster.script('KvBatchGet', { region_error: { epoch_not_match: {} } });
  assert.equal(await get(cluster, 'a'), 'A');
  assert.equal(namesOf(cluster), 'Tso KvBatchGet GetRegion GetStore KvBatchGet');
});

test('the other voters are called if the leader that PD names does not serve, and the new leader is remembered', async () => {
  const refusals = [{ not_leader: {} }, { message: 'region not found' }, {}].map((region_error) => ({ region_error }));
  for (const refusal of [...refusals, new Error('connection refused')]) {
    const cluster = await knownCluster();
    cluster.reportedLeaderStore = 1;
    cluster.leaderStore = 3;
    cluster.script('KvBatchGet', refusal, refusal);
    assert.equal(await get(cluster, 'a'), 'A');
    assert.equal(await get(cluster, 'a'), 'A');
    assert.equal(storesOf(cluster), '1233');
    assert.equal(cluster.requests('GetRegion').length, 2);
  }
});

test('a leader that hangs is skipped while its followers still name it, and then gets a second attempt', async () => {
  for (const isReplaced of [true, false]) {
    const cluster = await knownCluster();
    const hang = (): Error => {
      cluster.time.advance(5000);
      return new Error('deadline exceeded');
    };
    const stale = { region_error: { not_leader: { leader: { store_id: 1 } } } };
    if (isReplaced) cluster.leaderStore = 2;
    cluster.reportedLeaderStore = 1;
    cluster.script('KvBatchGet', hang, ...Array(5).fill(stale));
    assert.equal(await get(cluster, 'a'), 'A');
    assert.match(storesOf(cluster), isReplaced ? /^1[23]+2$/ : /^1[23]+1$/);
  }
});

test('a cached region whose store has been removed is looked up again', async () => {
  const message = 'invalid store ID 1, not found';
  for (const refusal of [new Error(message), { header: { error: { type: 1, message } } }]) {
    const cluster = await knownCluster();
    cluster.down.add('store1');
    cluster.leaderStore = 2;
    await get(cluster, 'a');
    cluster.calls.length = 0;
    cluster.script('GetStore', refusal);
    assert.equal(await get(cluster, 'z'), 'Z');
    assert.equal(namesOf(cluster), 'Tso GetStore GetRegion KvBatchGet');
  }
});

test('a region error without a message is reported with its reason', async () => {
  for (const kind of ['server_is_busy', 'disk_full']) {
    const cluster = await knownCluster();
    cluster.script('KvBatchGet', ...Array(100).fill({ region_error: { [kind]: { reason: 'overload' } } }));
    await assert.rejects(get(cluster, 'a'), /region 0: overload$/);
  }
});

test('a request that is too large is not repeated', async () => {
  const cluster = await knownCluster();
  cluster.script('KvBatchGet', { region_error: { message: 'too large', raft_entry_too_large: {} } });
  await assert.rejects(get(cluster, 'a'), /raft-entry-max-size/);
});

test('at its deadline a read fails with the last cause', async () => {
  const cluster = await knownCluster();
  cluster.script('KvBatchGet', ...Array(100).fill(new Error('all are down')));
  await assert.rejects(get(cluster, 'a'), { message: 'TiKV: gave up after 10000 ms: region 0: all are down' });
  assert.ok(cluster.time.monotonicMs() <= 10_000 && cluster.requests('KvBatchGet').length < 40);
});

test('at its deadline a read also names a first failure that had another cause', async () => {
  const cluster = await knownCluster();
  cluster.script('KvBatchGet', { region_error: { message: 'busy' } }, ...Array(100).fill(new Error('all are down')));
  await assert.rejects(get(cluster, 'a'), /: all are down \(first failure: region 0: busy\)$/);
});

test('a response that arrives after the deadline is discarded', async () => {
  const cluster = await knownCluster();
  cluster.script('KvBatchGet', () => {
    cluster.time.advance(3_600_000);
    return {};
  });
  await assert.rejects(get(cluster, 'a'), /too late/);
});

test("PD's new leader is found through a member that the URL does not name", async () => {
  const cluster = await knownCluster();
  cluster.down.add('pd1');
  cluster.pdLeader = 'pd2';
  cluster.script('Tso', { header: { error: { type: 2, message: 'not bootstrapped' } } });
  assert.equal(await get(cluster, 'a'), 'A');
});

test('a PD of another cluster at the same address is refused', async () => {
  const cluster = await knownCluster();
  for (const name of ['Tso', 'GetMembers']) cluster.script(name, ...Array(100).fill({ header: { cluster_id: 5n } }));
  await assert.rejects(get(cluster, 'a'), /belongs to cluster 5, and not to 4611686018427387905/);
});

test('a closed client does not try again', async () => {
  const cluster = await knownCluster();
  const snapshot = await cluster.client.snapshot();
  cluster.client.close();
  await assert.rejects(snapshot.get([textToBytes('a')]), /closed/);
});

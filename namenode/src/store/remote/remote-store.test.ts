import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RowMiss } from '@rfs/base/store';
import { latin1ToBytes } from '../sorted-map.js';
import { createCheckpointHead, MIGRATING_HEAD_ROW_PREFIX } from './checkpoint-head.js';
import type { RemoteStoreQueryResult } from './connection.js';
import { startRemoteStoreHeartbeat } from './heartbeat.js';
import { readRowsAsLatin1 } from './latin1-engine.js';
import { MemoryStoreConnection } from './memory-connection.js';
import { InMemoryRemoteStoreEngine } from './memory-engine.js';
import { remoteStoreContractSuite } from './remote-store.suite.js';
import { applyTestRows, formatStoreRows, TestRemoteStoreReplicas } from './replicas.fixture.js';

remoteStoreContractSuite('remote, in memory', () => {
  const connection = new MemoryStoreConnection(setImmediate);
  return () => connection;
});

/** `count` rows with keys that begin with `prefix`. */
function many(prefix: string, count: number): Record<string, string> {
  return Object.fromEntries(Array.from({ length: count }, (_, at) => [prefix + String(at).padStart(6, '0'), 'v']));
}

test('the head row has a stable format, and a foreign, newer or unfinished head row is refused', () => {
  const replicas = new TestRemoteStoreReplicas();
  const { text } = createCheckpointHead({ clusterId: 'CID', index: 7, term: 2, checksum: 9, undoEnd: 3 });
  assert.equal(text, '{"version":1,"clusterId":"CID","index":7,"term":2,"checksum":9,"undoEnd":3}');
  for (const [head, reason] of [
    ['hello', /not written by rfs/],
    [text.replace('"index":7', '"index":-7'), /not written by rfs/],
    [text.replace('"version":1', '"version":2'), /has version 2/],
    [MIGRATING_HEAD_ROW_PREFIX, /migration .* has not finished/],
  ] as const) {
    replicas.connection.head = head;
    assert.throws(() => replicas.open(false), reason);
  }
});

test('an undo row has the values before its checkpoint, and only the newest ones are kept', () => {
  const replicas = new TestRemoteStoreReplicas();
  const leader = replicas.open(true);
  for (const rows of [{ a: '1' }, { a: '2' }, { a: '3' }, { a: null, b: '4' }]) {
    applyTestRows(leader, rows);
    replicas.run();
  }
  const range = { from: '\xff', to: '\xff\xff', reverse: false, maxRows: 10, maxBytes: 1000 };
  const { ranges } = replicas.connection.readSync({ keys: [], ranges: [range] }) as RemoteStoreQueryResult;
  const { keys, values } = ranges[0]!;
  assert.deepEqual(keys, ['\xff00000000000001', '\xff00000000000002', '\xff00000000000003']);
  assert.deepEqual(
    values.map((row) => row.slice(8)),
    ['\x01a\x021', '\x01a\x022', '\x01a\x023\x01b\x00'],
  );
  const last = Buffer.from(values[2]!, 'latin1');
  assert.equal(last.toString('latin1', 0, 4), values[1]!.slice(4, 8));
  assert.equal(last.readUInt32BE(4), leader.checkpoints.applied.checksum);
});

test('a namenode that lags behind the remote store reads its own older state, as long as the undo rows cover that state', () => {
  const replicas = new TestRemoteStoreReplicas();
  const leader = replicas.open(true);
  applyTestRows(leader, { a: '1', b: '1' });
  replicas.run();
  const stopHeartbeat = startRemoteStoreHeartbeat(
    replicas.connection,
    replicas.clock,
    () => leader.checkpoints.newest.text,
  );
  replicas.clock.advance(2000);
  stopHeartbeat();
  const [behind, late] = [replicas.open(false), replicas.open(false)];
  for (const rows of [{ a: '2', c: '2' }, { b: null }]) {
    applyTestRows(leader, rows);
    replicas.run();
  }
  applyTestRows(behind, { a: '2', c: '2' });
  assert.equal(formatStoreRows(behind), 'a=2 b=1 c=2');
  assert.equal(formatStoreRows(behind, true), 'c=2 b=1 a=2');
  for (const value of ['3', '4']) {
    applyTestRows(leader, { a: value });
    replicas.run();
  }
  assert.ok(late.misses.orMiss(() => formatStoreRows(late)) instanceof RowMiss);
  assert.ok(late.isOvertaken);
  late.exchange(late.reopen());
  assert.equal(formatStoreRows(late), 'a=4 c=2');
  assert.deepEqual(replicas.fatal, []);
});

test('a remote fetch is discarded if it is older than rows that have since been flushed from the write buffer', () => {
  const replicas = new TestRemoteStoreReplicas();
  const { connection } = replicas;
  const leader = replicas.open(true, { cacheBytes: 1 << 20 });
  const read = connection.read.bind(connection);
  connection.read = (query, done) =>
    read(query, (result) => replicas.clock.setTimer(query.ranges.length > 0 ? 400 : 0, () => done(result)));
  assert.ok(leader.misses.orMiss(() => leader.get(latin1ToBytes('a')), 'THROW') instanceof RowMiss);
  applyTestRows(leader, { a: '1' });
  replicas.run();
  assert.equal(leader.backlogBytes, 0);
  replicas.run();
  assert.equal(formatStoreRows(leader), 'a=1');
});

test('while the store is unavailable, cached and resident rows are read, and the buffer is written when it is back', () => {
  const replicas = new TestRemoteStoreReplicas();
  applyTestRows(replicas.open(true), { ...many('a', 100), ...many('m', 100), ...many('x', 100) });
  replicas.run();
  const store = replicas.open(true, { cacheBytes: 1 << 20, resident: [[latin1ToBytes('x'), latin1ToBytes('y')]] });
  store.get(latin1ToBytes('a000001'));
  replicas.connection.error = new Error('refused');
  applyTestRows(store, { b: '1' });
  replicas.run();
  const misses = ['a000002', 'a000002-none', 'b', 'm000050', 'x000099'].filter(
    (key) => store.misses.orMiss(() => store.get(latin1ToBytes(key))) instanceof RowMiss,
  );
  assert.deepEqual(misses, ['m000050']);
  assert.equal(store.status().error, 'refused');
  replicas.connection.error = undefined;
  replicas.run();
  const { error, bufferBytes, checkpointIndex } = store.status();
  assert.deepEqual([error, bufferBytes, checkpointIndex], [undefined, 0, 2]);
});

test('a scan reads ahead, and the cache keeps its limit', () => {
  const replicas = new TestRemoteStoreReplicas();
  applyTestRows(replicas.open(true), many('a', 8000));
  replicas.run();
  const store = replicas.open(false, { cacheBytes: 512 << 10 });
  assert.equal(formatStoreRows(store).split(' ').length, 8000);
  const { reads, cacheBytes } = store.status();
  assert.ok(reads < 15, `${reads} reads`);
  assert.ok(cacheBytes < 600 << 10, `${cacheBytes} bytes`);
});

test('the cache misses of many readers share one round trip', () => {
  const replicas = new TestRemoteStoreReplicas();
  applyTestRows(replicas.open(true), many('a', 2000));
  replicas.run();
  const store = replicas.open(false, { cacheBytes: 1 << 20 });
  const reads = ['a000100', 'a000900', 'a001700'].map((key) => () => void store.get(latin1ToBytes(key)));
  store.prefetch(reads, 4);
  assert.equal(store.status().reads, 1);
  for (const read of reads) assert.equal(store.misses.orMiss(read, 'THROW'), undefined);
});

test('a namenode stops if its remote store is rolled back', () => {
  const replicas = new TestRemoteStoreReplicas();
  const leader = replicas.open(true);
  applyTestRows(leader, { a: '1' });
  replicas.run();
  const { head } = replicas.connection;
  applyTestRows(leader, { a: '2' });
  replicas.run();
  replicas.connection.head = head;
  replicas.run();
  assert.match(replicas.fatal.join(), /^the remote store held log entry 2 and now holds 1[^,]*,[^,]*$/);
  assert.ok(leader.misses.orMiss(() => formatStoreRows(leader)) instanceof RowMiss);
});

test('if two Raft logs with equal indexes and terms share a remote store, the second writer stops and writes nothing', () => {
  const replicas = new TestRemoteStoreReplicas();
  const [first, second] = [replicas.open(true), replicas.open(true)];
  applyTestRows(first, { a: 'first' });
  applyTestRows(second, { a: 'second' });
  applyTestRows(second, { b: 'second' });
  replicas.run();
  assert.match(replicas.fatal.join(), /log entry 1 of another log/);
  assert.equal(formatStoreRows(replicas.open(false)), 'a=first');
});

test('a replica with a full buffer writes a checkpoint if no leader does', () => {
  const replicas = new TestRemoteStoreReplicas();
  const follower = replicas.open(false, { bufferBytes: 1000 });
  applyTestRows(follower, many('a', 20));
  replicas.run();
  assert.ok(follower.isFull);
  replicas.clock.advance(5000);
  assert.equal(follower.backlogBytes, 0);
});

test('rows of a store that was replaced by one with a longer log are never returned', () => {
  for (const checkpoints of [1, 3]) {
    const [ours, theirs] = [new TestRemoteStoreReplicas(), new TestRemoteStoreReplicas()];
    const [store, other] = [ours.open(true), theirs.open(true)];
    applyTestRows(store, { a: 'ours' });
    ours.run();
    for (let count = 0; count < checkpoints; count++) {
      applyTestRows(other, { a: 'theirs' });
      applyTestRows(other, { b: 'theirs' });
      theirs.run();
    }
    ours.connection.readSync = (query) => theirs.connection.readSync(query);
    assert.ok(store.misses.orMiss(() => formatStoreRows(store)) instanceof RowMiss, `after ${checkpoints} checkpoints`);
  }
});

test('a checkpoint that removes too many bytes has no undo rows, and a replica behind it is overtaken', async () => {
  const engine = new InMemoryRemoteStoreEngine();
  const value = new Uint8Array(64 << 10);
  const keys = Object.keys(many('a', 600));
  await engine.commit(
    undefined,
    latin1ToBytes('head'),
    keys.map((key) => ({ key: latin1ToBytes(key), value })),
  );
  assert.equal((await readRowsAsLatin1(engine, { keys, ranges: [] })).values.length, 256);
  const few = [...Object.keys(many('b', 600)), keys[0]!];
  assert.equal((await readRowsAsLatin1(engine, { keys: few, ranges: [] })).values[600]?.length, value.length);

  const replicas = new TestRemoteStoreReplicas();
  const leader = replicas.open(true);
  applyTestRows(leader, { a: '1', b: '1' });
  replicas.run();
  const behind = replicas.open(false);
  const read = replicas.connection.readSync.bind(replicas.connection);
  replicas.connection.readSync = (query) => read({ ...query, keys: query.keys.slice(0, 1) });
  applyTestRows(leader, { a: null, b: null });
  replicas.run();
  assert.equal(leader.backlogBytes, 0);
  assert.ok(behind.misses.orMiss(() => formatStoreRows(behind)) instanceof RowMiss);
  assert.ok(behind.isOvertaken);
});

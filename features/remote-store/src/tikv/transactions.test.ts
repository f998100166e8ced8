import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UpdateGCSafePointRequest } from '../generated/pd.js';
import {
  type BatchGetRequest,
  type CheckTxnStatusRequest,
  type CommitRequest,
  type PrewriteRequest,
  type ResolveLockRequest,
  TxnAction,
} from '../generated/tikv.js';
import { bytesToText, ScriptedTikvCluster, textToBytes } from './cluster.fixture.js';

/** Taken a second before the clock of the cluster starts. */
const LOCK_TS = 999_000n << 18n;
const LOCK = { key: textToBytes('a'), primary_lock: textToBytes('p'), lock_version: LOCK_TS, lock_ttl: 3000 };
const LOCKED = { pairs: [{ error: { locked: LOCK } }] };

const get = async ({ client }: ScriptedTikvCluster) =>
  bytesToText((await (await client.snapshot()).get([textToBytes('a')]))[0]);
const write = ({ client }: ScriptedTikvCluster, keys: string, value = 'v') =>
  client.transact(async () => [...keys].map((key) => ({ key: textToBytes(key), value: textToBytes(value) })));

/** The calls to stores, with the keys that they write. */
function stepsOf({ calls }: ScriptedTikvCluster): string {
  const steps = calls.filter(({ name }) => name.startsWith('Kv'));
  return steps
    .map(({ name, request }) => {
      const { mutations, keys = mutations?.map(({ key }) => key) } = request as Partial<
        PrewriteRequest & CommitRequest
      >;
      return `${name.slice(2)}${keys ? `(${keys.map(bytesToText).join('')})` : ''}`;
    })
    .join(' ');
}

test('a reader finishes the transaction of a dead writer as its primary key says', async () => {
  for (const commit_version of [LOCK_TS + 5n, undefined]) {
    const cluster = new ScriptedTikvCluster();
    cluster.script('KvBatchGet', LOCKED);
    cluster.script('KvCheckTxnStatus', { commit_version });
    assert.equal(await get(cluster), 'A');
    assert.equal(stepsOf(cluster), 'BatchGet(a) CheckTxnStatus ResolveLock BatchGet(a)');
    const [resolved] = cluster.requests<ResolveLockRequest>('KvResolveLock');
    assert.deepEqual([resolved?.start_version, resolved?.commit_version], [LOCK_TS, commit_version]);
  }
});

test('a reader passes the lock of a running writer only if that must commit later', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvBatchGet', LOCKED, { error: { locked: LOCK } });
  cluster.script('KvCheckTxnStatus', { lock_ttl: 3000 }, { lock_ttl: 3000, action: TxnAction.MinCommitTSPushed });
  assert.equal(await get(cluster), 'A');
  const reads = cluster.requests<BatchGetRequest>('KvBatchGet');
  assert.deepEqual(
    reads.map(({ context }) => context?.resolved_locks),
    [[], [], [LOCK_TS]],
  );
  assert.equal(cluster.requests<CheckTxnStatusRequest>('KvCheckTxnStatus')[1]?.caller_start_ts, reads[0]?.version);
  assert.doesNotMatch(stepsOf(cluster), /ResolveLock/);
});

test('concurrent readers share a check of a lock, but only one that covers their timestamps', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvBatchGet', ...Array(20).fill(LOCKED));
  cluster.script('KvCheckTxnStatus', ...Array(20).fill({ lock_ttl: 3000, action: TxnAction.MinCommitTSPushed }));
  await Promise.all(Array.from({ length: 20 }, () => get(cluster)));
  const reads = cluster.requests<BatchGetRequest>('KvBatchGet');
  const pushedTo = cluster.requests<CheckTxnStatusRequest>('KvCheckTxnStatus').map((each) => each.caller_start_ts);
  assert.deepEqual(pushedTo, [reads[0]?.version, reads[19]?.version]);
  assert.equal(reads.filter(({ context }) => context?.resolved_locks.includes(LOCK_TS)).length, 20);
});

test('a scan discards the whole response in which it encounters a lock', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvScan', { pairs: [...LOCKED.pairs, { key: textToBytes('b'), value: textToBytes('B') }] });
  const pairs = await (await cluster.client.snapshot()).scan({ start: textToBytes('a'), end: textToBytes('c') }, 10);
  assert.equal(pairs.map(({ value }) => bytesToText(value)).join(''), 'AB');
});

test('a transaction without a primary lock is rolled back only after its TTL', async () => {
  const cluster = new ScriptedTikvCluster();
  const rollsBack = () => cluster.requests<CheckTxnStatusRequest>('KvCheckTxnStatus').at(-1)?.rollback_if_not_exist;
  cluster.script('KvBatchGet', ...Array(50).fill(() => (rollsBack() ? {} : LOCKED)));
  cluster.script('KvCheckTxnStatus', ...Array(50).fill(() => (rollsBack() ? {} : { error: { txn_not_found: {} } })));
  await get(cluster);
  assert.ok(cluster.time.monotonicMs() > 2000);
  assert.equal(cluster.requests('KvResolveLock').length, 1);
});

test('an unknown key error is not treated as an absent key', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvBatchGet', { pairs: [{ error: {} }] });
  await assert.rejects(get(cluster), /unknown error/);
});

test('the primary key is locked first and committed first, and large transactions go in batches', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.starts = ['', 'm'];
  assert.equal(await write(cluster, 'pzcba', 'v'.repeat(40_000)), true);
  assert.equal(stepsOf(cluster), 'Prewrite(p) Prewrite(ab) Prewrite(c) Prewrite(z) Commit(p) Commit(abc) Commit(z)');
  const commits = cluster.requests<CommitRequest>('KvCommit');
  assert.equal(new Set(commits.map(({ commit_version }) => commit_version)).size, 1);
});

test('a split between the two phases divides the commit', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvCommit', () => {
    cluster.starts = ['', 'b'];
    return {};
  });
  await write(cluster, 'pab');
  assert.equal(stepsOf(cluster), 'Prewrite(p) Prewrite(ab) Commit(p) Commit(ab) Commit(a) Commit(b)');
});

test('after a conflict the locks are removed, and the transaction is decided again at a later timestamp', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvPrewrite', { errors: [{ conflict: {} }] }, {}, { errors: [{ conflict: {} }] });
  await write(cluster, 'pa');
  assert.equal(
    stepsOf(cluster),
    'Prewrite(p) Prewrite(p) Prewrite(a) BatchRollback(ap) Prewrite(p) Prewrite(a) Commit(p) Commit(a)',
  );
  assert.equal(new Set(cluster.requests<PrewriteRequest>('KvPrewrite').map((each) => each.start_version)).size, 3);
});

test("a writer waits for another's lock until that has expired", async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvPrewrite', { errors: [{ locked: LOCK }] }, { errors: [{ locked: LOCK }] });
  cluster.script('KvCheckTxnStatus', { lock_ttl: 3000, action: TxnAction.MinCommitTSPushed });
  await write(cluster, 'a');
  assert.equal(
    stepsOf(cluster),
    'Prewrite(a) CheckTxnStatus Prewrite(a) CheckTxnStatus ResolveLock Prewrite(a) Commit(a)',
  );
});

test('a commit whose answer is lost is repeated with its timestamp, and one that a reader has pushed with a new one', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvCommit', new Error('reset'), { error: { commit_ts_expired: {} } });
  await write(cluster, 'pa');
  const [lost, pushed, primary, secondary] = cluster
    .requests<CommitRequest>('KvCommit')
    .map((each) => each.commit_version!);
  assert.ok(lost === pushed && primary! > pushed! && secondary === primary);
});

test('only the primary key decides whether a commit has succeeded', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('KvCommit', { error: { retryable: 'lock not found' } });
  await assert.rejects(write(cluster, 'pa'), /lock not found/);
  assert.equal(stepsOf(cluster), 'Prewrite(p) Prewrite(a) Commit(p)');
  cluster.script('KvCommit', {}, ...Array(100).fill(new Error('reset')));
  assert.equal(await write(cluster, 'pa'), true);
});

test('the safe point is advanced after the locks of all regions, and only as far as other services allow', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.starts = ['', 'm'];
  cluster.script('UpdateServiceGCSafePoint', { min_safe_point: LOCK_TS + 1n });
  cluster.script('KvScanLock', { locks: [LOCK] });
  await cluster.client.advanceSafePoint(0);
  assert.equal(stepsOf(cluster), 'ScanLock CheckTxnStatus ResolveLock ScanLock ScanLock');
  assert.equal(cluster.calls.at(-1)?.name, 'UpdateGCSafePoint');
  assert.equal(cluster.requests<UpdateGCSafePointRequest>('UpdateGCSafePoint')[0]?.safe_point, LOCK_TS + 1n);
});

test('a safe point that another client has advanced further is left alone', async () => {
  const cluster = new ScriptedTikvCluster();
  cluster.script('UpdateServiceGCSafePoint', new Error('2 UNKNOWN: [PD:gc:ErrDecreasingTxnSafePoint]'));
  await cluster.client.advanceSafePoint(0);
  assert.equal(cluster.calls.map(({ name }) => name).join(' '), 'GetMembers Tso UpdateServiceGCSafePoint');
});

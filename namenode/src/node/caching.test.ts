import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CacheDirectiveInfoProto, CachePoolInfoProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { setRangerPoliciesCommand } from '../namespace/access-policies/policies.fixture.js';
import { CommandKind } from '../namespace/index.js';
import { FederatedTestCluster, TEST_DATANODE_CACHE_BYTES } from './federation/datanodes.fixture.js';
import { TEST_SERVICE_CONFIG } from './group.fixture.js';

const NEVER = 2n ** 61n - 1n;
/** Long enough for a rescan, the orders, the cache reports and the rescan after them. */
const SETTLE_MS = 12_000;

/** Two nameservices and a datanode with a cache. Each file has 10 bytes. Alice may use the pool "p". */
class Caching extends FederatedTestCluster {
  constructor(pool: CachePoolInfoProto = {}, config = TEST_SERVICE_CONFIG) {
    super(true, config);
    this.must('addCachePool', { info: { poolName: 'p', ownerName: 'alice', mode: 0o750, ...pool } });
  }

  addDirective(path: string, info: CacheDirectiveInfoProto = {}, cacheFlags = 0): number {
    return this.must('addCacheDirective', { info: { path, pool: 'p', ...info }, cacheFlags }).id;
  }

  refusal<M extends ClientMethod>(user: string, method: M, request: RequestOf<M>): string {
    return this.call(method, request, { user }).refusal?.message ?? '';
  }

  /** The blocks that the datanode has cached after a while. */
  settled(): number[] {
    this.clock.advance(SETTLE_MS);
    return [...this.datanode.cached].sort();
  }

  stats(id: number) {
    return this.must('listCacheDirectives', { prevId: 0, filter: { id } }).elements[0]?.stats;
  }

  isCached(src: string): boolean | undefined {
    return this.must('getBlockLocations', { src, offset: 0, length: 10 }).locations?.blocks[0]?.isCached[0];
  }
}

test('the complete files directly in a directory are cached and shown so, until the directive is removed', () => {
  const cluster = new Caching();
  const first = cluster.write('/d/first');
  cluster.write('/d/below/file');
  const [second, close] = cluster.open('/d/second');
  const id = cluster.addDirective('/d');
  assert.deepEqual(cluster.settled(), [first.id]);
  assert.deepEqual([cluster.isCached('/d/first'), cluster.isCached('/d/below/file')], [true, false]);
  close();
  assert.deepEqual(cluster.settled(), [first.id, second.id]);
  const stats = { bytesNeeded: 20, bytesCached: 20, filesNeeded: 2, filesCached: 2, hasExpired: false };
  assert.deepEqual(cluster.stats(id), stats);
  cluster.must('removeCacheDirective', { id });
  assert.deepEqual([cluster.settled(), cluster.isCached('/d/first')], [[], false]);
});

test('a cache directive ends when it expires or its pool is removed, without affecting other directives', () => {
  const cluster = new Caching();
  const [, kept] = ['/d/a', '/d/b'].map((path) => cluster.write(path).id);
  const id = cluster.addDirective('/d/a', { expiration: { millis: BigInt(SETTLE_MS + 1000), isRelative: true } });
  cluster.addDirective('/d/b');
  cluster.must('addCachePool', { info: { poolName: 'q' } });
  cluster.addDirective('/d/b', { pool: 'q' });
  assert.equal(cluster.settled().length, 2);
  assert.deepEqual([cluster.settled(), cluster.stats(id)?.hasExpired], [[kept], true]);
  cluster.must('removeCachePool', { poolName: 'p' });
  assert.deepEqual(cluster.settled(), [kept]);
  assert.equal(cluster.addDirective('/d/a', { pool: 'q' }), 4);
});

test('the limit of a pool holds, also for a directive that was forced into it', () => {
  const cluster = new Caching({ limit: 15 });
  const [first] = ['/d/a', '/d/b'].map((path) => cluster.write(path).id);
  cluster.addDirective('/d/a');
  assert.equal(
    cluster.refusal('alice', 'addCacheDirective', { info: { path: '/d/b', pool: 'p' } }),
    "Caching path /d/b of size 10 bytes at replication 1 would exceed pool p's remaining capacity of 5 bytes.",
  );
  cluster.addDirective('/d/b', {}, 1);
  assert.deepEqual(cluster.settled(), [first]);
  assert.equal(cluster.must('listCachePools', { prevPoolName: '' }).entries[0]?.stats.bytesOverlimit, 5);
});

test('tiny files do not lock much more than the limit of their pool', () => {
  const cluster = new Caching({ limit: 100_000 });
  cluster.write('/d/tiny');
  // 300 pages for 3,000 bytes.
  cluster.addDirective('/d/tiny', { replication: 300 });
  assert.deepEqual(cluster.settled(), []);
});

test('a rescan lists a limited number of entries for each pool', () => {
  const cluster = new Caching(
    {},
    { ...TEST_SERVICE_CONFIG, caching: { ...TEST_SERVICE_CONFIG.caching, entriesPerPool: 100 } },
  );
  for (let at = 0; at < 10; at++) cluster.write(`/d/${at}`);
  const ids = Array.from({ length: 11 }, () => cluster.addDirective('/d'));
  cluster.must('addCachePool', { info: { poolName: 'q' } });
  ids.push(cluster.addDirective('/d', { pool: 'q' }));
  assert.deepEqual(
    ids.slice(-3).map((id) => cluster.stats(id)?.filesNeeded),
    [10, 0, 10],
  );
});

test('a directive does not show the size of what a policy denies, also in another nameservice', () => {
  const cluster = new Caching();
  cluster.write('/d/secret/file');
  cluster.move('/d', 'ns2');
  const policies = setRangerPoliciesCommand([{ path: '/d/secret', deny: { users: ['alice'], access: 4 } }]);
  for (const { leader } of cluster.groups) {
    const outcome = { applied: () => undefined, refused: assert.ifError };
    leader?.services.runtime.proposer.proposeInternal(CommandKind.SET_POLICIES, policies, outcome);
  }
  cluster.settled();
  const add = (path: string) => cluster.refusal('alice', 'addCacheDirective', { info: { path, pool: 'p' } });
  assert.deepEqual([add('/d'), add('/d/missing')], ['', '']);
  assert.match(add('/d/secret'), /Permission denied/);
  assert.match(
    cluster.refusal('alice', 'modifyCacheDirective', { info: { id: 1, path: '/d/secret' } }),
    /Permission denied/,
  );
});

test('a datanode with a full cache keeps its cached blocks, and caches the next block when there is room', () => {
  const cluster = new Caching();
  const ids = Array.from({ length: TEST_DATANODE_CACHE_BYTES / 4096 + 1 }, (_, at) => cluster.write(`/d/${at}`).id);
  cluster.addDirective('/d');
  assert.deepEqual(cluster.settled(), ids.slice(0, -1));
  cluster.must('delete', { src: '/d/0', recursive: false });
  assert.deepEqual(cluster.settled(), ids.slice(1));
});

test('a new leader, and a move to another nameservice, uncache nothing', () => {
  const cluster = new Caching();
  const { id } = cluster.write('/d/file');
  const directive = cluster.addDirective('/d');
  assert.deepEqual(cluster.settled(), [id]);
  cluster.root.elect(cluster.root.node(2));
  cluster.settled();
  cluster.move('/d', 'ns2');
  const later = cluster.write('/d/later');
  assert.deepEqual([cluster.settled(), cluster.datanode.uncachedCount], [[id, later.id], 0]);
  assert.deepEqual([cluster.isCached('/d/later'), cluster.stats(directive)?.filesCached], [true, 2]);
});

test('a file that only a snapshot has can be cached', () => {
  const cluster = new Caching();
  const { id } = cluster.write('/d/file');
  cluster.must('allowSnapshot', { snapshotRoot: '/d' });
  cluster.must('createSnapshot', { snapshotRoot: '/d', snapshotName: 's' });
  cluster.must('delete', { src: '/d/file', recursive: false });
  cluster.addDirective('/d/.snapshot/s');
  assert.deepEqual(cluster.settled(), [id]);
});

test('the mode of a pool says who may change and see its directives', () => {
  const cluster = new Caching();
  const info = { path: '/d', pool: 'p' };
  const denied = 'Permission denied while accessing pool p: user bob does not have WRITE permissions.';
  assert.equal(cluster.refusal('bob', 'addCacheDirective', { info }), denied);
  assert.equal(cluster.refusal('alice', 'addCacheDirective', { info }), '');
  assert.equal(cluster.refusal('bob', 'removeCacheDirective', { id: 1 }), denied);
  const bob = { user: 'bob' };
  assert.deepEqual(cluster.call('listCacheDirectives', { prevId: 0, filter: {} }, bob).response?.elements, []);
  const [pool] = cluster.call('listCachePools', { prevPoolName: '' }, bob).response?.entries ?? [];
  assert.deepEqual([pool?.info.poolName, pool?.info.ownerName], ['p', undefined]);
});

test('the TTL of a cache directive is exact, and limited by the maximum TTL of its pool', () => {
  const cluster = new Caching();
  assert.equal(cluster.must('listCachePools', { prevPoolName: '' }).entries[0]?.info.maxRelativeExpiry, NEVER);
  const lasting = (millis: bigint) => ({ info: { path: '/d', pool: 'p', expiration: { millis, isRelative: true } } });
  assert.equal(cluster.refusal('alice', 'addCacheDirective', lasting(NEVER)), '');
  assert.match(cluster.refusal('alice', 'addCacheDirective', lasting(NEVER + 1n)), /too far in the future/);
  assert.match(cluster.refusal('alice', 'addCacheDirective', lasting(-1n)), /negative expiration: -1/);
  cluster.must('modifyCachePool', { info: { poolName: 'p', maxRelativeExpiry: 1000n } });
  assert.match(cluster.refusal('alice', 'addCacheDirective', lasting(1001n)), /exceeds the max relative expiration/);
});

test('a filtered listing of directives comes in pages, none of which is empty', () => {
  const cluster = new Caching();
  const ids = Array.from({ length: 500 }, (_, at) => cluster.addDirective(at % 240 === 0 ? '/d' : '/other'));
  const page = (prevId: number) => {
    const { elements, hasMore } = cluster.must('listCacheDirectives', { prevId, filter: { path: '/d' } });
    return [elements.map(({ info }) => info.id), hasMore];
  };
  assert.deepEqual(
    [page(0), page(241)],
    [
      [[ids[0], ids[240]], true],
      [[ids[480]], false],
    ],
  );
});

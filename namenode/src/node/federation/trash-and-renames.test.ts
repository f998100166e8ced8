import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { TEST_SERVICE_CONFIG, type TestCallResponse, type TestGroupNamenode } from '../group.fixture.js';
import { FederatedTestCluster } from './datanodes.fixture.js';

const TRASH = '/user/alice/.Trash';

/** ns2 owns /d. The homes are in the root group. */
class TrashTestCluster extends FederatedTestCluster {
  constructor() {
    super(true, { ...TEST_SERVICE_CONFIG, maxXAttrBytes: 16_384 });
    for (const username of ['alice', 'bob']) {
      this.mkdirs(`/user/${username}`);
      this.must('setOwner', { src: `/user/${username}`, username });
    }
    this.must('setPermission', { src: '/d', permission: { perm: 0o777 } });
    this.move('/d', 'ns2');
    this.settle();
  }

  /** The message of the refusal, if there is one. */
  as<M extends ClientMethod>(user: string, method: M, request: RequestOf<M>): string | undefined {
    return this.call(method, request, { user }).refusal?.message;
  }

  mkdirs(src: string, user = 'root'): void {
    assert.equal(this.as(user, 'mkdirs', { src, masked: { perm: 0o777 }, createParent: true }), undefined);
  }

  snapshot(snapshotRoot: string, snapshotName = 's'): void {
    this.must('allowSnapshot', { snapshotRoot });
    this.must('createSnapshot', { snapshotRoot, snapshotName });
  }

  /** What `hdfs dfs -rm` does for alice. */
  trash(src: string): string | undefined {
    const dst = `${TRASH}/Current${src}`;
    this.mkdirs(dst.slice(0, dst.lastIndexOf('/')), 'alice');
    return this.as('alice', 'rename2', { src, dst, overwriteDest: false, moveToTrash: true });
  }

  names(src: string): string[] | undefined {
    const { dirList } = this.must('getListing', { src, startAfter: new Uint8Array(0), needLocation: false });
    return dirList?.partialListing.map(({ path }) => Buffer.from(path).toString());
  }
}

test('an entry that is in no snapshot moves to a trash in another nameservice without a new mount point', () => {
  const cluster = new TrashTestCluster();
  cluster.snapshot('/d');
  cluster.write('/d/new');
  cluster.mkdirs('/d/dir/below');
  for (const path of ['/d/new', '/d/dir']) assert.equal(cluster.trash(path), undefined);
  assert.deepEqual(cluster.names(`${TRASH}/Current/d`), ['dir', 'new']);
  assert.deepEqual([cluster.names('/d'), cluster.names('/d/.snapshot/s'), cluster.table.shared.size], [[], [], 2]);
});

test('a snapshot of the trash does not show what arrives later, and keeps what it has seen', () => {
  const cluster = new TrashTestCluster();
  const block = cluster.write('/d/old');
  cluster.mkdirs('/d/dir/below');
  cluster.mkdirs(`${TRASH}/Current/d`, 'alice');
  // This raises the counter of the root group, so that the ids of the others look older than the snapshot.
  cluster.mkdirs('/d/first');
  assert.equal(cluster.trash('/d/first'), undefined);
  cluster.snapshot('/user/alice');
  for (const path of ['/d/old', '/d/dir']) assert.equal(cluster.trash(path), undefined);
  const seen = (snapshot: string) => cluster.names(`/user/alice/.snapshot/${snapshot}/.Trash/Current/d`);
  assert.deepEqual(seen('s'), ['first']);
  const diff = { snapshotRoot: '/user/alice', fromSnapshot: 's', toSnapshot: '' };
  const changes = cluster.must('getSnapshotDiffReport', diff).diffReport.diffReportEntries;
  assert.deepEqual(
    changes.map(({ modificationLabel, fullpath }) => `${modificationLabel} ${Buffer.from(fullpath)}`),
    ['M .Trash/Current/d', '+ .Trash/Current/d/dir', '+ .Trash/Current/d/old'],
  );
  assert.ok(cluster.must('rename', { src: `${TRASH}/Current/d/dir`, dst: '/d/dir' }).result);
  cluster.snapshot('/user/alice', 't');
  cluster.must('delete', { src: TRASH, recursive: true });
  cluster.report();
  assert.deepEqual(
    [seen('s'), seen('t'), cluster.datanode.replicas.has(block.id)],
    [['first'], ['first', 'old'], true],
  );
  cluster.must('deleteSnapshot', { snapshotRoot: '/user/alice', snapshotName: 't' });
  cluster.until(() => cluster.datanode.replicas.size === 0);
});

test("trashing a snapshotted entry moves the trash to the entry's nameservice until the trash is emptied", () => {
  const cluster = new TrashTestCluster();
  const block = cluster.write('/d/file');
  cluster.mkdirs('/d/a/b');
  cluster.snapshot('/d');
  for (const path of ['/d/a/b', '/d/file']) assert.equal(cluster.trash(path), undefined);
  assert.deepEqual(cluster.names(`${TRASH}/Current/d`), ['a', 'file']);
  assert.equal(cluster.table.table.moves.filter(({ user }) => user === 'alice').length, 1);
  cluster.must('rename2', { src: `${TRASH}/Current`, dst: `${TRASH}/checkpoint`, overwriteDest: false });
  assert.ok(cluster.must('rename', { src: `${TRASH}/checkpoint/d/a/b`, dst: '/d/a/b' }).result);
  cluster.must('delete', { src: `${TRASH}/checkpoint`, recursive: true });
  cluster.until(() => cluster.table.shared.size === 2);
  cluster.report();
  assert.deepEqual([cluster.names('/d/.snapshot/s'), cluster.datanode.replicas.has(block.id)], [['a', 'file'], true]);
});

test('a home directory with a quota moves between nameservices together with its trash, which counts against the quota', () => {
  const cluster = new TrashTestCluster();
  cluster.write('/d/file');
  cluster.snapshot('/d');
  cluster.must('setQuota', { path: '/user/alice', namespaceQuota: 100, storagespaceQuota: -1 });
  assert.equal(cluster.trash('/d/file'), undefined);
  const { usage } = cluster.must('getQuotaUsage', { path: '/user/alice' });
  assert.deepEqual([usage.quota, usage.fileAndDirectoryCount, usage.spaceConsumed], [100, 5, 10]);
});

test('a directory that is too large for a rename between nameservices goes to the trash too', () => {
  const cluster = new TrashTestCluster();
  for (let i = 0; i < 11; i++) cluster.mkdirs(`/d/big/${i}${'/x'.repeat(100)}`);
  assert.equal(cluster.trash('/d/big'), undefined);
});

test('the trash does not move to another nameservice if it has snapshots of its own, or belongs to another user', () => {
  const cluster = new TrashTestCluster();
  cluster.write('/d/file');
  cluster.snapshot('/d');
  cluster.mkdirs('/user/bob/.Trash/Current/d', 'bob');
  const request = { src: '/d/file', dst: '/user/bob/.Trash/Current/d/file', overwriteDest: false, moveToTrash: true };
  assert.match(cluster.as('alice', 'rename2', request) ?? '', /not owned by alice. Use -skipTrash/);
  cluster.snapshot('/user/alice');
  assert.match(cluster.trash('/d/file') ?? '', /is snapshotted. Use -skipTrash/);
  assert.equal(cluster.table.shared.size, 2);
});

test('a long-running content summary is exact, and is not restarted by renames between nameservices', (context) => {
  const cluster = new TrashTestCluster();
  for (const path of ['/d/x', '/e']) cluster.mkdirs(path);
  const count = (): TestCallResponse<{ summary: { directoryCount: number } }> =>
    (cluster.root.leader as TestGroupNamenode).call('getContentSummary', { path: '/' }, { user: 'bob' });
  const held: (() => void)[] = [];
  for (const { services } of cluster.groups.flatMap(({ nodes }) => nodes)) {
    const add = services.runtime.scans.addForClient.bind(services.runtime.scans);
    context.mock.method(services.runtime.scans, 'addForClient', (...all: Parameters<typeof add>) =>
      held.push(() => add(...all)),
    );
  }
  const response = count();
  cluster.until(() => held.length === 2);
  held[0]?.();
  assert.ok(cluster.must('rename', { src: '/d/x', dst: '/e/x' }).result);
  held[1]?.();
  cluster.until(() => response.response !== undefined || held.length > 2);
  assert.equal(response.response?.summary.directoryCount, 7);
});

test('a rename changes the epoch only of the ancestors of its source and destination', () => {
  const cluster = new TrashTestCluster();
  for (const path of ['/d/x', '/e/far']) cluster.mkdirs(path);
  cluster.move('/e/far', 'ns2');
  const epochs = (): number[] => [[], ['d'], ['e']].map((path) => cluster.table.changedEpochOf(path));
  const [, , before] = epochs();
  assert.ok(cluster.must('rename', { src: '/d/x', dst: '/user/x' }).result);
  assert.deepEqual(epochs(), [cluster.table.epoch, cluster.table.epoch, before]);
});

test('a corrupt replica stays corrupt through a rename and a move, and their rounds of reports', () => {
  const cluster = new TrashTestCluster();
  const block = cluster.write('/d/file');
  const { uuid } = cluster.datanode;
  (cluster.second.leader as TestGroupNamenode).blocks.reportBadBlock(block, uuid, `DS-${uuid}`);
  const corrupt = (): string[] => {
    cluster.clock.advance(20_000);
    cluster.report();
    return cluster.must('listCorruptFileBlocks', { path: '/' }).corrupt.files;
  };
  assert.ok(cluster.must('rename', { src: '/d/file', dst: '/user/bob/file' }).result);
  assert.deepEqual(corrupt(), ['/user/bob/file']);
  cluster.move('/user/bob', 'ns2');
  assert.deepEqual(corrupt(), ['/user/bob/file']);
});

test('the attributes of one mount point take no room from another', () => {
  const cluster = new TrashTestCluster();
  for (const user of ['alice', 'bob']) cluster.move(`/user/${user}`, 'ns2');
  const set = (user: string, home: string, name: string, bytes: number) =>
    cluster.as(user, 'setXAttr', {
      src: `/user/${home}`,
      xAttr: { namespace: 0, name, value: Buffer.alloc(bytes) },
      flag: 3,
    });
  assert.equal(set('alice', 'alice', 'a', 4000), undefined);
  assert.match(set('alice', 'alice', 'b', 100) ?? '', /at most 4096 bytes/);
  assert.equal(set('root', 'alice', 'b', 16_000), undefined);
  assert.equal(set('bob', 'bob', 'a', 4000), undefined);
});

test('an emptied trash moves again to the nameservice of a snapshotted entry that is deleted', () => {
  const cluster = new TrashTestCluster();
  for (const path of ['/d/a', '/d/b']) cluster.mkdirs(path);
  cluster.snapshot('/d');
  assert.equal(cluster.trash('/d/a'), undefined);
  cluster.must('delete', { src: `${TRASH}/Current`, recursive: true });
  cluster.until(() => cluster.table.shared.size === 2);
  assert.equal(cluster.trash('/d/b'), undefined);
});

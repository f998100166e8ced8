import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { TEST_SERVICE_CONFIG, type TestCallResponse, type TestGroupNamenode } from '../group.fixture.js';
import { FederatedTestCluster } from './datanodes.fixture.js';

const TRASH = '/user/alice/.Trash';

/** ns2 owns /d. The homes are in the root group. */
class Office extends FederatedTestCluster {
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
  const office = new Office();
  office.snapshot('/d');
  office.write('/d/new');
  office.mkdirs('/d/dir/below');
  for (const path of ['/d/new', '/d/dir']) assert.equal(office.trash(path), undefined);
  assert.deepEqual(office.names(`${TRASH}/Current/d`), ['dir', 'new']);
  assert.deepEqual([office.names('/d'), office.names('/d/.snapshot/s'), office.table.shared.size], [[], [], 2]);
});

test('a snapshot of the trash does not show what arrives later, and keeps what it has seen', () => {
  const office = new Office();
  const block = office.write('/d/old');
  office.mkdirs('/d/dir/below');
  office.mkdirs(`${TRASH}/Current/d`, 'alice');
  // This raises the counter of the root group, so that the ids of the others look older than the snapshot.
  office.mkdirs('/d/first');
  assert.equal(office.trash('/d/first'), undefined);
  office.snapshot('/user/alice');
  for (const path of ['/d/old', '/d/dir']) assert.equal(office.trash(path), undefined);
  const seen = (snapshot: string) => office.names(`/user/alice/.snapshot/${snapshot}/.Trash/Current/d`);
  assert.deepEqual(seen('s'), ['first']);
  const diff = { snapshotRoot: '/user/alice', fromSnapshot: 's', toSnapshot: '' };
  const changes = office.must('getSnapshotDiffReport', diff).diffReport.diffReportEntries;
  assert.deepEqual(
    changes.map(({ modificationLabel, fullpath }) => `${modificationLabel} ${Buffer.from(fullpath)}`),
    ['M .Trash/Current/d', '+ .Trash/Current/d/dir', '+ .Trash/Current/d/old'],
  );
  assert.ok(office.must('rename', { src: `${TRASH}/Current/d/dir`, dst: '/d/dir' }).result);
  office.snapshot('/user/alice', 't');
  office.must('delete', { src: TRASH, recursive: true });
  office.report();
  assert.deepEqual([seen('s'), seen('t'), office.datanode.replicas.has(block.id)], [['first'], ['first', 'old'], true]);
  office.must('deleteSnapshot', { snapshotRoot: '/user/alice', snapshotName: 't' });
  office.until(() => office.datanode.replicas.size === 0);
});

test("trashing a snapshotted entry moves the trash to the entry's nameservice until the trash is emptied", () => {
  const office = new Office();
  const block = office.write('/d/file');
  office.mkdirs('/d/a/b');
  office.snapshot('/d');
  for (const path of ['/d/a/b', '/d/file']) assert.equal(office.trash(path), undefined);
  assert.deepEqual(office.names(`${TRASH}/Current/d`), ['a', 'file']);
  assert.equal(office.table.table.moves.filter(({ user }) => user === 'alice').length, 1);
  office.must('rename2', { src: `${TRASH}/Current`, dst: `${TRASH}/checkpoint`, overwriteDest: false });
  assert.ok(office.must('rename', { src: `${TRASH}/checkpoint/d/a/b`, dst: '/d/a/b' }).result);
  office.must('delete', { src: `${TRASH}/checkpoint`, recursive: true });
  office.until(() => office.table.shared.size === 2);
  office.report();
  assert.deepEqual([office.names('/d/.snapshot/s'), office.datanode.replicas.has(block.id)], [['a', 'file'], true]);
});

test('a home directory with a quota moves between nameservices together with its trash, which counts against the quota', () => {
  const office = new Office();
  office.write('/d/file');
  office.snapshot('/d');
  office.must('setQuota', { path: '/user/alice', namespaceQuota: 100, storagespaceQuota: -1 });
  assert.equal(office.trash('/d/file'), undefined);
  const { usage } = office.must('getQuotaUsage', { path: '/user/alice' });
  assert.deepEqual([usage.quota, usage.fileAndDirectoryCount, usage.spaceConsumed], [100, 5, 10]);
});

test('a directory that is too large for a rename between nameservices goes to the trash too', () => {
  const office = new Office();
  for (let i = 0; i < 11; i++) office.mkdirs(`/d/big/${i}${'/x'.repeat(100)}`);
  assert.equal(office.trash('/d/big'), undefined);
});

test('the trash does not move to another nameservice if it has snapshots of its own, or belongs to another user', () => {
  const office = new Office();
  office.write('/d/file');
  office.snapshot('/d');
  office.mkdirs('/user/bob/.Trash/Current/d', 'bob');
  const request = { src: '/d/file', dst: '/user/bob/.Trash/Current/d/file', overwriteDest: false, moveToTrash: true };
  assert.match(office.as('alice', 'rename2', request) ?? '', /not owned by alice. Use -skipTrash/);
  office.snapshot('/user/alice');
  assert.match(office.trash('/d/file') ?? '', /is snapshotted. Use -skipTrash/);
  assert.equal(office.table.shared.size, 2);
});

test('a long-running content summary is exact, and is not restarted by renames between nameservices', (context) => {
  const office = new Office();
  for (const path of ['/d/x', '/e']) office.mkdirs(path);
  const count = (): TestCallResponse<{ summary: { directoryCount: number } }> =>
    (office.root.leader as TestGroupNamenode).call('getContentSummary', { path: '/' }, { user: 'bob' });
  const held: (() => void)[] = [];
  for (const { services } of office.groups.flatMap(({ nodes }) => nodes)) {
    const add = services.runtime.scans.addForClient.bind(services.runtime.scans);
    context.mock.method(services.runtime.scans, 'addForClient', (...all: Parameters<typeof add>) =>
      held.push(() => add(...all)),
    );
  }
  const response = count();
  office.until(() => held.length === 2);
  held[0]?.();
  assert.ok(office.must('rename', { src: '/d/x', dst: '/e/x' }).result);
  held[1]?.();
  office.until(() => response.response !== undefined || held.length > 2);
  assert.equal(response.response?.summary.directoryCount, 7);
});

test('a rename changes the epoch only of the ancestors of its source and destination', () => {
  const office = new Office();
  for (const path of ['/d/x', '/e/far']) office.mkdirs(path);
  office.move('/e/far', 'ns2');
  const epochs = (): number[] => [[], ['d'], ['e']].map((path) => office.table.changedEpochOf(path));
  const [, , before] = epochs();
  assert.ok(office.must('rename', { src: '/d/x', dst: '/user/x' }).result);
  assert.deepEqual(epochs(), [office.table.epoch, office.table.epoch, before]);
});

test('a corrupt replica stays corrupt through a rename and a move, and their rounds of reports', () => {
  const office = new Office();
  const block = office.write('/d/file');
  const { uuid } = office.datanode;
  (office.second.leader as TestGroupNamenode).blocks.reportBadBlock(block, uuid, `DS-${uuid}`);
  const corrupt = (): string[] => {
    office.clock.advance(20_000);
    office.report();
    return office.must('listCorruptFileBlocks', { path: '/' }).corrupt.files;
  };
  assert.ok(office.must('rename', { src: '/d/file', dst: '/user/bob/file' }).result);
  assert.deepEqual(corrupt(), ['/user/bob/file']);
  office.move('/user/bob', 'ns2');
  assert.deepEqual(corrupt(), ['/user/bob/file']);
});

test('the attributes of one mount point take no room from another', () => {
  const office = new Office();
  for (const user of ['alice', 'bob']) office.move(`/user/${user}`, 'ns2');
  const set = (user: string, home: string, name: string, bytes: number) =>
    office.as(user, 'setXAttr', {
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
  const office = new Office();
  for (const path of ['/d/a', '/d/b']) office.mkdirs(path);
  office.snapshot('/d');
  assert.equal(office.trash('/d/a'), undefined);
  office.must('delete', { src: `${TRASH}/Current`, recursive: true });
  office.until(() => office.table.shared.size === 2);
  assert.equal(office.trash('/d/b'), undefined);
});

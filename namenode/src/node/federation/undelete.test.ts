import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import type { TestGroupNamenode } from '../group.fixture.js';
import { TestFederation } from './federation.fixture.js';

function setUp() {
  const federation = new TestFederation(2);
  for (const { leader } of federation.groups) {
    const { services, machine } = leader as TestGroupNamenode;
    services.active.services.setLimits({ ...machine.limits, deleteRetentionMs: 3_600_000 }, () => undefined);
  }
  const call = <M extends ClientMethod>(method: M, request: RequestOf<M>, user = 'alice') => {
    const response = federation.root.node(1).call(method, request, { user });
    federation.until(() => response.response !== undefined || response.refusal !== undefined);
    return response;
  };
  const mkdirs = (src: string) => call('mkdirs', { src, masked: { perm: 0o755 }, createParent: true });
  const listed = (src: string) =>
    call('rfsListDeleted', { src }).response?.entries.map(
      ({ path, user, nameservice }) => `${path} ${user} ${nameservice}`,
    );
  return { federation, call, mkdirs, listed };
}

test('a directory spread over nameservices is merged for its deletion, and is undeleted completely', () => {
  const { federation, call, mkdirs } = setUp();
  for (let number = 0; number < 8; number++) mkdirs(`/table/${number}`);
  federation.move('/table', 'spread');
  const moves = federation.table.table.moves.length;
  assert.equal(call('delete', { src: '/table', recursive: true }, 'bob').refusal?.code, 'AccessControlException');
  assert.equal(federation.table.table.moves.length, moves);
  assert.deepEqual(call('delete', { src: '/table', recursive: true }).response, { result: true });
  assert.equal(call('rfsUndelete', { src: '/table' }).refusal, undefined);
  assert.equal(call('getContentSummary', { path: '/table' }).response?.summary.directoryCount, 9);
});

test('a deleted entry stays in its nameservice when its directory moves, and is listed, undeleted and purged there', () => {
  const { federation, call, mkdirs, listed } = setUp();
  for (const path of ['/d/a', '/d/b', '/other']) mkdirs(path);
  call('delete', { src: '/d/a', recursive: true });
  federation.move('/d', 'ns2');
  call('rename2', { src: '/other', dst: '/d/b', overwriteDest: true });
  assert.deepEqual(listed('/d'), ['/d/a alice ns1', '/d/b alice ns2']);
  assert.match(call('rfsUndelete', { src: '/d/a' }).refusal?.message ?? '', /Its nameservice must be/);
  const found = call('rfsFindDeleted', { src: '/d' }, 'root').response?.entries ?? [];
  const fileId = found.find(({ path }) => path === '/d/a')?.fileId;
  assert.equal(call('rfsUndelete', { src: '/rescued', fileId }).refusal, undefined);
  assert.deepEqual(call('rfsPurgeDeleted', { src: '/d' }, 'root').response, { count: 1, hasMore: false });
  assert.deepEqual(listed('/d'), []);
});

test('a large tree is checked before another user undeletes it', () => {
  const { call, mkdirs } = setUp();
  for (let number = 0; number < 6; number++) mkdirs(`/big/${number}${'/d'.repeat(700)}`);
  call('delete', { src: '/big', recursive: true }, 'root');
  assert.equal(call('rfsUndelete', { src: '/big' }, 'bob').refusal?.code, 'AccessControlException');
  assert.equal(call('rfsUndelete', { src: '/big' }).refusal, undefined);
});

test('for the diffs of snapshots, a retained entry is deleted, and an undeleted one has not changed', () => {
  const { call, mkdirs } = setUp();
  for (const path of ['/s/gone/below', '/s/back/below']) mkdirs(path);
  call('allowSnapshot', { snapshotRoot: '/s' }, 'root');
  call('createSnapshot', { snapshotRoot: '/s', snapshotName: 'one' });
  for (const src of ['/s/gone', '/s/back']) call('delete', { src, recursive: true });
  const diff = (fromSnapshot: string, toSnapshot: string) =>
    call('getSnapshotDiffReport', {
      snapshotRoot: '/s',
      fromSnapshot,
      toSnapshot,
    }).response?.diffReport.diffReportEntries.map(
      ({ modificationLabel, fullpath }) => `${modificationLabel} ${Buffer.from(fullpath)}`,
    );
  call('createSnapshot', { snapshotRoot: '/s', snapshotName: 'two' });
  assert.deepEqual(diff('one', ''), ['M ', '- back', '- gone']);
  call('rfsUndelete', { src: '/s/back' });
  assert.deepEqual(diff('two', ''), ['M ', '+ back']);
  assert.deepEqual(diff('one', ''), ['M ', '- gone']);
});

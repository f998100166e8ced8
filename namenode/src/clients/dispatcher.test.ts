import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure } from '@rfs/protocol/exceptions';
import { CURRENT_RELEASE_LOG_VERSIONS } from '../namespace/index.js';
import { TestGroupNamenode, TestNamenodeGroup } from '../node/group.fixture.js';

test('in startup safe mode, a retry gets its cached response, and no other change passes under its id', () => {
  const group = new TestNamenodeGroup();
  const as = (callId: number) => ({ user: 'root', callId });
  const changes = () => [
    group.node(1).call('mkdirs', { src: '/a/b', masked: { perm: 0o755 }, createParent: true }, as(1)),
    group.node(1).call('rename', { src: '/a', dst: '/b' }, as(2)),
    group.node(1).call('rename2', { src: '/b', dst: '/c', overwriteDest: false }, as(3)),
    group.node(1).call('delete', { src: '/c/b', recursive: true }, as(4)),
  ];
  changes();
  group.nodes[0] = new TestGroupNamenode(group, 1, true, CURRENT_RELEASE_LOG_VERSIONS);
  group.elect(group.node(1));
  group.commit();
  const retries = changes();
  const others = [2, 5].map((callId) => group.node(1).call('delete', { src: '/c', recursive: true }, as(callId)));
  group.clock.advance(10_000);
  assert.deepEqual(
    retries.map(({ response }) => response),
    [{ result: true }, { result: true }, {}, { result: true }],
  );
  for (const { refusal } of others) assert.match(refusal?.message ?? '', /safe mode/);
});

test('a leader that accepts no changes still responds to the retry of an applied one', () => {
  const leader = new TestNamenodeGroup().node(1);
  const remove = (callId: number, retryCount: number) =>
    leader.call('delete', { src: '/a', recursive: true }, { callId, retryCount });
  leader.call('mkdirs', { src: '/a', masked: { perm: 0o755 }, createParent: true });
  remove(2000, 0);
  leader.propose = (_data, sink) => sink.refused(failure('IOException', 'the disk is full'));
  assert.deepEqual(remove(2000, 1).response, { result: true });
  assert.equal(remove(2001, 1).refusal?.message, 'the disk is full');
});

test('the denial of a call by inode id names no real path', () => {
  const leader = new TestNamenodeGroup().node(1);
  const root = { user: 'root' };
  leader.call('mkdirs', { src: '/hidden/secret', masked: { perm: 0o700 }, createParent: true }, root);
  const src = `/.reserved/.inodes/${leader.call('getFileInfo', { src: '/hidden/secret' }, root).response?.fs?.fileId}`;
  const bob = { user: 'bob' };
  for (const perm of [0o711, 0o700]) {
    leader.call('setPermission', { src: '/hidden', permission: { perm } }, root);
    const calls = [
      leader.call('getListing', { src, startAfter: new Uint8Array(0), needLocation: false }, bob),
      leader.call('getContentSummary', { path: src }, bob),
      leader.call('setPermission', { src, permission: { perm: 0o777 } }, bob),
      leader.call('delete', { src, recursive: true }, bob),
    ];
    for (const { refusal } of calls) assert.equal(refusal?.message, `Permission denied: user=bob, inode="${src}"`);
  }
});

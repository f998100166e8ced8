import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DatanodeReportTypeProto, SafeModeActionProto, XAttrProto_XAttrNamespaceProto } from '@rfs/protocol/messages';
import { CURRENT_RELEASE_LOG_VERSIONS } from '../namespace/index.js';
import { TestNamenodeGroup } from '../node/group.fixture.js';

test('without permission checks, still only owners and superusers change modes, owners and ACLs', () => {
  const leader = new TestNamenodeGroup(0, CURRENT_RELEASE_LOG_VERSIONS, false).node(1);
  leader.services.active.services.setLimits({ ...leader.machine.limits, permissionsEnabled: false }, () => undefined);
  const src = '/a/of-bob';
  const [alice, bob, root] = [{ user: 'alice' }, { user: 'bob' }, { user: 'root' }];
  const mode = (perm: number) => ({ src, permission: { perm } });
  leader.call('mkdirs', { src: '/a', masked: { perm: 0o755 }, createParent: true }, root);
  leader.call('mkdirs', { src, masked: { perm: 0o700 }, createParent: true }, bob);
  const notOwner = `Permission denied. user=alice is not the owner of inode=${src}`;
  assert.equal(leader.call('setPermission', mode(0o777), alice).refusal?.message, notOwner);
  assert.equal(leader.call('setOwner', { src, username: 'alice' }, alice).refusal?.message, notOwner);
  assert.equal(leader.call('removeAcl', { src }, alice).refusal?.message, notOwner);
  assert.equal(leader.call('setPermission', mode(0o750), bob).refusal, undefined);
  assert.match(
    leader.call('setOwner', { src, username: 'alice' }, bob).refusal?.message ?? '',
    /bob is not a super user/,
  );
  assert.equal(leader.call('setOwner', { src, username: 'alice' }, root).refusal, undefined);
  assert.equal(leader.call('delete', { src, recursive: true }, bob).refusal, undefined, 'nothing else is checked');
});

test("a user cannot change the mode of another user's file by swapping it with their own during the call", () => {
  const group = new TestNamenodeGroup(0, CURRENT_RELEASE_LOG_VERSIONS, false);
  const leader = group.node(1);
  leader.services.active.services.setLimits({ ...leader.machine.limits, permissionsEnabled: false }, () => undefined);
  const [alice, bob] = [{ user: 'alice' }, { user: 'bob' }];
  leader.call('mkdirs', { src: '/of-bob', masked: { perm: 0o700 }, createParent: true }, bob);
  leader.call('mkdirs', { src: '/own', masked: { perm: 0o700 }, createParent: true }, alice);
  group.flows = false;
  leader.call('rename', { src: '/own', dst: '/away' }, alice);
  leader.call('rename', { src: '/of-bob', dst: '/own' }, alice);
  const responses = [
    leader.call('setPermission', { src: '/own', permission: { perm: 0o777 } }, alice),
    leader.call('setOwner', { src: '/own', username: 'alice' }, alice),
    leader.call('removeAcl', { src: '/own' }, alice),
  ];
  group.commit();
  for (const { refusal } of responses) assert.match(refusal?.message ?? '', /user=alice is not the owner/);
});

test('without permission checks, the calls for administrators still need a superuser', () => {
  const leader = new TestNamenodeGroup(0, CURRENT_RELEASE_LOG_VERSIONS, false).node(1);
  const activeServices = leader.services.active.services;
  activeServices.setLimits({ ...leader.machine.limits, permissionsEnabled: false }, () => undefined);
  const xAttr = { namespace: XAttrProto_XAttrNamespaceProto.TRUSTED, name: 'order' };
  const refusalsOf = (user: string) =>
    [
      leader.call('getDatanodeReport', { type: DatanodeReportTypeProto.ALL }, { user }),
      leader.call('allowSnapshot', { snapshotRoot: '/' }, { user }),
      leader.call('setQuota', { path: '/', namespaceQuota: 100, storagespaceQuota: 100 }, { user }),
      leader.call('setXAttr', { src: '/', xAttr, flag: 3 }, { user }),
      leader.call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_ENTER }, { user }),
    ].map(({ refusal }) => refusal?.code);
  assert.deepEqual(refusalsOf('alice'), Array(5).fill('AccessControlException'));
  assert.deepEqual(refusalsOf('root'), Array(5).fill(undefined));
});

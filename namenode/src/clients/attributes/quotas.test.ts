import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_LONG } from '@rfs/base/bytes';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { TestNamenodeGroup } from '../../node/group.fixture.js';

test('a repeated setQuota call gets its first response after owners have lost the right to set quotas', () => {
  const leader = new TestNamenodeGroup().node(1);
  const allow = (ownersSetQuota: boolean): void =>
    leader.services.active.services.setLimits({ ...leader.machine.limits, ownersSetQuota }, () => undefined);
  const setQuota = (callId: number, namespaceQuota: number) =>
    leader.call('setQuota', { path: '/a/b', namespaceQuota, storagespaceQuota: -1 }, { callId });
  allow(true);
  leader.call('mkdirs', { src: '/a/b', masked: { perm: 0o755 }, createParent: true });
  assert.equal(setQuota(5, 3).refusal, undefined);
  allow(false);
  assert.equal(setQuota(5, 3).refusal, undefined);
  assert.equal(setQuota(6, 3).refusal?.code, 'AccessControlException');
  assert.equal(setQuota(7, -2).refusal?.code, 'AccessControlException', 'the caller is checked before the numbers');
});

test('a summary names a storage type that old clients lack only where it is in use', () => {
  const { SSD, DISK, ARCHIVE, NVDIMM } = StorageTypeProto;
  const leader = new TestNamenodeGroup().node(1);
  leader.services.active.services.setLimits({ ...leader.machine.limits, ownersSetQuota: true }, () => undefined);
  leader.call('mkdirs', { src: '/a/b', masked: { perm: 0o755 }, createParent: true });
  const typesWithQuotaOn = (storageType: StorageTypeProto) => {
    leader.call('setQuota', { path: '/a/b', namespaceQuota: MAX_LONG, storagespaceQuota: 1, storageType });
    const infos = leader.call('getQuotaUsage', { path: '/a/b' }).response?.usage.typeQuotaInfos;
    return infos?.typeQuotaInfo.map(({ type }) => type);
  };
  assert.deepEqual(typesWithQuotaOn(DISK), [SSD, DISK, ARCHIVE]);
  assert.deepEqual(typesWithQuotaOn(NVDIMM), [SSD, DISK, ARCHIVE, NVDIMM]);
});

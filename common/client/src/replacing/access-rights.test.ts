import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AccessRightsApi, copyAccessRights } from './access-rights.js';

test('the sticky bit is copied together with an ACL', async () => {
  const calls: string[] = [];
  const files: AccessRightsApi = {
    setOwner: () => assert.fail('the owner and the group are the same'),
    setPermission: async (_path, mode) => void calls.push(mode.toString(8)),
    attributes: { aclEntries: async () => [], setAcl: async () => void calls.push('ACL') },
  };
  const to = { path: '/to', mode: 0o700, owner: 'ann', group: 'staff', hasAcl: true };
  await copyAccessRights(files, { ...to, path: '/from', mode: 0o1770 }, to);
  assert.deepEqual(calls, ['ACL', '1770']);
});

import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { test } from 'node:test';
import { openTestApiServer } from '@rfs/namenode/endpoints/api/api.fixture';
import { refusalError } from '@rfs/protocol/exceptions';
import { addBackupRoute } from './endpoint.js';
import { backupNamenodeFeature } from './namenode.js';

const backupFor = async (user: string) => Readable.from([`backup for ${user}`], { objectMode: false });
const open = (t: TestContext, openBackup = backupFor) =>
  openTestApiServer(t, {
    routeAccess: backupNamenodeFeature.routeAccess,
    extend: ({ callers }) => ({
      plugin: (scope) =>
        addBackupRoute(scope, {
          callers,
          openBackup,
        }),
    }),
  });

test('only a superuser gets a backup', async (t) => {
  const { request } = await open(t);
  assert.match((await request('/api/v1/backup?user.name=root')).text, /^backup for root/);
  assert.match((await request('/api/v1/backup?user.name=ann')).text, /AccessControlException/);
});

test('a backup that is refused answers with the reason', async (t) => {
  const { request } = await open(t, () => Promise.reject(refusalError('RetriableException', 'too many backups')));
  const { status, text } = await request('/api/v1/backup?user.name=root');
  assert.deepEqual([status, JSON.parse(text).RemoteException.message], [503, 'too many backups']);
});

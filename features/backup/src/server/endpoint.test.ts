import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { test } from 'node:test';
import { openApiPort } from '@rfs/namenode/endpoints/api/api.fixture';
import { addBackup } from './endpoint.js';
import { namenode } from './namenode.js';

const open = (t: TestContext) =>
  openApiPort(t, {
    routeAccess: namenode.routeAccess,
    extend: ({ callers }) => ({
      plugin: (scope) =>
        addBackup(scope, {
          callers,
          openBackup: async (user) => Readable.from([`backup for ${user}`], { objectMode: false }),
        }),
    }),
  });

test('only a superuser gets a backup', async (t) => {
  const { ask } = await open(t);
  assert.match((await ask('/api/v1/backup?user.name=root')).text, /^backup for root/);
  assert.match((await ask('/api/v1/backup?user.name=ann')).text, /AccessControlException/);
});

import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { test } from 'node:test';
import { openTestApiServer } from '@rfs/namenode/endpoints/api/api.fixture';
import { addImageTransferRoute } from './image-endpoint.js';
import { migrationNamenodeFeature } from './namenode.js';

const open = (t: TestContext) =>
  openTestApiServer(t, {
    routeAccess: migrationNamenodeFeature.routeAccess,
    extend: ({ callers }) => ({
      plugin: (scope) =>
        addImageTransferRoute(scope, {
          callers,
          isSecure: true,
          openImage: async () => ({
            name: 'fsimage_1',
            sizeBytes: 5,
            md5: '',
            bytes: Readable.from([Buffer.from('image')]),
          }),
        }),
    }),
  });

test('in a secure cluster only a superuser gets an image, and only the latest', async (t) => {
  const { request } = await open(t);
  const latest = '/imagetransfer?getimage=1&txid=latest';
  assert.match((await request(`${latest}&user.name=ann`)).text, /AccessControlException/);
  assert.match((await request('/imagetransfer?getimage=1&txid=7&user.name=root')).text, /no earlier images/);
  assert.equal((await request(`${latest}&user.name=root`)).text, 'image');
});

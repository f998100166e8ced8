import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { invalidateKernelCache } from './index.js';
import { assertFailsWithErrno, O_RDONLY, startMountTestCluster, TEST_ROOT_REQUEST_HEADER } from './mount.fixture.js';

const { client, mount, put, stop } = await startMountTestCluster();
after(stop);

const LISTER = { ...TEST_ROOT_REQUEST_HEADER, threadId: 7 };

/** A mount whose root `LISTER` has listed. Another client has then replaced the file `f`, of 3 bytes, by one of 5. */
async function listedAndReplaced(path: string, isInspecting = async (): Promise<boolean> => true) {
  const mounted = await mount(path, { isInspecting });
  const { files } = mounted;
  await put(`${path}/f`, 'old');
  const { handle } = await files.opendir(LISTER);
  await files.readdirplus({ ...LISTER, handle, offset: 0, sizeBytes: 4096 });
  await client.delete(`${path}/f`, false);
  await put(`${path}/f`, 'newer');
  const length = async (caller = LISTER): Promise<number> => (await mounted.lookup('f', caller)).attributes.lengthBytes;
  return { ...mounted, length };
}

test('a listed name and its attributes are used until the cache time has passed since the listing', async () => {
  const { lookup, length, clock } = await listedAndReplaced('/expires');
  await clock.advance(600);
  const { validMs, attributes } = await lookup('f', LISTER);
  assert.deepEqual([validMs, attributes.validMs, attributes.lengthBytes], [0, 400, 3]);
  await clock.advance(400);
  assert.equal(await length(), 5);
});

test('a call that does more than inspect, another thread and another user ask the namenode', async () => {
  assert.equal(await (await listedAndReplaced('/call', async () => false)).length(), 5);
  assert.equal(await (await listedAndReplaced('/thread')).length({ ...LISTER, threadId: 8 }), 5);
  assert.equal(await (await listedAndReplaced('/user')).length({ ...LISTER, uid: 1 }), 5);
});

test('only a thread that lists reuses the names that it looks up', async (t) => {
  const { lookup, clock } = await listedAndReplaced('/ancestors');
  await client.mkdirs('/ancestors/d');
  const calls = t.mock.method(client, 'getFileLinkInfo').mock;
  const callsOfTwoLookups = async (caller: typeof LISTER): Promise<number> => {
    calls.resetCalls();
    await lookup('d', caller);
    await lookup('d', caller);
    return calls.callCount();
  };
  assert.equal(await callsOfTwoLookups(LISTER), 1);
  assert.equal(await callsOfTwoLookups({ ...LISTER, threadId: 8 }), 2);
  await clock.advance(1000);
  assert.equal(await callsOfTwoLookups(LISTER), 2);
});

test('an event about a file or its directory ends the use of the name', async () => {
  for (const [root, path] of [
    ['/file-event', '/file-event/f'],
    ['/directory-event', '/directory-event'],
  ] as const) {
    const { context, length } = await listedAndReplaced(root);
    await invalidateKernelCache(context, root, { type: 'attributes', path });
    assert.equal(await length(), 5);
  }
});

test('a listed name never contradicts what the mount has learned or done since', async () => {
  const opened = await listedAndReplaced('/opened');
  await (await opened.open('f', O_RDONLY)).close();
  assert.equal(await opened.length(), 5);

  const removed = await listedAndReplaced('/removed');
  await removed.files.unlink({ ...TEST_ROOT_REQUEST_HEADER, name: 'f' });
  await assertFailsWithErrno('ENOENT', removed.length());

  const { files, lookup, length } = await listedAndReplaced('/stale');
  await assertFailsWithErrno('ESTALE', files.getattr({ ...LISTER, nodeId: (await lookup('f', LISTER)).nodeId }));
  assert.equal(await length(), 5);
});

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { invalidateKernelCache } from './index.js';
import {
  assertFailsWithErrno,
  O_APPEND,
  O_DSYNC,
  O_RDONLY,
  O_TRUNC,
  O_WRONLY,
  startMountTestCluster,
  TEST_ROOT_REQUEST_HEADER,
} from './mount.fixture.js';

const { client, mount, stop } = await startMountTestCluster();
after(stop);

test('appends are streamed to the cluster, even after a duplicate of the file descriptor was closed', async () => {
  const { files, create } = await mount('/writes', { capacityBytes: 0 });
  const writer = await create('f');
  await writer.write(0, 'one');
  await files.flush(writer.file);
  assert.equal(await client.isFileClosed('/writes/f'), true);

  await writer.write(3, 'two');
  assert.equal(String(await writer.read()), 'onetwo');
  await assertFailsWithErrno('EFBIG', writer.write(2 ** 31, 'x'));
  await assertFailsWithErrno('EFBIG', writer.close());
  assert.equal((await client.getFileInfo('/writes/f'))?.lengthBytes, 6);
});

test('a write with O_DSYNC is synced when it returns', async () => {
  const writer = await (await mount('/dsync')).create('f', O_WRONLY | O_DSYNC);
  await writer.write(0, 'commit');
  assert.equal((await client.getFileInfo('/dsync/f'))?.lengthBytes, 6);
  await writer.close();
});

test('the first append already fails if the cluster cannot store data, because shells ignore errors of close', async (t) => {
  const { create, open } = await mount('/echo');
  await (await create('f')).close();
  const append = client.append.bind(client);
  t.mock.method(client, 'append', async (...args: Parameters<typeof append>) => {
    const stream = await append(...args);
    t.mock.method(stream, 'hflush', () => Promise.reject(new Error('all datanodes are bad')));
    return stream;
  });
  const writer = await open('f', O_WRONLY | O_APPEND);
  await assert.rejects(writer.write(0, 'x'), /all datanodes/);
  await assert.rejects(writer.close(), /all datanodes/);
});

test('the length of a growing file never falls', async (t) => {
  const { open, lookup } = await mount('/grows');
  const out = await client.create('/grows/f');
  for (const piece of ['a', 'b']) await out.write(Buffer.from(piece)).then(() => out.hflush());
  await (await open('f', O_RDONLY)).close();
  assert.equal((await lookup('f')).attributes.lengthBytes, 2);
  const reader = await open('f', O_RDONLY);
  await out.write(Buffer.from('c'));
  // The file is closed between the call for the status and that for the blocks.
  const locate = client.open.bind(client);
  t.mock.method(client, 'open', (path: string) => out.close().then(() => locate(path)));
  assert.equal(await reader.length(), 3);
  await reader.close();
});

test('the kernel may cache names only if the mount was told so', async () => {
  await client.mkdirs('/names/d');
  assert.equal((await (await mount('/names')).lookup('d')).validMs, 0);
  assert.equal((await (await mount('/names', { cachesNames: true })).lookup('d')).validMs, 1000);
});

test('two mounts write alternately to one file, and a reader sees the new data', async () => {
  const [a, b] = [await mount('/turns'), await mount('/turns')];
  const first = await a.create('f');
  await first.write(0, '1');
  const reader = await b.open('f', O_RDONLY);
  const second = await b.open('f', O_WRONLY | O_APPEND);
  const refused = await b.open('f', O_WRONLY | O_APPEND);
  await assertFailsWithErrno('EBUSY', refused.write(0, 'x'));
  await assertFailsWithErrno('EBUSY', refused.close());
  await first.read();
  assert.deepEqual([await reader.length(), String(await reader.read())], [1, '1']);
  await a.files.flush(first.file);
  await second.write(0, '2');
  await second.close();
  await first.close();
  assert.equal(String(await reader.read()), '12');
  await reader.close();
});

test('after a lost write, every call of the handle fails', async () => {
  const { files, create } = await mount('/lost');
  const writer = await create('f');
  await client.delete('/lost/f', false);
  await writer.write(0, 'data');
  await assert.rejects(files.fsync(writer.file));
  await assert.rejects(writer.write(4, 'more'));
  await assert.rejects(writer.close());
});

test('fsync of a completed file keeps its time, and leaves no lease', async () => {
  const { files, create, open } = await mount('/synced');
  const writer = await create('f');
  const reader = await open('f', O_RDONLY);
  await writer.write(0, 'data');
  await writer.close();
  await client.setTimes('/synced/f', 1000, -1);
  await files.fsync(reader.file);
  await reader.close();
  assert.equal(await client.isFileClosed('/synced/f'), true);
  assert.equal((await client.getFileInfo('/synced/f'))?.modifiedMs, 1000);
});

test('a file that others have renamed loses nothing by calls with its old name', async () => {
  const { files, create, open } = await mount('/rotated');
  const [removed, emptied, gone] = [await create('removed'), await create('emptied'), await create('gone')];
  for (const writer of [removed, emptied, gone]) await writer.write(0, 'data');
  for (const path of ['/rotated/removed', '/rotated/emptied']) {
    await client.rename2(path, `${path}.1`);
    await (await client.create(path)).close();
  }
  for (const name of ['removed', 'gone']) await files.unlink({ ...TEST_ROOT_REQUEST_HEADER, name });
  await assertFailsWithErrno('ESTALE', files.open({ ...emptied.file, flags: O_WRONLY | O_TRUNC }));
  for (const writer of [removed, emptied, gone]) await writer.close();
  for (const name of ['removed.1', 'emptied.1'])
    assert.equal(String(await (await open(name, O_RDONLY)).read()), 'data');
});

test('sequential and random reads that overlap in time get the right bytes', async () => {
  const { create, open } = await mount('/reads');
  const random = seededRandom(1);
  const data = Buffer.from(random.bytes(2_500_000));
  const writer = await create('f');
  await writer.write(0, data);
  await writer.close();
  const reader = await open('f', O_RDONLY);
  const reads: Promise<void>[] = [];
  for (let end = 0; reads.length < 60;) {
    const offset = random.below(8) === 0 ? random.below(data.length) : end;
    const size = random.below(200_000);
    end = offset + size;
    reads.push(reader.read(offset, size).then((got) => assert.ok(got.equals(data.subarray(offset, offset + size)))));
  }
  await Promise.all(reads);
  await reader.close();
});

test('a listing can be read from any position, and gives no attributes of a directory that has changed', async () => {
  const { files } = await mount('/list');
  const names = ['.', '..', ...Array.from({ length: 20 }, (_, at) => `d${10 + at}`), '\ufeffbom'];
  await Promise.all(names.slice(2).map((name) => client.mkdirs(`/list/${name}`)));
  const { handle } = await files.opendir(TEST_ROOT_REQUEST_HEADER);
  const threeAt = (offset: number) =>
    files.readdirplus({ ...TEST_ROOT_REQUEST_HEADER, handle, offset, sizeBytes: 500 });
  for (const offset of [0, 3, 4, 4, 15, 2, 21, 23, 40, 0]) {
    const got = (await threeAt(offset)).map(({ name }) => name);
    assert.deepEqual(got, names.slice(offset, offset + 3));
  }
  assert.ok((await threeAt(3)).every(({ entry }) => entry !== undefined));
  await files.rmdir({ ...TEST_ROOT_REQUEST_HEADER, name: 'd14' });
  assert.ok((await threeAt(6)).every(({ entry }) => entry === undefined));
});

test('an inode follows a rename by others, whose event invalidates its name', async () => {
  const { context, files, lookup, invalidated } = await mount('/moves');
  await client.mkdirs('/moves/old/inner');
  const old = { ...TEST_ROOT_REQUEST_HEADER, nodeId: (await lookup('old')).nodeId };
  await client.rename2('/moves/old', '/moves/new');
  await lookup('inner', old);
  await invalidateKernelCache(context, '/moves', { type: 'delete', path: '/moves-too/old' });
  await invalidateKernelCache(context, '/moves', { type: 'rename', path: '/moves/old', destination: '/elsewhere' });
  assert.deepEqual(invalidated, [`attributes of ${old.nodeId}`, 'attributes of 1', 'name old']);
  assert.equal((await lookup('new')).nodeId, old.nodeId);
  await client.delete('/moves/new', true);
  await assertFailsWithErrno('ESTALE', files.getattr(old));
  await assertFailsWithErrno('ESTALE', lookup('inner', old));
});

test('errors that HDFS distinguishes only by their messages map to distinct errno values', async () => {
  const { files } = await mount('/errors');
  await Promise.all([client.mkdirs('/errors/a'), client.mkdirs('/errors/b/full')]);
  await assertFailsWithErrno(
    'ENOTEMPTY',
    files.rename({ ...TEST_ROOT_REQUEST_HEADER, name: 'a', newParentId: 1, newName: 'b', flags: 0 }),
  );
  const xattr = { ...TEST_ROOT_REQUEST_HEADER, name: 'user.x', value: Buffer.from('1') };
  const [create, replace] = [1, 2];
  await assertFailsWithErrno('ENODATA', files.removexattr(xattr));
  await assertFailsWithErrno('ENODATA', files.setxattr({ ...xattr, flags: replace }));
  await files.setxattr({ ...xattr, flags: 0 });
  await assertFailsWithErrno('EEXIST', files.setxattr({ ...xattr, flags: create }));
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { copyToLostFound, type LossyFile } from './lost-found.js';

const BYTES = Uint8Array.from({ length: 50 }, (_, i) => i);
const block = (at: number, known: boolean) => ({ offsetBytes: at * 10, lengthBytes: 10, known });

/** A filesystem with a file of five blocks. The block at offset 20 cannot be read. */
function setUp(existing: Readonly<Record<string, string>> = {}) {
  const made: string[] = [];
  const files = new Map<string, number[]>();
  const clientOf = (user: string): Parameters<typeof copyToLostFound>[1]['caller'] => ({
    getFileInfo: async (path) => (existing[path] === undefined ? undefined : { kind: existing[path] }),
    mkdirs: async (path, mode) => {
      made.push(`${user} ${path} ${mode?.toString(8)}`);
      return true;
    },
    open: async () => ({
      async *stream(position, lengthBytes) {
        assert.equal(user, 'alice', 'the namenode must not read for a user');
        yield BYTES.subarray(position, position + lengthBytes / 2);
        if (position === 20) throw new Error('all replicas are bad');
        yield BYTES.subarray(position + lengthBytes / 2, position + lengthBytes);
      },
    }),
    create: async (path) => {
      const bytes: number[] = [];
      files.set(path, bytes);
      return { write: async (piece: Uint8Array) => bytes.push(...piece), close: async () => undefined };
    },
    rename2: async (from, to) => {
      for (const [path, bytes] of [...files]) if (files.delete(path)) files.set(path.replace(from, to), bytes);
    },
    delete: async (directory) => {
      for (const path of files.keys()) if (path.startsWith(`${directory}/`)) files.delete(path);
      return true;
    },
  });
  const rescuers = { superuser: clientOf('namenode'), caller: clientOf('alice'), log: silentLogger };
  return { rescue: (file: LossyFile) => copyToLostFound(file, rescuers), made, files };
}

test('each run of remaining blocks becomes a separate file', async () => {
  const { rescue, made, files } = setUp();
  const blocks = [block(0, true), block(1, true), block(2, false), block(3, true), block(4, true)];
  assert.equal(await rescue({ path: '/d/a', mode: 0o640, blocks }), true);
  assert.deepEqual(made, ['namenode /lost+found undefined', 'alice /lost+found/d/a._COPYING_ 740']);
  assert.deepEqual([...files.keys()], ['/lost+found/d/a/0', '/lost+found/d/a/1']);
  assert.deepEqual(files.get('/lost+found/d/a/0'), [...BYTES.subarray(0, 20)]);
  assert.deepEqual(files.get('/lost+found/d/a/1'), [...BYTES.subarray(30, 50)]);
});

test('an unreadable block ends its run, and the caller is notified', async () => {
  const { rescue, files } = setUp({ '/lost+found': 'directory' });
  const blocks = [block(0, true), block(2, true), block(3, true)];
  assert.equal(await rescue({ path: '/a', mode: 0o644, blocks }), false);
  assert.deepEqual(files.get('/lost+found/a/0'), [...BYTES.subarray(0, 10), ...BYTES.subarray(20, 25)]);
  assert.deepEqual(files.get('/lost+found/a/1'), [...BYTES.subarray(30, 40)]);
});

test('a copy that was interrupted is made again', async () => {
  const { rescue, files } = setUp({ '/lost+found': 'directory', '/lost+found/a._COPYING_': 'directory' });
  files.set('/lost+found/a._COPYING_/7', [1]);
  assert.equal(await rescue({ path: '/a', mode: 0o644, blocks: [block(0, true)] }), true);
  assert.deepEqual([...files], [['/lost+found/a/0', [...BYTES.subarray(0, 10)]]]);
});

test('existing remains are not changed; a file with the name of the directory is an error', async () => {
  const there = setUp({ '/lost+found': 'directory', '/lost+found/a': 'directory' });
  assert.equal(await there.rescue({ path: '/a', mode: 0o644, blocks: [block(0, true)] }), true);
  const blocked = setUp({ '/lost+found': 'file' });
  await assert.rejects(blocked.rescue({ path: '/a', mode: 0o644, blocks: [block(0, true)] }), /not a directory/);
  for (const { made, files } of [there, blocked]) assert.deepEqual([made.length, files.size], [0, 0]);
});

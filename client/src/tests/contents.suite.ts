import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { finished, pipeline } from 'node:stream/promises';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { seededRandom } from '@rfs/base/system';
import { tableFromArrays, tableFromIPC, tableToIPC } from 'apache-arrow';
import { connect, HdfsError } from 'rfs-hdfs-client';
import type { ClusterUnderTest } from './target.fixture.js';

const MIB = 1024 * 1024;

/** Files of several blocks, refusals, signals and paths. */
export function contentTests({ fs, env, bob }: ClusterUnderTest): void {
  test('a file of several blocks is the same through streams and parallel positioned reads', async () => {
    const bytes = Buffer.from(seededRandom('blocks').bytes(3 * MIB + 17));
    const pieces = [bytes.subarray(0, 5), bytes.subarray(5, 2 * MIB), bytes.subarray(2 * MIB)];
    await pipeline(pieces, fs.createWriteStream('/contents/blocks', { blockSize: MIB }));
    assert.ok(bytes.equals(await buffer(fs.createReadStream('/contents/blocks'))));
    assert.ok(bytes.equals(await fs.readFile('/contents/blocks')));
    await using handle = await fs.open('/contents/blocks');
    const reads = [0, MIB - 3, 2 * MIB, 3 * MIB - 50].map(async (position) => {
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(100), { position });
      assert.deepEqual(buffer.subarray(0, bytesRead), bytes.subarray(position, position + 100));
    });
    await Promise.all(reads);

    const blocks = await fs.blockLocations('/contents/blocks');
    assert.deepEqual(
      blocks.map(({ offset, length, datanodes }) => [offset, length, datanodes[0]?.address]),
      [MIB, MIB, MIB, 17].map((length, at) => [at * MIB, length, '127.0.0.1']),
    );
    assert.deepEqual(await fs.blockLocations('/contents/blocks', { start: MIB, end: 2 * MIB - 1 }), [blocks[1]]);
  });

  test('Apache Arrow reads a table from a handle', async () => {
    for (const format of ['file', 'stream'] as const) {
      await fs.writeFile('/contents/table', tableToIPC(tableFromArrays({ id: Int32Array.of(1, 2, 3) }), format));
      const table = await tableFromIPC((await fs.open('/contents/table')) as never);
      assert.equal(table.numRows, 3);
    }
  });

  test('methods take a callback, and a synchronous one is refused', async () => {
    const calling = (name: string) => promisify(Reflect.get(fs, name)) as (...args: unknown[]) => Promise<unknown>;
    await calling('writeFile')('/contents/called/a', 'text');
    assert.deepEqual(await calling('readdir')('/contents/called'), ['a']);
    await assert.rejects(calling('lstat')('/contents/called/b'), { code: 'ENOENT' });
    assert.throws(() => Reflect.get(fs, 'readdirSync')('/'), { code: 'ENOTSUP' });
  });

  test('an overwritten file keeps its ACL, owner and group, also below a default ACL', async () => {
    const [plain, shared] = ['/contents/rights/plain', '/contents/rights/shared'];
    for (const path of [plain, shared]) await fs.writeFile(path, 'old', { mode: 0o640 });
    await fs.modifyAcl(shared, ['user:carol:rw-']);
    await fs.chown(shared, 'bob', 'staff');
    await fs.modifyAcl('/contents/rights', ['default:user:eve:rwx']);
    for (const path of [plain, shared]) {
      const rights = async () => [
        await fs.getAcl(path),
        await fs.stat(path).then(({ owner, group }) => [owner, group]),
      ];
      const before = await rights();
      await fs.writeFile(path, 'new');
      assert.deepEqual(await rights(), before);
    }
  });

  test('symbolic links are read, resolved and copied, where the cluster allows them', async () => {
    const at = (name: string): string => `/contents/links/${name}`;
    await fs.writeFile(at('real/file'), 'text');
    if (process.env.CLIENT_TESTS === 'environment')
      return assert.rejects(fs.symlink('real', at('link')), { code: 'ENOTSUP' });
    await Promise.all([
      fs.symlink('real', at('link')),
      fs.symlink('loop', at('loop')),
      fs.symlink('file', at('real/near')),
    ]);
    assert.deepEqual([await fs.readlink(at('link')), await fs.realpath(at('link/near'))], ['real', at('real/file')]);
    assert.equal((await fs.stat(at('link/near'))).size, 4);
    await assert.rejects(fs.realpath(at('loop')), { code: 'ELOOP' });
    await fs.cp(at('real'), at('copy'), { recursive: true });
    assert.equal(await fs.readlink(at('copy/near')), at('real/file'));
    await fs.cp(at('link'), at('followed'), { recursive: true, dereference: true });
    assert.equal(await fs.readFile(at('followed/near'), 'utf8'), 'text');
  });

  test('cp fills a new directory concurrently, and a failure ends it only when no file is open', async () => {
    const names = Array.from({ length: 40 }, (_, at) => `${at % 4}/${at}`);
    await Promise.all(names.map((name) => fs.writeFile(`/overlap/source/${name}`, name)));
    const allFiltered = Promise.withResolvers<boolean>();
    const filter = (path: string) => {
      if (path.endsWith('/3')) allFiltered.resolve(true);
      return path.endsWith('/0') ? allFiltered.promise : true;
    };
    await fs.cp('/overlap/source', '/overlap/copy', { recursive: true, filter });
    assert.deepEqual(await Promise.all(names.map((name) => fs.readFile(`/overlap/copy/${name}`, 'utf8'))), names);
    const failing = (path: string) => !path.endsWith('/2/6') || assert.fail('refused');
    await assert.rejects(fs.cp('/overlap/source', '/overlap/part', { recursive: true, filter: failing }), /refused/);
    const copied = await fs.readdir('/overlap/part', { recursive: true });
    for (const name of names.filter((each) => copied.includes(each)))
      assert.equal(await fs.readFile(`/overlap/part/${name}`, 'utf8'), name);
  });

  test('writes that are not awaited keep their order', async () => {
    const handle = await fs.open('/contents/ordered', 'w');
    const lines = Array.from({ length: 200 }, (_, at) => `${String(at).repeat(500)}\n`);
    await Promise.all([...lines.map((line) => handle.write(line)), handle.close()]);
    assert.equal(await fs.readFile('/contents/ordered', 'utf8'), lines.join(''));
  });

  test('what HDFS cannot do is refused, and changes nothing', async () => {
    const path = '/contents/refused';
    await fs.writeFile(path, 'kept');
    for (const flags of ['r+', 'w+', 'a+', 2]) await assert.rejects(fs.open(path, flags as never), { code: 'ENOTSUP' });
    await assert.rejects(fs.truncate(path, 100), { code: 'EINVAL' });
    await assert.rejects(fs.chmod(path, 0o4755), { code: 'ENOTSUP' });
    await assert.rejects(fs.chown(path, 1000 as never), /HDFS has no numeric ids/);
    await assert.rejects(fs.stat(path, { bigint: true } as never), { code: 'ERR_INVALID_ARG_VALUE' });
    assert.throws(() => fs.createWriteStream(path, { start: 2 } as never), { code: 'ERR_INVALID_ARG_VALUE' });
    await assert.rejects(fs.rm('/', { recursive: true }), { code: 'EBUSY' });
    await using handle = await fs.open(path, 'a');
    await assert.rejects(handle.write('x', 0), { code: 'ENOTSUP' });
    await assert.rejects(fs.appendFile(path, 'x'), { code: 'EBUSY' });
    assert.equal(await fs.readFile(path, 'utf8'), 'kept');
  });

  test("an error has the fields of node:fs and Hadoop's class", async () => {
    await fs.writeFile('/contents/private', 'secret', { mode: 0o600 });
    await using other = await connect(undefined, bob);
    assert.deepEqual([other.user, other.homedir], ['bob', '/user/bob']);
    const error = await other.rename('/contents/private', '/contents/stolen').catch((error) => error);
    assert.ok(error instanceof HdfsError);
    assert.deepEqual(
      { ...error },
      {
        name: 'HdfsError',
        code: 'EACCES',
        errno: -13,
        syscall: 'rename',
        path: '/contents/private',
        dest: '/contents/stolen',
        exception: 'org.apache.hadoop.security.AccessControlException',
      },
    );
    assert.match(error.message, /^EACCES: Permission denied: user=bob.*, rename '.*private' -> '.*stolen'$/);
    await assert.rejects(other.readFile('/contents/private'), { code: 'EACCES', syscall: 'open' });
    await assert.rejects(other.access('/contents/private', 4), { code: 'EACCES' });
    await other.access('/contents/private');
    await assert.rejects(other.readFile('/contents/private/below'), { code: 'ENOTDIR' });
  });

  test('a path is absolute, relative to the home directory, or a URL of this file system', async () => {
    await fs.writeFile('paths/a', 'found');
    const absolute = `${fs.homedir}/paths/a`;
    for (const path of [absolute, `${fs.url}${absolute}`, `hdfs://${absolute}`, './paths//a']) {
      assert.equal(await fs.readFile(path, 'utf8'), 'found');
    }
    await assert.rejects(fs.stat(`hdfs://elsewhere${absolute}`), { code: 'EXDEV' });
    await assert.rejects(fs.rm('', { recursive: true }), { code: 'ENOENT' });
  });

  test('the settings of connect are honoured', async () => {
    await using other = await connect(fs.url, {
      env,
      config: { 'dfs.blocksize': '2m', 'fs.permissions.umask-mode': '077' },
    });
    await other.writeFile('/contents/settings', '');
    const { blockSize, mode } = await fs.stat('/contents/settings');
    assert.deepEqual([blockSize, mode], [2 * MIB, 0o100600]);
  });

  test('a write whose source fails leaves a closed file with the bytes so far', async () => {
    async function* failing() {
      yield 'begun';
      throw new RangeError('the source has failed');
    }
    await assert.rejects(fs.writeFile('/contents/failed', failing()), RangeError);
    await fs.appendFile('/contents/failed', ' and ended');
    assert.equal(await fs.readFile('/contents/failed', 'utf8'), 'begun and ended');
  });

  test('a wrong option is refused before anything is changed, and null is no option', async () => {
    const path = '/contents/options/file';
    const refused = { code: 'ERR_INVALID_ARG_VALUE' };
    await fs.writeFile(path, 'kept', { signal: null, mode: null } as never);
    await assert.rejects(fs.rm('/contents/options', { recursive: 'false' as never }), refused);
    await assert.rejects(fs.writeFile(path, '', { signal: new AbortController() as never }), refused);
    assert.throws(() => fs.createWriteStream(path, { highWaterMark: -1 }), refused);
    await assert.rejects(connect({ user: 'bob' } as never), refused);
    const handle = await fs.open(path, 'a');
    await handle.writeFile('IQ==', { encoding: 'base64' });
    await handle.close();
    assert.equal(await fs.readFile(path, 'utf8'), 'kept!');
  });

  test('copying a file onto itself under another path is refused, but copying its snapshot version onto it works', async () => {
    const path = '/contents/itself/file';
    await fs.writeFile(path, 'old');
    const { ino } = await fs.stat(path);
    for (const alias of [`/.reserved/raw${path}`, `/.reserved/.inodes/${ino}`]) await fs.copyFile(alias, path);
    assert.equal((await fs.stat(path)).ino, ino);
    await fs.allowSnapshots('/contents/itself');
    const snapshot = await fs.createSnapshot('/contents/itself');
    await fs.appendFile(path, ' and new');
    await fs.copyFile(`${snapshot}/file`, path);
    assert.equal(await fs.readFile(path, 'utf8'), 'old');
  });

  test('the name of a file does not change the code of an error', async () => {
    const names = [
      'a (is not a directory)',
      'could only be written to 1 of the',
      "a can't be moved from encryption zone",
    ];
    for (const name of names) await assert.rejects(fs.readFile(`/contents/${name}`), { code: 'ENOENT' });
  });

  test('a reader skips nothing after an aborted read, and keeps its length when it locates additional blocks', async () => {
    const path = '/contents/growing';
    await fs.writeFile(path, ['first', Buffer.alloc(2 * MIB)], { blockSize: MIB });
    await using other = await connect(undefined, { env, config: { 'dfs.client.read.prefetch.size': MIB } });
    await using handle = await other.open(path);
    await fs.appendFile(path, 'later');
    const stop = new AbortController();
    const aborted = handle.read(Buffer.alloc(5), { signal: stop.signal });
    stop.abort();
    await assert.rejects(aborted, { name: 'AbortError' });
    assert.equal((await handle.readFile('latin1')).slice(0, 5), 'first');
    assert.equal((await handle.stat()).size, 2 * MIB + 5);
  });

  test('a handle whose stream is aborted does not claim that its file is complete', async () => {
    const handle = await fs.open('/contents/dropped', 'w');
    const stop = new AbortController();
    const stream = handle.createWriteStream({ signal: stop.signal });
    stream.write('never sent', () => stop.abort());
    await assert.rejects(finished(stream), { name: 'AbortError' });
    await assert.rejects(handle.close(), { name: 'AbortError' });
  });

  test('many calls can share an AbortSignal without a warning', async (t) => {
    const warned = t.mock.method(process, 'emitWarning');
    const { signal } = new AbortController();
    await Promise.all(Array.from({ length: 20 }, () => fs.stat('/', { signal })));
    assert.equal(warned.mock.callCount(), 0);
  });

  test('an AbortSignal cancels a write whose source stalls, and a read in progress', async () => {
    await using other = await connect(undefined, { env });
    const writing = new AbortController();
    async function* stalling() {
      yield 'begun';
      writing.abort('enough');
      yield* new PassThrough();
    }
    const written = other.writeFile('/contents/stalled', stalling(), { signal: writing.signal });
    await assert.rejects(written, { name: 'AbortError', code: 'ABORT_ERR', cause: 'enough' });
    const piping = new AbortController();
    const stream = other.createWriteStream('/contents/piped');
    stream.write('begun', () => piping.abort());
    await assert.rejects(pipeline(new PassThrough(), stream, { signal: piping.signal }), { name: 'AbortError' });

    await other.writeFile('/contents/long', Buffer.alloc(MIB));
    const reading = new AbortController();
    const chunks = other.createReadStream('/contents/long', { signal: reading.signal });
    chunks.once('data', () => reading.abort());
    await assert.rejects(finished(chunks), { name: 'AbortError' });
  });
}

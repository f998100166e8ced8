import assert from 'node:assert/strict';
import { constants, createReadStream, createWriteStream, Stats } from 'node:fs';
import promises from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { test } from 'node:test';
import type { FileHandle, FileSystem } from 'rfs-hdfs-client';
import type { ClusterUnderTest } from './target.fixture.js';

/** `at` gives the path of a name in a directory with `file`, `empty/` and `full/inner`. */
export type FsTestCase = (fs: FileSystem, at: (name: string) => string) => Promise<unknown>;

/** `node:fs` with the type of the client. */
export const localFileSystem = { ...promises, constants, createReadStream, createWriteStream } as unknown as FileSystem;
// The cluster's umask.
process.umask(0o022);
const aborted = { signal: AbortSignal.abort() };

const withHandle =
  (flags: 'r' | 'w' | 'a', use: (handle: FileHandle) => Promise<unknown>): FsTestCase =>
  async (fs, at) => {
    const handle = await fs.open(at('file'), flags);
    return use(handle).finally(() => handle.close());
  };

const CASES: Readonly<Record<string, FsTestCase>> = {
  'writeFile with an inherited flag': (fs, at) => fs.writeFile(at('file'), 'new', Object.create({ flag: 'wx' })),
  'stat of a file': async (fs, at) => {
    const stats = await fs.stat(at('file'));
    return [stats.size, stats.mode & constants.S_IFMT, stats.isFile(), stats.isDirectory(), stats.isSymbolicLink()];
  },
  'lstat of a directory': async (fs, at) => (await fs.lstat(at('full/'))).isDirectory(),
  'stat of nothing': (fs, at) => fs.stat(at('none')),
  'stat of an empty path': (fs) => fs.stat(''),
  'access to a file': (fs, at) => fs.access(at('file'), constants.R_OK | constants.W_OK),
  'access to nothing': (fs, at) => fs.access(at('none')),
  chmod: (fs, at) => fs.chmod(at('file'), 0o640).then(async () => (await fs.stat(at('file'))).mode),
  'chmod of nothing': (fs, at) => fs.chmod(at('none'), 0o640),
  utimes: async (fs, at) => {
    await fs.utimes(at('file'), 1000.5, new Date(2_000_000));
    const { atimeMs, mtime } = await fs.stat(at('file'));
    return [atimeMs, mtime];
  },

  'a path with a NUL character': (fs, at) => fs.writeFile(at('a\0b'), ''),
  'a link target with a NUL character': (fs, at) => fs.symlink('a\0b', at('new')),
  "a handle's stream advances its position, unless it has a start": withHandle('r', async (handle) => [
    await text(handle.createReadStream({ end: 2, autoClose: false })),
    await text(handle.createReadStream({ end: 1, autoClose: false })),
    await text(handle.createReadStream({ start: 1, autoClose: false })),
    await handle.readFile('utf8'),
  ]),
  'copyFile and readFile of bytes that a handle has not flushed': (fs, at) =>
    withHandle('a', async (handle) => {
      await handle.write('1');
      await fs.copyFile(at('file'), at('copy'));
      await handle.write('2');
      await fs.rename(at('file'), at('moved'));
      return fs.readFile(at('moved'), 'utf8');
    })(fs, at),

  'readFile as bytes': (fs, at) => fs.readFile(at('file')),
  'readFile with an encoding': (fs, at) => fs.readFile(at('full/../file'), 'hex'),
  'readFile with a wrong encoding': (fs, at) => fs.readFile(at('file'), 'none' as BufferEncoding),
  'readFile of nothing': (fs, at) => fs.readFile(at('none')),
  'readFile of a directory': (fs, at) => fs.readFile(at('empty')),
  'readFile with an aborted signal': (fs, at) => fs.readFile(at('file'), aborted),
  'writeFile over a file': (fs, at) => fs.writeFile(at('file'), '6869', 'hex'),
  'writeFile of no bytes': (fs, at) => fs.writeFile(at('new'), ''),
  'writeFile of pieces': (fs, at) =>
    fs.writeFile(at('né w'), ['ä', Buffer.from('b'), Uint8Array.of(0, 99).subarray(1)]),
  'writeFile with a mode': (fs, at) =>
    fs.writeFile(at('new'), 'x', { mode: 0o600, flush: true }).then(async () => (await fs.stat(at('new'))).mode),
  'writeFile of a number': (fs, at) => fs.writeFile(at('file'), 5 as never).catch((error) => error.name),
  'writeFile with wx over a file': (fs, at) => fs.writeFile(at('file'), 'x', { flag: 'wx' }),
  'writeFile over a directory': (fs, at) => fs.writeFile(at('empty'), 'x'),
  'writeFile below a file': (fs, at) => fs.writeFile(at('file/new'), 'x'),
  'writeFile without a parent': (fs, at) => fs.writeFile(at('none/new'), 'x', { createParent: false }),
  'writeFile with an aborted signal': (fs, at) => fs.writeFile(at('file'), 'x', aborted),
  'appendFile to a file': (fs, at) => fs.appendFile(at('file'), '!'),
  'appendFile to nothing': (fs, at) => fs.appendFile(at('new'), '!'),
  'appendFile to a directory': (fs, at) => fs.appendFile(at('empty'), '!'),
  'appendFile with ax': (fs, at) => fs.appendFile(at('file'), '!', { flag: 'ax' }),
  truncate: (fs, at) => fs.truncate(at('file'), 5),
  'truncate to nothing': (fs, at) => fs.truncate(at('file')),
  'truncate of a directory': (fs, at) => fs.truncate(at('empty')),
  copyFile: async (fs, at) => {
    await fs.chmod(at('file'), 0o666);
    await fs.copyFile(at('file'), at('full/inner'));
    return (await fs.stat(at('full/inner'))).mode;
  },
  'copyFile onto itself': (fs, at) => fs.copyFile(at('file'), at('./file')),
  'copyFile of nothing': (fs, at) => fs.copyFile(at('none'), at('file')),
  'copyFile with COPYFILE_EXCL': (fs, at) => fs.copyFile(at('file'), at('full/inner'), constants.COPYFILE_EXCL),

  'a read stream of a range': (fs, at) => text(fs.createReadStream(at('file'), { start: 2, end: 6 })),
  'a read stream behind the end': (fs, at) => text(fs.createReadStream(at('file'), { start: 100 })),
  'a read stream of strings': (fs, at) => fs.createReadStream(at('file'), 'utf8').toArray(),
  'a read stream of nothing': (fs, at) => text(fs.createReadStream(at('none'))),
  'a write stream that appends': (fs, at) => pipeline(['a', 'b'], fs.createWriteStream(at('file'), { flags: 'a' })),
  'a write stream over a directory': (fs, at) => pipeline(['a'], fs.createWriteStream(at('empty'))),

  'open of nothing': (fs, at) => fs.open(at('none')),
  'reads with and without a position': withHandle('r', async (handle) => [
    await handle.read(Buffer.alloc(3)),
    await handle.read(Buffer.alloc(8), 2, 4, 6),
    await handle.read(new Uint16Array(2), { offset: 1, length: 2 }),
    await handle.read(Buffer.alloc(8), { position: 9 }),
    await handle.read(Buffer.alloc(1), { position: 50 }),
    await handle.readFile('utf8'),
    (await handle.stat()).size,
  ]),
  'writes of a handle': withHandle('a', async (handle) => [
    await handle.write('ä'),
    await handle.write(Buffer.from('abcd'), 1, 2),
    await handle.writeFile(['x', 'y']),
    await handle.sync(),
    (await handle.stat()).size,
  ]),
  'a write to a reader': withHandle('r', (handle) => handle.write('x')),
  'a read of a writer': withHandle('w', (handle) => handle.read(Buffer.alloc(1))),
  'a read after close': withHandle('r', (handle) => handle.close().then(() => handle.read(Buffer.alloc(1)))),
  'a write after close': withHandle('w', (handle) => handle.close().then(() => handle.write('x'))),
  'the read stream of a handle': withHandle('r', (handle) => text(handle.createReadStream({ start: 6 }))),
  'the write stream of a handle': withHandle('w', (handle) => pipeline(['a', 'b'], handle.createWriteStream())),

  mkdir: (fs, at) => fs.mkdir(at('new'), { mode: 0o700 }).then(async () => (await fs.stat(at('new'))).mode),
  'mkdir over a directory': (fs, at) => fs.mkdir(at('empty')),
  'mkdir over a file': (fs, at) => fs.mkdir(at('file'), { recursive: true }),
  'mkdir without a parent': (fs, at) => fs.mkdir(at('a/b')),
  'mkdir below a file': (fs, at) => fs.mkdir(at('file/a/b'), { recursive: true }),
  'mkdir with parents': async (fs, at) => (await fs.mkdir(at('full/a/b'), { recursive: true })) === at('full/a'),
  'mkdir with parents over a directory': (fs, at) => fs.mkdir(at('full'), { recursive: true }),
  'readdir of a file': (fs, at) => fs.readdir(at('file')),
  'readdir of nothing': (fs, at) => fs.readdir(at('none')),
  'readdir with types': async (fs, at) =>
    (await fs.readdir(at('full'), { withFileTypes: true })).map((entry) => [
      entry.name,
      entry.parentPath === at('full'),
      entry.isFile(),
      entry.isDirectory(),
    ]),
  opendir: async (fs, at) => {
    const dir = await fs.opendir(at('full'));
    return [(await dir.read())?.name, await dir.read(), await dir.close()];
  },
  'opendir of nothing': (fs, at) => fs.opendir(at('none')),
  'opendir of a file': (fs, at) => fs.opendir(at('file')),

  'all fields and methods of Stats': async (fs, at) => {
    const [stats, real] = [await fs.stat(at('file'), { bigint: false } as never), await promises.stat(tmpdir())];
    const methods = Object.keys(Object.getPrototypeOf(Stats.prototype)).filter((name) => name.startsWith('is'));
    const fields = [...Object.keys(real), 'atime', 'mtime', 'ctime', 'birthtime'];
    return [
      fields.map((name) => typeof Reflect.get(stats, name)),
      methods.map((name) => Reflect.get(stats, name).call(stats)),
    ];
  },
  'short forms of modes and encodings': async (fs, at) => [
    await fs.mkdir(at('new'), '750'),
    await fs.chmod(at('file'), '640'),
    await (await fs.open(at('made'), 'w', '600')).close(),
    await fs.readdir(at('full'), 'buffer'),
    await fs.readdir(at('full'), 'hex'),
    await fs.readFile(at('file'), { flag: 'r', autocrlf: true } as never),
    await fs.rm(at('empty'), { recursive: true, maxRetries: 3 } as never),
  ],
  'numeric flags': async (fs, at) => {
    const { O_RDONLY, O_WRONLY, O_CREAT, O_APPEND } = fs.constants;
    await fs.writeFile(at('file'), '!', { flag: O_WRONLY | O_CREAT | O_APPEND });
    await (await fs.open(at('file'), O_RDONLY)).close();
  },
  'short forms of read': withHandle('r', async (handle) => [
    await handle.read({ buffer: Buffer.alloc(2), position: 3 }),
    (await handle.read()).bytesRead,
  ]),
  'short forms of write': withHandle('w', async (handle) => [
    await handle.write(Buffer.from('abcd'), { offset: 1, length: 2 }),
    await handle.appendFile('!'),
    await handle.datasync(),
  ]),
  'wx on an open file': async (fs, at) => {
    const handle = await fs.open(at('lock'), 'wx');
    return fs.open(at('lock'), 'wx').finally(() => handle.close());
  },
  readLines: async (fs, at) => {
    await fs.appendFile(at('file'), '\r\n\nlast');
    const lines = [];
    for await (const line of (await fs.open(at('file'))).readLines()) lines.push(line);
    return lines;
  },
  'cp of a directory without recursive': (fs, at) =>
    fs.cp(at('full'), at('new')).catch(({ code }) => code.endsWith('EISDIR')),
  'cp with a filter and times': async (fs, at) => {
    await fs.utimes(at('full/inner'), 5, '7');
    await fs.writeFile(at('full/skipped'), '');
    const filter = async (src: string) => src !== at('full/skipped');
    await fs.cp(at('full'), at('a/b'), { recursive: true, preserveTimestamps: true, filter });
    return (await fs.stat(at('a/b/inner'))).mtimeMs;
  },

  'rename over a file': (fs, at) => fs.rename(at('file'), at('full/inner')),
  'rename over an empty directory': (fs, at) => fs.rename(at('full'), at('empty')),
  'rename over a full directory': (fs, at) => fs.rename(at('empty'), at('full')),
  'rename of a file over a directory': (fs, at) => fs.rename(at('file'), at('empty')),
  'rename of a directory over a file': (fs, at) => fs.rename(at('empty'), at('file')),
  'rename onto itself': (fs, at) => fs.rename(at('file'), at('file')),
  'rename into itself': (fs, at) => fs.rename(at('full'), at('full/new')),
  'rename of nothing': (fs, at) => fs.rename(at('none'), at('new')),
  'rename without a parent': (fs, at) => fs.rename(at('file'), at('none/new')),
  'rm of a file': (fs, at) => fs.rm(at('file')),
  'rm of a directory': (fs, at) => fs.rm(at('empty')).catch((error) => error.code.endsWith('EISDIR')),
  'rm of a tree': (fs, at) => fs.rm(at('full'), { recursive: true }),
  'rm of nothing': (fs, at) => fs.rm(at('none'), { recursive: true }),
  'rm of nothing with force': (fs, at) => fs.rm(at('none'), { force: true }),
  rmdir: (fs, at) => fs.rmdir(at('empty')),
  'rmdir of a full directory': (fs, at) => fs.rmdir(at('full')),
  'rmdir of a file': (fs, at) => fs.rmdir(at('file')),
  unlink: (fs, at) => fs.unlink(at('file')),
  'unlink of nothing': (fs, at) => fs.unlink(at('none')),
  // macOS says EPERM.
  'unlink of a directory': (fs, at) => fs.unlink(at('empty')).catch(({ code }) => /^(EISDIR|EPERM)$/.test(code)),
};

/** A new, empty directory. */
export function createTestDirectory(fs: FileSystem): Promise<string> {
  return fs.mkdtemp(fs === localFileSystem ? join(tmpdir(), 'rfs-case-') : '/case-');
}

/** The kind, the mode and the content of all that is below a directory. */
export async function dumpDirectoryTree(fs: FileSystem, root: string): Promise<Record<string, string>> {
  const names = await fs.readdir(root, { recursive: true });
  const entries = names.map(async (name) => {
    const stats = await fs.stat(`${root}/${name}`);
    return [name, `${stats.mode.toString(8)} ${stats.isFile() ? await fs.readFile(`${root}/${name}`, 'utf8') : ''}`];
  });
  return Object.fromEntries(await Promise.all(entries));
}

/** What a call returns or throws. */
export function captureResultOrError(call: Promise<unknown>): Promise<{ value?: string; code?: string }> {
  // Some results of node:fs have no prototype.
  return call.then(
    (value) => ({ value: JSON.stringify(value) }),
    ({ code }) => ({ code }),
  );
}

/** What a case returns or throws, and all names and contents after it. */
export async function runTestCase(run: FsTestCase, fs: FileSystem) {
  const root = await createTestDirectory(fs);
  const at = (name: string): string => `${root}/${name}`;
  try {
    await Promise.all([fs.mkdir(at('empty')), fs.mkdir(at('full')), fs.writeFile(at('file'), 'hello world')]);
    await fs.writeFile(at('full/inner'), '');
    return { result: await captureResultOrError(run(fs, at)), tree: await dumpDirectoryTree(fs, root) };
  } finally {
    await fs.rm(root, { recursive: true });
  }
}

/** Runs each case on the cluster and on a local directory, and compares the outcomes. */
export function nodeFsTests({ fs }: ClusterUnderTest): void {
  for (const [name, run] of Object.entries(CASES)) {
    test(name, async () => {
      assert.deepEqual(await runTestCase(run, fs), await runTestCase(run, localFileSystem));
    });
  }
}

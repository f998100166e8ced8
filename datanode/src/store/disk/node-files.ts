import fs from 'node:fs';
import fsp from 'node:fs/promises';
import { resolve as absolute, dirname } from 'node:path';
import { descriptorLimit, lockDirectory, unlessAbsent } from '@rfs/base/disk';
import { readCached, runSteps, WRITE } from './descriptors.js';
import type {
  BlockFile,
  FileStats,
  FileSystem,
  FileSystemSpace,
  NextWrite,
  OpenMode,
  ReadDone,
  WriteDone,
} from './files.js';
import { splitPieces } from './pieces.js';

export const OPEN_FLAGS: Record<OpenMode, number> = {
  read: fs.constants.O_RDONLY,
  update: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_TRUNC,
};

/** A file that `fs.open` has opened. */
export class NodeBlockFile implements BlockFile {
  readonly descriptor: number;

  constructor(descriptor: number) {
    this.descriptor = descriptor;
  }

  read(into: Uint8Array, position: number, done: ReadDone): void {
    fs.read(this.descriptor, into, 0, into.length, position, (error, count) => {
      if (error !== null) done(error, 0);
      else if (count === into.length || count === 0) done(null, count);
      else this.read(into.subarray(count), position + count, (restError, rest) => done(restError, count + rest));
    });
  }

  readCached(into: Uint8Array, position: number): number {
    return readCached(this.descriptor, into, position);
  }

  write(pieces: readonly Uint8Array[], position: number, done: WriteDone, next?: NextWrite): void {
    const { descriptor } = this;
    if (next === undefined) {
      writeAll(descriptor, pieces, position, done);
      return;
    }
    // Incomplete writes are retried through Node.js, which continues short writes and produces descriptive errors.
    const writeRest = (complete: number): void => {
      const writeNext: WriteDone = (error) => {
        if (error !== null || complete === 2) done(error);
        else writeAll(next.descriptor, next.pieces, next.position, done);
      };
      if (complete === 0) writeAll(descriptor, pieces, position, writeNext);
      else writeNext(null);
    };
    const steps = [
      [WRITE, descriptor, pieces, position],
      [WRITE, next.descriptor, next.pieces, next.position],
    ] as const;
    if (runSteps === undefined) writeRest(0);
    else runSteps(steps, writeRest);
  }

  sync(done: WriteDone): void {
    fs.fdatasync(this.descriptor, done);
  }

  truncate(lengthBytes: number): Promise<void> {
    return settled((done) => fs.ftruncate(this.descriptor, lengthBytes, done));
  }

  sizeBytes(): Promise<number> {
    return new Promise((resolve, reject) => {
      fs.fstat(this.descriptor, (error, stats) => (error === null ? resolve(stats.size) : reject(error)));
    });
  }

  close(): Promise<void> {
    return settled((done) => fs.close(this.descriptor, done));
  }
}

class BorrowedFile extends NodeBlockFile {
  override async close(): Promise<void> {
    // The thread that has opened the file closes it.
  }
}

/** Wraps a descriptor that another thread has opened. That thread must keep it open until the wrapper is closed. */
export function borrowedFile(descriptor: number): BlockFile {
  return new BorrowedFile(descriptor);
}

function settled(run: (done: (error: Error | null | undefined) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => run((error) => (error ? reject(error) : resolve())));
}

function writeAll(descriptor: number, pieces: readonly Uint8Array[], position: number, done: WriteDone): void {
  const total = totalLength(pieces);
  const written = (error: Error | null, count: number): void => {
    if (error !== null || count === total) done(error);
    else if (count === 0) done(new Error(`no bytes could be written at ${position}`));
    else writeAll(descriptor, splitPieces(pieces, count)[1], position + count, done);
  };
  const only = pieces.length === 1 ? pieces[0] : undefined;
  if (only !== undefined) fs.write(descriptor, only, 0, only.length, position, written);
  else fs.writev(descriptor, pieces, position, written);
}

function totalLength(pieces: readonly Uint8Array[]): number {
  let total = 0;
  for (const piece of pieces) total += piece.length;
  return total;
}

async function syncDirectory(directory: string): Promise<void> {
  const handle = await fsp.open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** The sticky bit (S_ISVTX). */
const STICKY = 0o1000;

/** The file system of this machine, with one Node.js call for each operation. Daemons use `systemFiles`. */
export const nodeFiles: FileSystem = {
  endOfIteration: (action) => setImmediate(action),
  open: (path, mode) =>
    new Promise((resolve, reject) => {
      fs.open(path, OPEN_FLAGS[mode], 0o644, (error, fd) =>
        error === null ? resolve(new NodeBlockFile(fd)) : reject(error),
      );
    }),
  list: (directory) => unlessAbsent(fsp.readdir(directory), []),
  async makeDirectory(directory, mode) {
    const first = await fsp.mkdir(directory, { recursive: true });
    // A synchronous call to a stalled disk would block the timer that fails the disk.
    if (mode !== undefined && ((await fsp.stat(directory)).mode & 0o7777) !== mode) await fsp.chmod(directory, mode);
    // Sync the new ancestors too. Losing any of them would lose a synced replica.
    for (
      let made = absolute(directory);
      first !== undefined && made.startsWith(absolute(first));
      made = dirname(made)
    ) {
      await syncDirectory(dirname(made));
    }
  },
  rename: (from, to) => settled((done) => fs.rename(from, to, done)),
  remove: (path) =>
    unlessAbsent(
      settled((done) => fs.unlink(path, done)).then(() => true),
      false,
    ),
  removeTree: (directory) => fsp.rm(directory, { recursive: true, force: true }),
  sizeBytes: (path) =>
    unlessAbsent(
      fsp.stat(path).then((stats): number | null => stats.size),
      null,
    ),
  stats: (paths) =>
    new Promise((resolve, reject) => {
      const found: (FileStats | null)[] = [];
      // PERF: at start there are millions of calls, and callbacks cost a third of what promises cost.
      const next = (): void => {
        const path = paths[found.length];
        if (path === undefined) resolve(found);
        else fs.stat(path, take);
      };
      const take = (error: NodeJS.ErrnoException | null, stats: fs.Stats): void => {
        if (error !== null && error.code !== 'ENOENT') {
          reject(error);
          return;
        }
        found.push(error === null ? { sizeBytes: stats.size, links: stats.nlink, modifiedMs: stats.mtimeMs } : null);
        next();
      };
      next();
    }),
  linkCount: (path) => fsp.stat(path).then((stats) => stats.nlink),
  fileId: (path) =>
    unlessAbsent(
      fsp.stat(path, { bigint: true }).then(({ dev, ino }): string | null => `${dev}:${ino}`),
      null,
    ),
  link: (from, to) => fsp.link(from, to),
  copy: (from, to) => fsp.copyFile(from, to),
  async setSticky(path) {
    const { mode } = await fsp.stat(path);
    await fsp.chmod(path, (mode & 0o7777) | STICKY);
  },
  isSticky: (path) => fsp.stat(path).then(({ mode }) => (mode & STICKY) !== 0),
  readAll: (path) => unlessAbsent<Buffer | null>(fsp.readFile(path), null),
  async replace(path, content) {
    const staged = `${path}.tmp`;
    try {
      const handle = await fsp.open(staged, 'w', 0o644);
      try {
        await handle.writeFile(content);
        await handle.datasync();
      } finally {
        await handle.close();
      }
      await fsp.rename(staged, path);
    } catch (error) {
      // On a full disk, a partly written file must not stay.
      await fsp.rm(staged, { force: true });
      throw error;
    }
  },
  syncDirectory,
  async space(directory): Promise<FileSystemSpace> {
    const { blocks, bfree, bavail, bsize } = await fsp.statfs(directory);
    return { totalBytes: blocks * bsize, freeBytes: bfree * bsize, availableBytes: bavail * bsize };
  },
  isResponsive: () => true,
  lock: lockDirectory,
  async bootId() {
    const text = await unlessAbsent<string | undefined>(
      fsp.readFile('/proc/sys/kernel/random/boot_id', 'utf8'),
      undefined,
    );
    return text?.trim();
  },
  descriptorLimit,
};

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import { constants } from 'node:os';
import { promisify } from 'node:util';
import { pushAll } from '@rfs/base/collections';
import { splitBuffers } from './split-buffers.js';
import {
  CLOSE,
  OPEN,
  RENAME,
  SYNC_DIRECTORY,
  type SystemCallStep,
  type SystemCalls,
  WRITE,
  WRITEBACK,
} from './system-calls.js';

const [open, close, fstat] = [promisify(fs.open), promisify(fs.close), promisify(fs.fstat)];
const [writev, fdatasync] = [promisify(fs.writev), promisify(fs.fdatasync)];

/**
 * The system calls with Node.js alone. Each needs its own job of the thread pool. Nothing is preallocated, advice about
 * the page cache has no effect, and a writeback syncs the whole file.
 */
export const portableSystemCalls: SystemCalls = {
  readCached: () => 0,
  runSteps(steps, done) {
    const opened: number[] = [];
    let completed = 0;
    const runAll = async (): Promise<void> => {
      for (; completed < steps.length; completed++) await runStep(steps[completed]!, opened);
    };
    runAll().then(
      () => done(completed, 0, ...opened),
      ({ errno }: NodeJS.ErrnoException) => done(completed, errno ?? -constants.errno.EINVAL, ...opened),
    );
  },
};

/** See `CachedOpenCalls.fileSystemType`. */
export async function fileSystemType(directory: string): Promise<number> {
  return (await fsp.statfs(directory)).type;
}

async function runStep(step: SystemCallStep, opened: number[]): Promise<void> {
  switch (step[0]) {
    case OPEN:
      return pushAll(opened, await openWithSize(step[1], step[2]));
    case CLOSE:
      return close(step[1]);
    case RENAME:
      return fsp.rename(step[1], step[2]);
    case SYNC_DIRECTORY: {
      const directory = await fsp.open(step[1], 'r');
      return directory.sync().finally(() => directory.close());
    }
    case WRITE:
      return writeAll(step[1], step[4], step[2]);
    case WRITEBACK:
      return fdatasync(step[1]);
    default:
      return;
  }
}

async function openWithSize(path: string, flags: number): Promise<[descriptor: number, sizeBytes: number]> {
  const descriptor = await open(path, flags, 0o644);
  try {
    return [descriptor, (flags & fs.constants.O_TRUNC) === 0 ? (await fstat(descriptor)).size : 0];
  } catch (error) {
    await close(descriptor);
    throw error;
  }
}

/** Continues after a short write, so that the next call reports its cause. */
async function writeAll(descriptor: number, pieces: readonly Uint8Array[], position: number): Promise<void> {
  if (pieces.every(({ length }) => length === 0)) return;
  const { bytesWritten } = await writev(descriptor, pieces, position);
  if (bytesWritten === 0) throw Object.assign(new Error('no bytes were written'), { errno: -constants.errno.EIO });
  await writeAll(descriptor, splitBuffers(pieces, bytesWritten)[1], position + bytesWritten);
}

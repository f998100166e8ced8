import { constants } from 'node:fs';
import fsp, { type FileHandle } from 'node:fs/promises';
import { hostname, constants as system } from 'node:os';
import { StartRefused } from '../failure/index.js';
import { loadKoffi } from '../system/index.js';
import { catchFileNotFound, hasErrorCode } from './error-codes.js';

/** A lock on a directory. It is held until it is released or its process exits. Releasing it twice is harmless. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/** From <fcntl.h>: F_OFD_SETLK, F_OFD_GETLK, F_WRLCK, F_UNLCK, and the offset of `l_type` in `struct flock`. */
const FCNTL =
  process.platform === 'darwin'
    ? { setLock: 90, getLock: 92, writeLock: 3, unlocked: 2, typeOffset: 20 }
    : { setLock: 37, getLock: 36, writeLock: 1, unlocked: 2, typeOffset: 0 };
/** Enough for `struct flock`. With all other fields 0, the lock covers the whole file. */
const FLOCK_BYTES = 32;

/**
 * Takes an exclusive `fcntl` lock on the file at `path` (in_use.lock; Storage.StorageDirectory.tryLock). The kernel holds
 * it, so processes in other containers and Apache's daemons see it. It belongs to the open file description, not to the
 * process, so it also excludes this process when one directory is configured under two names.
 *
 * Throws StartRefused when the lock is held, or when the file system has no locks.
 */
export async function lockDirectory(path: string): Promise<DirectoryLock> {
  const file = await fsp.open(path, constants.O_RDWR | constants.O_CREAT, 0o644);
  try {
    const { errno } = writeLock(file.fd, FCNTL.setLock);
    if (errno === system.errno.EAGAIN || errno === system.errno.EACCES) {
      const holder = await holderIn(file);
      throw new StartRefused(
        `Cannot lock storage ${path}: it is locked by ${holder}. Stop that process first. If it is this one ` +
          `(${processName()}), the directory is configured or mounted twice`,
      );
    }
    if (errno !== 0) {
      throw new StartRefused(
        `Cannot lock storage ${path}: fcntl failed with errno ${errno}. Use a file system with locks`,
      );
    }
    await writeHolder(file);
  } catch (error) {
    await file.close();
    throw error;
  }
  // The file stays, since a full disk may have no room for a new one.
  return { release: () => file.close() };
}

/** Who holds the lock on the file at `path`, which may be this process; undefined if nobody does. It changes nothing. */
export async function directoryLockHolder(path: string): Promise<string | undefined> {
  const file = await catchFileNotFound(fsp.open(path, 'r'), undefined);
  if (file === undefined) return undefined;
  try {
    return writeLock(file.fd, FCNTL.getLock).type === FCNTL.unlocked ? undefined : await holderIn(file);
  } finally {
    await file.close();
  }
}

async function holderIn(file: FileHandle): Promise<string> {
  return (await file.readFile('utf8')).trim() || 'another process';
}

/** Sets or tests a write lock on a whole file. `errno` is 0 for success. Node.js has no `fcntl`. */
function writeLock(descriptor: number, command: number): { errno: number; type: number | undefined } {
  const koffi = loadKoffi();
  const fcntl = koffi.load(null).func('int fcntl(int, int, ...)');
  const flock = new Int16Array(FLOCK_BYTES / Int16Array.BYTES_PER_ELEMENT);
  const typeAt = FCNTL.typeOffset / Int16Array.BYTES_PER_ELEMENT;
  flock[typeAt] = FCNTL.writeLock;
  const errno = fcntl(descriptor, command, 'void *', flock) === 0 ? 0 : koffi.errno();
  return { errno, type: flock[typeAt] };
}

/** The name is only for error messages, so a full disk does not prevent the lock. */
async function writeHolder(file: FileHandle): Promise<void> {
  try {
    const { bytesWritten } = await file.write(processName(), 0);
    await file.truncate(bytesWritten);
  } catch (error) {
    if (!hasErrorCode(error, 'ENOSPC') && !hasErrorCode(error, 'EDQUOT')) throw error;
  }
}

/** As the JVM names its process. */
function processName(): string {
  return `${process.pid}@${hostname()}`;
}

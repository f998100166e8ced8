import { constants } from 'node:fs';
import fsp, { type FileHandle } from 'node:fs/promises';
import { hostname, constants as system } from 'node:os';
import { StartRefused } from '../failure/index.js';
import { loadKoffi } from '../system/index.js';
import { hasCode } from './absent.js';

/** A lock on a directory. It is held until it is released or its process ends. Releasing it twice is harmless. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/** From <fcntl.h>: the command F_OFD_SETLK, the lock type F_WRLCK, and the offset of `l_type` in `struct flock`. */
const FCNTL =
  process.platform === 'darwin'
    ? { setLock: 90, writeLock: 3, typeOffset: 20 }
    : { setLock: 37, writeLock: 1, typeOffset: 0 };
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
    const errno = tryLock(file.fd);
    if (errno === system.errno.EAGAIN || errno === system.errno.EACCES) {
      const holder = (await file.readFile('utf8')).trim() || 'another process';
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

/** Returns 0 or an errno. Node.js has no `fcntl`. */
function tryLock(descriptor: number): number {
  const koffi = loadKoffi();
  const fcntl = koffi.load(null).func('int fcntl(int, int, ...)');
  const flock = new Int16Array(FLOCK_BYTES / Int16Array.BYTES_PER_ELEMENT);
  flock[FCNTL.typeOffset / Int16Array.BYTES_PER_ELEMENT] = FCNTL.writeLock;
  return fcntl(descriptor, FCNTL.setLock, 'void *', flock) === 0 ? 0 : koffi.errno();
}

/** The name is only for error messages, so a full disk does not prevent the lock. */
async function writeHolder(file: FileHandle): Promise<void> {
  try {
    const { bytesWritten } = await file.write(processName(), 0);
    await file.truncate(bytesWritten);
  } catch (error) {
    if (!hasCode(error, 'ENOSPC') && !hasCode(error, 'EDQUOT')) throw error;
  }
}

/** As the JVM names its process. */
function processName(): string {
  return `${process.pid}@${hostname()}`;
}

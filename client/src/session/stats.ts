import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import type { EntryKind, Stats } from '../api/index.js';
import { fileNotFoundError } from './errors.js';

/** S_IFREG, S_IFDIR and S_IFLNK of stat(2). */
const TYPE_BITS = { file: 0o100000, directory: 0o040000, link: 0o120000 } as const;
/** S_IFMT */
const TYPE_MASK = 0o170000;
/** The `uid` and `gid` of every entry, as in Node.js on Windows. HDFS has only names. */
export const PLACEHOLDER_OWNER_ID = 0;
/** Programs size their buffers by `blksize`, so it is not the HDFS block size. */
const IO_BYTES = 64 * 1024;
/** The unit of `blocks` in stat(2). */
const SECTOR_BYTES = 512;

/** The methods that Stats and Dirent share. They are in a prototype, so that both are printed, compared and cloned like plain data. */
export abstract class EntryTypePredicates implements EntryKind {
  protected abstract modeBits(): number;

  isFile(): boolean {
    return (this.modeBits() & TYPE_MASK) === TYPE_BITS.file;
  }

  isDirectory(): boolean {
    return (this.modeBits() & TYPE_MASK) === TYPE_BITS.directory;
  }

  isSymbolicLink(): boolean {
    return (this.modeBits() & TYPE_MASK) === TYPE_BITS.link;
  }

  isBlockDevice(): boolean {
    return false;
  }

  isCharacterDevice(): boolean {
    return false;
  }

  isFIFO(): boolean {
    return false;
  }

  isSocket(): boolean {
    return false;
  }
}

class HdfsStats extends EntryTypePredicates {
  declare readonly mode: number;

  protected modeBits(): number {
    return this.mode;
  }
}

/** The status at an absolute path, also of a symbolic link. Throws FileNotFoundException. */
export async function fetchFileStatus(client: DfsClient, path: string): Promise<FileStatus> {
  const status = await client.getFileLinkInfo(path);
  if (status === undefined) throw fileNotFoundError();
  return status;
}

/** A status with the names of `node:fs`. */
export function toNodeStats(status: FileStatus, size = status.lengthBytes): Stats {
  return Object.assign(new HdfsStats(), {
    size,
    mode: TYPE_BITS[status.kind] | status.mode,
    owner: status.owner,
    group: status.group,
    ino: status.fileId,
    mtime: new Date(status.modifiedMs),
    mtimeMs: status.modifiedMs,
    atime: new Date(status.accessedMs),
    atimeMs: status.accessedMs,
    ctime: new Date(status.modifiedMs),
    ctimeMs: status.modifiedMs,
    birthtime: new Date(0),
    birthtimeMs: 0,
    uid: PLACEHOLDER_OWNER_ID,
    gid: PLACEHOLDER_OWNER_ID,
    dev: 0,
    rdev: 0,
    nlink: 1,
    blksize: IO_BYTES,
    blocks: Math.ceil(size / SECTOR_BYTES),
    blockSize: status.blockSizeBytes,
    replication: status.replication,
    hasAcl: status.hasAcl,
    encrypted: status.isEncrypted,
    erasureCoded: status.isErasureCoded,
  });
}

import type { FileStatus } from '@rfs/client/dfs';
import type { Stats } from '../api/index.js';

/** S_IFREG, S_IFDIR and S_IFLNK of stat(2). */
const TYPE_BITS = { file: 0o100000, directory: 0o040000, link: 0o120000 } as const;
/** S_IFMT */
const TYPE_MASK = 0o170000;

/** The methods are in a prototype, so that a status is printed, compared and cloned like plain data. */
class HdfsStats {
  declare readonly mode: number;

  isFile(): boolean {
    return (this.mode & TYPE_MASK) === TYPE_BITS.file;
  }

  isDirectory(): boolean {
    return (this.mode & TYPE_MASK) === TYPE_BITS.directory;
  }

  isSymbolicLink(): boolean {
    return (this.mode & TYPE_MASK) === TYPE_BITS.link;
  }
}

/** A status with the names of `node:fs`. */
export function statsOf(status: FileStatus, size = status.lengthBytes): Stats {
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
    blockSize: status.blockSizeBytes,
    replication: status.replication,
    hasAcl: status.hasAcl,
    encrypted: status.isEncrypted,
    erasureCoded: status.isErasureCoded,
  });
}

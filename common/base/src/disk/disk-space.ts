import { statfs } from 'node:fs/promises';

export interface DiskSpace {
  readonly totalBytes: number;
  /** Without the space that the file system reserves for root. */
  readonly availableBytes: number;
}

/** The size and the free space of the file system that contains a directory. Rejects with the error of statfs(2).
 * Its blocks have `frsize` bytes. `bsize` is only the best size of a transfer, and 256 times as large on virtiofs. */
export async function diskSpace(directory: string): Promise<DiskSpace> {
  const { blocks, bavail, frsize } = await statfs(directory);
  return { totalBytes: blocks * frsize, availableBytes: bavail * frsize };
}

import { statfs } from 'node:fs/promises';

export interface DiskSpace {
  readonly totalBytes: number;
  /** With the space that the file system reserves for root. */
  readonly freeBytes: number;
  /** Without that space. */
  readonly availableBytes: number;
}

/** The size and the free space of the file system that contains a path. Rejects with the error of statfs(2). */
export async function diskSpace(path: string): Promise<DiskSpace> {
  // `bsize` is only the best size of a transfer, and 256 times the size of a block on virtiofs.
  const { blocks, bfree, bavail, frsize } = await statfs(path);
  return { totalBytes: blocks * frsize, freeBytes: bfree * frsize, availableBytes: bavail * frsize };
}

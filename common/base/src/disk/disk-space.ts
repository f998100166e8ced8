import { statfs } from 'node:fs/promises';

export interface DiskSpace {
  readonly totalBytes: number;
  /** Without the space that the file system reserves for root. */
  readonly availableBytes: number;
}

/** The size and the free space of the file system that contains a directory. Rejects with the error of statfs(2). */
export async function diskSpace(directory: string): Promise<DiskSpace> {
  const { blocks, bavail, bsize } = await statfs(directory);
  return { totalBytes: blocks * bsize, availableBytes: bavail * bsize };
}

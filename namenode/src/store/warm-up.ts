import { readSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { freemem } from 'node:os';
import { memoryShare } from '@rfs/base/system';

const PIECE_BYTES = 1 << 20;
const PAGE_BYTES = 4096;
const SAMPLES = 256;
/** With more samples than this from the disk, the file is read. The system may have dropped a few pages only. */
const MAX_FROM_DISK = 3;
/** The part of the free memory, and of the memory limit, that may be filled. */
const SHARE = 0.5;

/** How much this process has read from disks, in any unit. Reads of what the system has in memory do not count. */
export type DiskReads = () => number;

const ownReads: DiskReads = () => process.resourceUsage().fsRead;

/**
 * Reads the file of a store once from beginning to end, so that the system keeps it in memory. After a start of the
 * machine, this takes less time than reading thousands of single pages. Does nothing if the file is already in memory or
 * does not exist. Returns how many bytes it has read when it is done or stopped.
 */
export async function warmUp(path: string, stop: AbortSignal, diskReads: DiskReads = ownReads): Promise<number> {
  let file: FileHandle;
  try {
    file = await open(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
  try {
    const bytes = Math.min((await file.stat()).size, memoryShare(SHARE, 0, freemem() * SHARE));
    if (isInMemory(file.fd, bytes, diskReads)) return 0;
    const piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
    let read = 0;
    for (let at = 0; at < bytes && !stop.aborted; at += PIECE_BYTES)
      read += (await file.read(piece, 0, PIECE_BYTES, at)).bytesRead;
    return read;
  } finally {
    await file.close();
  }
}

/** Reads single pages from all over the file. The system may have dropped any part of it. */
function isInMemory(file: number, bytes: number, diskReads: DiskReads): boolean {
  const page = Buffer.alloc(PAGE_BYTES);
  let before = diskReads();
  let fromDisk = 0;
  for (let sample = 0; sample < SAMPLES && fromDisk <= MAX_FROM_DISK; sample++) {
    readSync(file, page, 0, PAGE_BYTES, Math.floor((sample * bytes) / SAMPLES));
    const after = diskReads();
    if (after > before) fromDisk++;
    before = after;
  }
  return fromDisk <= MAX_FROM_DISK;
}

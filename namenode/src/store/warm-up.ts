import { readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { freemem } from 'node:os';
import { catchFileNotFound } from '@rfs/base/disk';
import { fractionOfUsableMemory } from '@rfs/base/system';

const PIECE_BYTES = 1 << 20;
const PAGE_BYTES = 4096;
const SAMPLES = 256;
/**
 * The file is warmed up if more sampled pages than this had to be read from disk. A few evicted pages are tolerated.
 */
const MAX_FROM_DISK = 3;
/** The fraction of the free memory, and of the memory limit, that may be filled. */
const SHARE = 0.5;

/** Returns how much this process has read from disk, in any unit. Page cache hits do not count. */
export type DiskReadCounter = () => number;

const ownReads: DiskReadCounter = () => process.resourceUsage().fsRead;

/**
 * Reads a store's file sequentially to load it into the page cache. After a reboot, that is faster than thousands of
 * random page reads. Does nothing if the file is already cached or does not exist. Returns the number of bytes read,
 * when done or stopped.
 */
export async function warmUpPageCache(
  path: string,
  stop: AbortSignal,
  diskReads: DiskReadCounter = ownReads,
): Promise<number> {
  const file = await catchFileNotFound(open(path), undefined);
  if (file === undefined) return 0;
  try {
    const bytes = Math.min((await file.stat()).size, fractionOfUsableMemory(SHARE, 0, freemem() * SHARE));
    if (isInMemory(file.fd, bytes, diskReads)) return 0;
    const chunk = Buffer.allocUnsafeSlow(PIECE_BYTES);
    let read = 0;
    for (let at = 0; at < bytes && !stop.aborted; at += PIECE_BYTES)
      read += (await file.read(chunk, 0, PIECE_BYTES, at)).bytesRead;
    return read;
  } finally {
    await file.close();
  }
}

/** Whether the file is in the page cache. Samples pages from the whole file, because any part may have been evicted. */
function isInMemory(file: number, bytes: number, diskReads: DiskReadCounter): boolean {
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

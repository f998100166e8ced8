import { closeSync, openSync, rmSync, writeSync } from 'node:fs';

const MB = 1024 * 1024;
const PAGE_BYTES = 4096;

/**
 * Prepares this much free memory for the page cache. A virtual machine may give free areas of 2 MB back to its host. Their
 * next use then costs as much as a whole write through a datanode, and chance decides which peer pays for it. So this uses
 * the memory once, and keeps one page of each area. Returns a function that frees these pages.
 */
export function preparePageCacheMemory(megabytes: number): () => void {
  const [freed, kept] = [fileInMemory(), fileInMemory()];
  const zeros = Buffer.alloc(2 * MB - PAGE_BYTES);
  for (let done = 0; done < megabytes; done += 2) {
    writeSync(freed, zeros);
    writeSync(kept, zeros, 0, PAGE_BYTES);
  }
  closeSync(freed);
  return () => closeSync(kept);
}

/** Opens a new file that is gone when it is closed. */
function fileInMemory(): number {
  const path = `/dev/shm/rfs-bench-${process.pid}`;
  const file = openSync(path, 'wx');
  rmSync(path);
  return file;
}

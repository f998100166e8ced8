/** The rules of the I/O scheduler, as pure functions (docs/contributing/datanode.md#the-io-scheduler). */

/**
 * The classes of requests. Each has its own slots, so a request never waits for one of another class:
 * - `read`: reads for clients, and opening their files
 * - `write`: buffered writes, which normally need no disk access
 * - `sync`: fsync and fdatasync
 * - `writeback`: flushing a writer's dirty pages
 * - `metadata`: all other operations on files and directories
 * - `background`: the disk accesses of scans, deletions, repairs and moves
 */
export const IO_CLASSES = ['read', 'write', 'sync', 'writeback', 'metadata', 'background'] as const;
export type IoClass = (typeof IO_CLASSES)[number];
/** The classes that move the data of clients. */
export const CLIENT_DATA_IO_CLASSES: readonly IoClass[] = ['read', 'write', 'sync', 'writeback'];

/**
 * The slots of each class. Reads and syncs need many, because an SSD serves them in parallel and a journal commits them
 * together. Writeback has few, because a sync must wait for all writeback that has begun.
 */
const MAX_SLOTS: Readonly<Record<IoClass, number>> = {
  read: 32,
  write: 8,
  sync: 16,
  writeback: 2,
  metadata: 8,
  background: 4,
};
const MAX_TOTAL_SLOTS = Object.values(MAX_SLOTS).reduce((sum, slots) => sum + slots);

/** A hard disk transfers about this much in the time of a seek. */
export const SEEK_EQUIVALENT_BYTES = 1024 * 1024;
/** The share of a disk's time that background work gets while clients use the disk. */
const BACKGROUND_SHARE = 1 / 4;
/** A background request starts after this time in the queue, whatever its share. */
const BACKGROUND_DEADLINE_MS = 2000;
/** The same for a bulk request. With a short deadline, a few copies at once would take the whole disk. */
const BULK_DEADLINE_MS = 10_000;
/** Short pauses are added up, because a timer cannot wait for a fraction of a millisecond. */
const MIN_PAUSE_MS = 4;

/** The number of concurrent requests of a class, on a disk that may occupy `threads` threads. At least 1. */
export function maxConcurrentDiskRequests(ioClass: IoClass, threads: number): number {
  return Math.max(1, Math.floor(MAX_SLOTS[ioClass] * Math.min(1, threads / MAX_TOTAL_SLOTS)));
}

/** The cost of a request that transfers `bytes`, in seeks. */
export function ioCostInSeeks(bytes: number): number {
  return 1 + bytes / SEEK_EQUIVALENT_BYTES;
}

/** True if a request of this size spends most of its time on the transfer, such as a window of a copy. */
export function isBulkIo(bytes: number): boolean {
  return bytes > SEEK_EQUIVALENT_BYTES;
}

/**
 * How long (ms) a background request that transfers `bytes` waits for its share at most.
 * @param stallMs half the socket timeout, which the receiver of a copy must not reach
 */
export function maxBackgroundIoWaitMs(bytes: number, stallMs: number): number {
  return Math.min(isBulkIo(bytes) ? BULK_DEADLINE_MS : BACKGROUND_DEADLINE_MS, stallMs / 3);
}

/**
 * Estimates the disk time (ms) of one request, as its share of the time in which it ran beside others.
 * @param totalCost the cost of all requests that were running on the disk, including this one
 */
export function estimateDiskServiceMs(durationMs: number, cost: number, totalCost: number): number {
  // On average, the request that the disk was serving at the start was half done.
  return (durationMs * cost) / Math.max(cost, totalCost - 1 / 2);
}

/**
 * The earliest start of the next background request on a disk that clients use, after one has completed. All times are
 * monotonic ms.
 * @param previousMs the last result
 */
export function nextBackgroundIoStartMs(previousMs: number, startMs: number, serviceMs: number, nowMs: number): number {
  return Math.min(Math.max(previousMs, startMs) + serviceMs / BACKGROUND_SHARE, nowMs + BACKGROUND_DEADLINE_MS);
}

/** How long (ms) background work must pause for a result of {@link nextBackgroundIoStartMs}; 0 if it may continue. */
export function backgroundIoPauseMs(nextStartMs: number, nowMs: number): number {
  return nextStartMs - nowMs < MIN_PAUSE_MS ? 0 : nextStartMs - nowMs;
}

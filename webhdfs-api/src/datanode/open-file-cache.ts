import type { Clock } from '@rfs/base/env';
import type { ReadableFile } from '../operations/index.js';

/** How long a list of blocks is used for later requests. If a replica has been removed since, the reader skips it. */
const CACHE_TTL_MS = 5000;
const MAX_CACHED_FILES = 256;

/** A file that is open for reading. Any number of requests may read it at the same time. */
export interface SharedReadableFile extends ReadableFile {
  /** True when the file was not being written when it was opened, so its length and blocks do not change. */
  readonly isClosed: boolean;
}

interface CacheEntry {
  readonly file: Promise<SharedReadableFile>;
  readonly untilMs: number;
}

/**
 * Caches files that were opened recently, by the path and the namenode's redirect. For every seek, Hadoop's client sends
 * a new request to the address of the redirect. With this cache, only the first of these requests asks a namenode.
 * A later redirect never gets a cached file. The state id could not serve as the key, because a change in another
 * nameservice does not raise it.
 */
export class OpenFileCache {
  private readonly openFile: (path: string) => Promise<SharedReadableFile>;
  private readonly clock: Clock;
  /** The oldest entry is first. */
  private readonly entries = new Map<string, CacheEntry>();

  constructor(openFile: (path: string) => Promise<SharedReadableFile>, clock: Clock) {
    this.openFile = openFile;
    this.clock = clock;
  }

  /** @param redirectId undefined if there was no redirect, and then no cached file is surely new enough */
  async open(path: string, redirectId: string | undefined): Promise<ReadableFile> {
    if (redirectId === undefined) return this.openFile(path);
    const key = `${redirectId} ${path}`;
    const cached = this.entries.get(key);
    if (cached !== undefined && cached.untilMs > this.clock.monotonicMs()) return cached.file;
    const entry = { file: this.openFile(path), untilMs: this.clock.monotonicMs() + CACHE_TTL_MS };
    this.entries.delete(key);
    this.entries.set(key, entry);
    if (this.entries.size > MAX_CACHED_FILES) this.entries.delete(this.entries.keys().next().value!);
    let isClosed = false;
    try {
      const file = await entry.file;
      isClosed = file.isClosed;
      return file;
    } finally {
      if (!isClosed && this.entries.get(key) === entry) this.entries.delete(key);
    }
  }
}

import type { Clock } from '@rfs/base/env';
import type { ReadableFile } from '../operations/index.js';

/** How long a list of blocks is used for later requests. If a replica has been removed since, the reader skips it. */
const KEPT_MS = 5000;
const MAX_KEPT = 256;

/** A file that is open for reading. Any number of requests may read it at the same time. */
export interface SharedFile extends ReadableFile {
  /** True when the file was not being written when it was opened, so its length and blocks do not change. */
  readonly isClosed: boolean;
}

interface Kept {
  readonly file: Promise<SharedFile>;
  readonly untilMs: number;
}

/**
 * Caches files that were opened recently. The key is the path and the state of the namespace at the time of the
 * namenode's redirect. For every seek, Hadoop's client sends a new request to the address of the redirect. With this
 * cache, only the first of these requests asks a namenode. When the file changes, later redirects contain another
 * state, so they never use an old list of blocks.
 */
export class OpenFiles {
  private readonly openFile: (path: string) => Promise<SharedFile>;
  private readonly clock: Clock;
  /** The oldest entry is first. */
  private readonly kept = new Map<string, Kept>();

  constructor(openFile: (path: string) => Promise<SharedFile>, clock: Clock) {
    this.openFile = openFile;
    this.clock = clock;
  }

  /** @param stateId the state id of the redirect; -1 if there was none, and then no cached file is surely new enough */
  async open(path: string, stateId: number): Promise<ReadableFile> {
    if (stateId < 0) return this.openFile(path);
    const key = `${stateId} ${path}`;
    const known = this.kept.get(key);
    if (known !== undefined && known.untilMs > this.clock.monotonicMs()) return known.file;
    const kept = { file: this.openFile(path), untilMs: this.clock.monotonicMs() + KEPT_MS };
    this.kept.delete(key);
    this.kept.set(key, kept);
    if (this.kept.size > MAX_KEPT) this.kept.delete(this.kept.keys().next().value!);
    let isClosed = false;
    try {
      const file = await kept.file;
      isClosed = file.isClosed;
      return file;
    } finally {
      if (!isClosed && this.kept.get(key) === kept) this.kept.delete(key);
    }
  }
}

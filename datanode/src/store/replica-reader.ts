import type { BlockId } from '@rfs/base/ids';
import type { Block } from './block.js';
import { readLastChunk } from './content/tail.js';
import type { FileSystem } from './disk/files.js';
import type { ReplicaFileCache } from './replica-file-cache.js';
import { closeFiles, openFiles, type ReplicaFiles } from './replica-files.js';
import type { PortableView, ReadRequest, ReplicaLocation } from './replica-location.js';

/** The files may move to another directory, or get another name, between the answer of the main thread and their opening. */
const MAX_ATTEMPTS = 3;

export interface LastChunk {
  readonly bytes: Uint8Array;
  readonly crc: number;
}

/** A replica that is open for reading. Data below `endBytes` does not change, even if more is appended. */
export interface ReadableReplica extends ReplicaFiles {
  /**
   * The last, partial chunk of the first `endBytes` bytes with its checksum, even while data is appended; null when it
   * is damaged.
   */
  lastChunk(endBytes: number): Promise<LastChunk | null>;
  readonly view: PortableView;
  /**
   * How many bytes readers may see as long as nobody recovers the block. A recovery may cut off and rewrite the bytes
   * after these.
   */
  readonly steadyBytes: number;
  readonly endBytes: number;

  /** Must be called at the end. Nobody may use the files through this object after it. */
  close(): Promise<void>;
}

/** What readers need of the main thread. */
export interface ReplicaLocator {
  readonly poolId: string;
  locate(request: ReadRequest): Promise<ReplicaLocation>;
  /** Runs `action` while no other operation on the block runs. */
  serialized<T>(blockId: BlockId, action: () => Promise<T>): Promise<T>;
}

/** Opens replicas for the readers on one worker. */
export class ReplicaReaders {
  private readonly files: FileSystem;
  private readonly cache: ReplicaFileCache;
  private readonly locator: ReplicaLocator;

  constructor(files: FileSystem, cache: ReplicaFileCache, locator: ReplicaLocator) {
    this.files = files;
    this.cache = cache;
    this.locator = locator;
  }

  /** True when the replica can be read without a question to the main thread. */
  isKept(block: Block): boolean {
    return this.keptLocation(block) !== undefined;
  }

  /**
   * Opens the replica of a block. Throws like `readableView`, and the disk's error.
   * @param untilBytes how many bytes must be on disk; if there are fewer, this waits for them
   * @param afresh true to open the files that the disk has now, even if an earlier reader's are still open
   */
  async open(block: Block, untilBytes: number, afresh = false): Promise<ReadableReplica> {
    for (let attempt = 1; ; attempt++) {
      const kept = afresh ? undefined : this.keptLocation(block);
      const location = kept ?? (await this.locator.locate({ block, untilBytes, settled: attempt > 1 }));
      try {
        return await this.openAt(location, afresh);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  }

  private keptLocation({ poolId, blockId, generationStamp }: Block): ReplicaLocation | undefined {
    const location = poolId === this.locator.poolId ? this.cache.locationOf(blockId) : undefined;
    return location !== undefined && location.view.generationStamp >= generationStamp ? location : undefined;
  }

  private async openAt(location: ReplicaLocation, afresh: boolean): Promise<ReadableReplica> {
    const { cache, locator } = this;
    const { view } = location;
    const open = () => openFiles(this.files, location.paths, location.finalizedBytes);
    const shared = afresh || location.version === null ? null : cache.acquire(location, open);
    let files: ReplicaFiles;
    try {
      files = await (shared?.opened ?? open());
    } catch (error) {
      if (shared !== null) cache.release(shared);
      throw error;
    }
    const { data, meta, format } = files;
    return {
      data,
      meta,
      format,
      view,
      steadyBytes: view.visibleBytes ?? 0,
      endBytes: view.onDiskBytes,
      lastChunk: async (endBytes) =>
        meta && locator.serialized(view.blockId, () => readLastChunk(data, meta, format, endBytes)),
      close: async () => (shared === null ? closeFiles(files) : cache.release(shared)),
    };
  }
}

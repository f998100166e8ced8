import type { BlockId } from '@rfs/base/ids';
import { Step, type StepTimer } from '@rfs/base/slow-operations';
import type { Block } from './block.js';
import { readLastChunk } from './content/last-chunk.js';
import type { FileSystem } from './disk/file-system.js';
import type { ReplicaFileCache } from './replica-file-cache.js';
import { closeReplicaFiles, openReplicaFiles, type ReplicaFiles } from './replica-files.js';
import {
  FinalizedReplicaLookup,
  type LocateReplicaRequest,
  type ReplicaLocation,
  type SerializableReplicaView,
} from './replica-location.js';

/** The files may be moved or renamed between the main thread's response and the attempt to open them. */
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
  readonly view: SerializableReplicaView;
  /** The path of the data file when it was opened. */
  readonly path: string;
  /** The number of bytes that a block recovery cannot change. A recovery may truncate and rewrite later bytes. */
  readonly steadyBytes: number;
  readonly endBytes: number;

  /** Must be called when reading is done. The files must not be used through this object afterwards. */
  close(): Promise<void>;
}

/** What readers need of the main thread. */
export interface ReplicaLocator {
  readonly poolId: string;
  locate(request: LocateReplicaRequest): Promise<ReplicaLocation>;
  /** Reports that the files of a replica could not be opened. The main thread decides what the error proves. */
  openFailed(block: Block, error: Error): Promise<void>;
  /** Runs `action` while no other operation on the block runs. */
  serialized<T>(blockId: BlockId, action: () => Promise<T>): Promise<T>;
}

/** Opens replicas for the readers on one worker. */
export class ReplicaReaderFactory {
  private readonly files: FileSystem;
  private readonly cache: ReplicaFileCache;
  private readonly locator: ReplicaLocator;
  private readonly finalized: FinalizedReplicaLookup;

  constructor(files: FileSystem, cache: ReplicaFileCache, locator: ReplicaLocator) {
    this.files = files;
    this.cache = cache;
    this.locator = locator;
    this.finalized = new FinalizedReplicaLookup(cache.versions);
  }

  /** True when the replica can be read without a call to the main thread. */
  isKnown(block: Block): boolean {
    return this.knownLocation(block) !== undefined;
  }

  /**
   * Opens the replica of a block. Throws like `readableReplicaView`, and the disk's error, which is reported first.
   * @param untilBytes how many bytes must be on disk; if there are fewer, this waits for them
   * @param afresh true to bypass the cache of open files
   * @param timer is left in the step `disk`
   */
  async open(block: Block, untilBytes: number, afresh = false, timer?: StepTimer): Promise<ReadableReplica> {
    for (let attempt = 1; ; attempt++) {
      const known = attempt === 1 ? this.knownLocation(block) : undefined;
      if (known === undefined) timer?.enter(Step.mainThread);
      const location = known ?? (await this.locator.locate({ block, untilBytes, settled: attempt > 1 }));
      this.finalized.learn(location);
      timer?.enter(Step.disk);
      try {
        return await this.openAt(location, afresh);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT' && attempt < MAX_ATTEMPTS) continue;
        await this.locator.openFailed(block, error as Error);
        throw error;
      }
    }
  }

  private knownLocation(block: Block): ReplicaLocation | undefined {
    return block.poolId === this.locator.poolId ? this.finalized.find(block) : undefined;
  }

  private async openAt(location: ReplicaLocation, afresh: boolean): Promise<ReadableReplica> {
    const { cache, locator } = this;
    const { view } = location;
    const open = () => openReplicaFiles(this.files, location.paths, location.finalizedBytes);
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
      path: location.paths.data,
      steadyBytes: view.visibleBytes ?? 0,
      endBytes: view.onDiskBytes,
      lastChunk: async (endBytes) =>
        meta && readLastChunk((read) => locator.serialized(view.blockId, read), data, meta, format, endBytes),
      close: async () => (shared === null ? closeReplicaFiles(files) : cache.release(shared)),
    };
  }
}

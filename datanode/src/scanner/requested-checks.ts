import type { BlockId } from '@rfs/base/ids';
import type { ReplicaStore } from '../store/index.js';
import type { ReplicaCheck, VerifiedReplica } from './replica-check.js';

/** More checks than this do not wait. A namenode that gets no result asks again. */
const WAITING_LIMIT = 10_000;

export interface RequestedChecksOptions {
  readonly store: ReplicaStore;
  readonly check: ReplicaCheck;
  readonly onVerified: (replica: VerifiedReplica) => void;
}

/**
 * Runs the checks that a namenode orders when the replicas of a block differ. They run at once, one after another and
 * at full speed, even if the block scanner is off or has just checked the same replica.
 */
export class RequestedChecks {
  private readonly options: RequestedChecksOptions;
  private readonly waiting = new Set<BlockId>();
  private running: Promise<void> | null = null;
  private readonly stopped = new AbortController();

  constructor(options: RequestedChecksOptions) {
    this.options = options;
  }

  add(blockId: BlockId): void {
    if (this.stopped.signal.aborted || this.waiting.size >= WAITING_LIMIT) return;
    this.waiting.add(blockId);
    this.running ??= this.work();
  }

  /** Resolves when no read is running any more. */
  async stop(): Promise<void> {
    this.stopped.abort();
    this.waiting.clear();
    await this.running;
  }

  private async work(): Promise<void> {
    const { store, check, onVerified: sound } = this.options;
    for (const blockId of this.waiting) {
      this.waiting.delete(blockId);
      const volume = store.view(blockId)?.volume;
      if (volume === undefined || volume.failure !== null) continue;
      try {
        const replica = await check.check(blockId, volume, { signal: this.stopped.signal });
        if (replica !== null) sound(replica);
      } catch (error) {
        store.diskError(volume, error as Error);
      }
    }
    this.running = null;
  }
}

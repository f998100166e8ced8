import type { BlockId } from '@rfs/base/ids';
import { type Block, finalizeIfComplete, type ReplicaStore } from '../store/index.js';
import type { ReplicaVerifier, VerifiedReplica } from './replica-verifier.js';

/** The maximum number of queued checks. A namenode that receives no result repeats its request. */
const WAITING_LIMIT = 10_000;

export interface OnDemandVerifierOptions {
  readonly store: ReplicaStore;
  readonly check: ReplicaVerifier;
  readonly onVerified: (replica: VerifiedReplica) => void;
}

/**
 * Runs the checks that a namenode requests, and those of replicas that a power loss may have torn. They run at once, one
 * after another and at full speed, even if the block scanner is off or has just checked the same replica.
 */
export class OnDemandVerifier {
  private readonly options: OnDemandVerifierOptions;
  /** The queued checks. The value is the namenode's version of the block, if a namenode requested the check. */
  private readonly waiting = new Map<BlockId, Block | undefined>();
  private running: Promise<void> | null = null;
  private readonly stopped = new AbortController();

  constructor(options: OnDemandVerifierOptions) {
    this.options = options;
  }

  /** Checks the replica of a block that the namenode has committed. A whole replica in `rbw` is finalized first. */
  add(block: Block): void {
    if (this.waiting.size < WAITING_LIMIT) this.enqueue(block.blockId, block);
  }

  /** Checks finalized replicas. The queue limit does not apply. */
  addFinalized(blockIds: readonly BlockId[]): void {
    for (const blockId of blockIds) this.enqueue(blockId, undefined);
  }

  /** Resolves when no read is running any more. */
  async stop(): Promise<void> {
    this.stopped.abort();
    this.waiting.clear();
    await this.running;
  }

  private enqueue(blockId: BlockId, committed: Block | undefined): void {
    if (this.stopped.signal.aborted) return;
    this.waiting.set(blockId, committed);
    // Deferred, because an empty run would finish before `running` is assigned, and no later run would start.
    this.running ??= Promise.resolve().then(() => this.work());
  }

  private async work(): Promise<void> {
    const { store, check, onVerified: sound } = this.options;
    for (const [blockId, committed] of this.waiting) {
      this.waiting.delete(blockId);
      const volume = store.view(blockId)?.volume;
      if (volume === undefined || volume.failure !== null) continue;
      try {
        if (committed !== undefined) await finalizeIfComplete(store, committed);
        const replica = await check.check(blockId, volume, { signal: this.stopped.signal });
        if (replica !== null && (committed !== undefined || volume.damaged.blocks.has(blockId))) sound(replica);
      } catch (error) {
        store.diskError(volume, error as Error);
      }
    }
    this.running = null;
  }
}

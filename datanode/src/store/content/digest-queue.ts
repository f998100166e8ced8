import type { Block } from '../block.js';

import type { ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';
import { recordDigest } from '../writing/finalize.js';

/**
 * Computes the digests that could not be computed while writing: those of replicas that were appended to, recovered or
 * left by a crash. They are computed one after another, because this is not urgent.
 */
export class DigestQueue {
  private readonly store: ReplicaStore;
  private readonly failed: (block: Block, error: Error) => void;
  private readonly waiting = new Map<number, Block>();
  private running: Promise<void> | null = null;
  private readonly stopped = new AbortController();

  /** @param failed called when the replica could not be read, or does not match its checksums */
  constructor(store: ReplicaStore, failed: (block: Block, error: Error) => void) {
    this.store = store;
    this.failed = failed;
  }

  /** Requests the digest of a replica. A newer generation stamp of the same block replaces an older one. */
  enqueue(block: Block): void {
    if (this.stopped.signal.aborted) return;
    this.waiting.set(block.blockId, block);
    this.running ??= this.work();
  }

  /** Resolves when the queue is empty. */
  async idle(): Promise<void> {
    await this.running;
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    this.waiting.clear();
    await this.running;
  }

  private async work(): Promise<void> {
    for (const block of this.waiting.values()) {
      this.waiting.delete(block.blockId);
      try {
        await this.digestBlock(block);
      } catch (error) {
        // A replica that has changed during the read may seem too short.
        if (this.current(block) !== null) this.failed(block, error as Error);
      }
    }
    this.running = null;
  }

  private async digestBlock(block: Block): Promise<void> {
    const view = this.current(block);
    if (view === null) return;
    const paths = this.store.pathsAt(view.volume, view.blockId, view.generationStamp);
    const verdict = await this.store.runJob(
      'verify',
      { paths, lengthBytes: view.lengthBytes, recorded: null },
      { signal: this.stopped.signal },
    );
    // A digest of damaged data would contradict those of the good replicas, and so prevent the repair.
    if (verdict.kind === 'damaged') throw new Error(verdict.detail);
    await this.store.serialized(block.blockId, async (locked) => {
      const now = this.current(block);
      if (now !== null) await recordDigest(locked, now, verdict.digest);
    });
  }

  private current(block: Block): ReplicaView | null {
    const view = this.store.view(block.blockId);
    const same = view?.state === 'FINALIZED' && view.generationStamp === block.generationStamp;
    return same && !this.stopped.signal.aborted ? view : null;
  }
}

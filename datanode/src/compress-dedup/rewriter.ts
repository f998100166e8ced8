import { LruCache } from '@rfs/base/collections';
import { BandwidthThrottler } from '@rfs/base/env';
import { RfsRewriteOutcomeProto as Outcome, type RfsCodecProto } from '@rfs/protocol/messages';

import { type Block, formatBlock, type ReplicaStore, type Volume, waitForJobThrottle } from '../store/index.js';
import { deduplicateReplica } from './deduplicate.js';
import type { ReplicaRewriteContext } from './rewrite.js';
import { setReplicaCompression } from './set-compression.js';

/** How long a call waits for the end of its rewrite. */
const WAIT_MS = 5000;
/** The maximum number of queued rewrites. Additional callers must retry. */
const MAX_WAITING = 64;
/** The maximum number of results retained for callers that have not polled yet. */
const MAX_RESULTS = 1024;
/** The syncs and renames of a rewrite count as this many bytes, so that small replicas do not keep the disks busy. */
const REWRITE_COST_BYTES = 256 * 1024;
/** A rewrite reads the replica, and then its result. */
const PASSES = 2;

/**
 * Compresses, decompresses and deduplicates replicas on request, one at a time and at a limited rate. All requests are
 * idempotent. A rewrite that resolves to RUNNING continues, and the caller repeats the request to get the result.
 */
export class CompressDedupRewriter {
  private readonly context: ReplicaRewriteContext;
  private readonly suspect: (block: Block, volume: Volume) => void;
  private readonly stopped = new AbortController();
  private readonly rewrites = new LruCache<string, Promise<Outcome>>(MAX_RESULTS);
  private waiting = 0;
  private last: Promise<void> = Promise.resolve();

  /**
   * @param bytesPerSecond counts the lengths of the replicas
   * @param suspect is called for replicas that could not be rewritten, because damage may be the cause
   */
  constructor(store: ReplicaStore, bytesPerSecond: number, suspect: (block: Block, volume: Volume) => void) {
    const throttle = new BandwidthThrottler(store.clock, PASSES * bytesPerSecond);
    this.context = { store, pace: { throttle, signal: this.stopped.signal } };
    this.suspect = suspect;
  }

  /** See {@link setReplicaCompression}. */
  setCodec(block: Block, codec: RfsCodecProto): Promise<Outcome> {
    return this.request(`${formatBlock(block)} as ${codec}`, [block], () =>
      setReplicaCompression(this.context, block, codec),
    );
  }

  /** See {@link deduplicateReplica}. */
  share(block: Block, source: Block): Promise<Outcome> {
    const key = `${formatBlock(block)} with ${formatBlock(source)}`;
    return this.request(key, [block, source], () => deduplicateReplica(this.context, block, source));
  }

  /** Aborts all rewrites. */
  async stop(): Promise<void> {
    this.stopped.abort(new Error('the datanode is stopping'));
    await this.last;
  }

  private async request(key: string, blocks: readonly Block[], work: () => Promise<Outcome>): Promise<Outcome> {
    const rewrite = this.rewrites.get(key) ?? (this.waiting < MAX_WAITING ? this.enqueue(key, blocks, work) : null);
    const hasEnded = await new Promise<boolean>((resolve) => {
      const timer = this.context.store.clock.setTimer(WAIT_MS, () => resolve(false));
      const end = (): void => {
        timer.cancel();
        resolve(true);
      };
      rewrite?.then(end, end);
    });
    if (rewrite === null || !hasEnded) return Outcome.RUNNING;
    this.rewrites.delete(key);
    return rewrite;
  }

  private enqueue(key: string, blocks: readonly Block[], work: () => Promise<Outcome>): Promise<Outcome> {
    const rewrite = this.last.then(() => waitForJobThrottle(this.context.pace, PASSES * REWRITE_COST_BYTES)).then(work);
    this.waiting++;
    this.rewrites.set(key, rewrite);
    const ended = (outcome: Outcome | Error): void => {
      this.waiting--;
      // A successful result is not cached, so a later request checks the replica's current state.
      if (outcome === Outcome.DONE) this.rewrites.delete(key);
      else if (outcome !== Outcome.INCOMPRESSIBLE && outcome !== Outcome.UNSHAREABLE) this.markSuspect(blocks);
    };
    this.last = rewrite.then(ended, ended);
    return rewrite;
  }

  private markSuspect(blocks: readonly Block[]): void {
    for (const block of blocks) {
      const view = this.context.store.viewInPool(block);
      if (view?.generationStamp === block.generationStamp) this.suspect(block, view.volume);
    }
  }
}

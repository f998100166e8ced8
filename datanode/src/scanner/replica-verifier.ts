import { FailureError } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import {
  type Block,
  formatBlock,
  isMediaError,
  type JobThrottle,
  type ReplicaStore,
  type ReplicaVerifyResult,
  type ReplicaView,
  recordDigest,
  subdirOf,
  type Volume,
  waitForJobThrottle,
} from '../store/index.js';
import type { ScanCounters } from './counters.js';

/**
 * The cost of opening two files, in bytes charged to the throttle. Otherwise many small replicas would cost nothing.
 */
export const OPEN_COST_BYTES = 8192;

export interface ReplicaVerifierOptions {
  readonly store: ReplicaStore;
  readonly log: Logger;
  readonly counters: ScanCounters;
  readonly reportBad: (block: Block, volume: Volume) => void;
  /** Called when a file of the replica is missing. */
  readonly filesMissing: (blockId: BlockId, volume: Volume) => Promise<void>;
}

/** A replica that was read and is good. */
export interface VerifiedReplica {
  readonly block: Block;
  readonly volume: Volume;
  readonly digest: Uint8Array;
}

/** Checks single replicas and reports the damaged ones. Computes missing digests. */
export class ReplicaVerifier {
  private readonly options: ReplicaVerifierOptions;

  constructor(options: ReplicaVerifierOptions) {
    this.options = options;
  }

  /**
   * Reads a finalized replica on the volume, if the volume has one of this block.
   * @returns null unless the whole replica was read and is good
   */
  async check(blockId: BlockId, volume: Volume, pace: JobThrottle): Promise<VerifiedReplica | null> {
    const { store, counters } = this.options;
    const view = store.view(blockId);
    // Replicas that are not in memory are handled by the directory scanner.
    if (view?.state !== 'FINALIZED' || view.volume !== volume) return null;
    const { generationStamp, lengthBytes } = view;
    const block: Block = { poolId: store.poolId, blockId, generationStamp, lengthBytes };
    const recorded = await volume.catalog.find(subdirOf(blockId), blockId, generationStamp);
    let verdict: ReplicaVerifyResult;
    try {
      await waitForJobThrottle(pace, OPEN_COST_BYTES);
      const paths = store.pathsAt(volume, blockId, generationStamp);
      verdict = await store.runJob('verify', { paths, lengthBytes, recorded }, pace);
    } catch (error) {
      if (!pace.signal?.aborted && this.isUnchanged(view))
        await this.couldNotRead(block, volume, error as NodeJS.ErrnoException);
      return null;
    }
    if (!this.isUnchanged(view)) return null;
    if (verdict.kind === 'damaged') {
      this.report(block, volume, verdict.detail);
      return null;
    }
    counters.verified++;
    counters.verifiedBytes += lengthBytes;
    const { digest } = verdict;
    if (recorded === null) await this.record(view, digest);
    return this.isUnchanged(view) ? { block, volume, digest } : null;
  }

  private async record(view: ReplicaView, digest: Uint8Array): Promise<void> {
    const { store } = this.options;
    await store.serialized(view.blockId, async (locked) => {
      if (this.isUnchanged(view)) await recordDigest(locked, view, digest);
    });
  }

  /** A replica that was deleted, appended to or recovered during the read may seem damaged. */
  private isUnchanged(view: ReplicaView): boolean {
    const now = this.options.store.view(view.blockId);
    return (
      view.volume.failure === null &&
      now?.state === 'FINALIZED' &&
      now.volume === view.volume &&
      now.generationStamp === view.generationStamp &&
      now.lengthBytes === view.lengthBytes
    );
  }

  private async couldNotRead(block: Block, volume: Volume, error: NodeJS.ErrnoException): Promise<void> {
    const { store, log, counters, filesMissing } = this.options;
    if (isMediaError(error)) store.diskError(volume, error);
    if (error.code === 'ENOENT') {
      await filesMissing(block.blockId, volume);
    } else if (isMediaError(error) || error instanceof FailureError) {
      // A bad sector, or an invalid header of the checksums.
      this.report(block, volume, error.message);
    } else {
      counters.unread++;
      log.warn('a replica could not be read by the scan', {
        block: formatBlock(block),
        directory: volume.directory,
        error,
      });
    }
  }

  private report(block: Block, volume: Volume, detail: string): void {
    const { log, counters, reportBad } = this.options;
    counters.damaged++;
    log.warn('the scan found a damaged replica', { block: formatBlock(block), directory: volume.directory, detail });
    reportBad(block, volume);
  }
}

import { type Clock, PeriodicTask } from '@rfs/base/env';
import { RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import type { RpcCaller } from '@rfs/protocol/rpc';
import { type Block, deleteReplica, type ReplicaStore, type UnfinalizedReplica } from '../store/index.js';
import { WriterCheckBatcher } from './writer-check-batcher.js';
import { requestWriterStatus } from './writer-status.js';

/** How often the writers of unfinalized replicas that have grown are checked. */
const RECHECK_INTERVAL_MS = 30_000;

export interface ClientWriterChecksOptions {
  readonly clock: Clock;
  readonly store: () => ReplicaStore;
  /** The namenodes of each nameservice, in the order in which they are asked about this block. */
  readonly namenodes: (block: Block) => readonly (readonly RpcCaller[])[];
  /** Called after `isFailing` has changed. */
  readonly onFailingChanged: () => void;
}

/**
 * Asks the namenodes whether a user is still writing a block, because a block token stays valid after the file is closed
 * (docs/contributing/security.md#former-writers).
 */
export class ClientWriterChecks {
  /** True if no namenode has responded to the latest check. */
  isFailing = false;
  private readonly options: ClientWriterChecksOptions;
  /** The replicas that clients have opened, with the length that each had while its user was known to be the writer. */
  private readonly watched = new WeakMap<UnfinalizedReplica, { readonly user: string; confirmedBytes: number }>();
  private readonly batchers = new WeakMap<RpcCaller, WriterCheckBatcher>();
  private readonly rechecks: PeriodicTask;

  constructor(options: ClientWriterChecksOptions) {
    this.options = options;
    this.rechecks = new PeriodicTask(options.clock, RECHECK_INTERVAL_MS, ({ signal }) => this.recheck(signal));
  }

  /** True if the user is writing the block, with this generation stamp or an older one. Undefined if no namenode says. */
  async isWriter(block: Block, user: string): Promise<boolean | undefined> {
    const { clock, store, namenodes, onFailingChanged } = this.options;
    const { poolId, blockId, generationStamp } = block;
    const replica = store().openReplica(blockId);
    const batchers = namenodes(block).map((peers) => peers.map((namenode) => this.batcherOf(namenode)));
    // The length is left out: a client chooses it, and an invalid one must not fail the other checks of a batch.
    const status = await requestWriterStatus(clock, batchers, { block: { poolId, blockId, generationStamp }, user });
    if (this.isFailing !== (status === undefined)) {
      this.isFailing = status === undefined;
      onFailingChanged();
    }
    if (status === WriterStatus.COMPLETED && replica !== undefined && this.watched.has(replica))
      void this.deleteLate(replica, block);
    return status === undefined ? undefined : status === WriterStatus.WRITING;
  }

  /** Checks the writer of a replica from time to time, in case the replica is never finalized. */
  watch(replica: UnfinalizedReplica, user: string): void {
    this.watched.set(replica, { user, confirmedBytes: -1 });
    this.rechecks.start();
  }

  stop(): void {
    this.rechecks.stop();
  }

  private batcherOf(namenode: RpcCaller): WriterCheckBatcher {
    const batcher = this.batchers.get(namenode) ?? new WriterCheckBatcher(this.options.clock, namenode);
    this.batchers.set(namenode, batcher);
    return batcher;
  }

  private async recheck(signal: AbortSignal): Promise<void> {
    const store = this.options.store();
    for (const replica of [...store.openReplicas()]) {
      if (signal.aborted) return;
      const watch = this.watched.get(replica);
      if (watch === undefined) continue;
      const { blockId, generationStamp, receivedBytes: lengthBytes } = replica;
      const isConfirmed = lengthBytes === watch.confirmedBytes;
      if (!store.has(replica) || replica.state !== 'RBW' || (isConfirmed && replica.owner === null)) {
        this.watched.delete(replica);
      } else if (!isConfirmed) {
        const block = { poolId: store.poolId, blockId, generationStamp, lengthBytes };
        if (await this.isWriter(block, watch.user)) watch.confirmedBytes = lengthBytes;
      }
    }
  }

  /**
   * Deletes a replica that was still being written when its block was complete. A client completes a block only after its
   * pipeline has finalized it. After a restart, the replica would pass for one whose finalization a power loss has undone.
   */
  private async deleteLate(replica: UnfinalizedReplica, { blockId, generationStamp }: Block): Promise<void> {
    const store = this.options.store();
    const isLate = () => store.has(replica) && replica.state === 'RBW' && replica.generationStamp === generationStamp;
    if (!isLate()) return;
    await store
      .withoutWriter(blockId, async (locked) => {
        if (isLate()) await deleteReplica(locked, store.view(blockId)!, false);
      })
      .catch((error: Error) => store.diskError(replica.volume, error));
  }
}

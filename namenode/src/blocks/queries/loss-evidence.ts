import type { BlockId } from '@rfs/base/ids';
import { StoredBlockState } from '../../namespace/index.js';
import type { BlockManagerContext } from '../context.js';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { PendingDatanodeMessages } from '../reports/pending-messages.js';
import { findNewerStampReplicas } from './newer-replicas.js';

/**
 * What the leader knows about the replicas on a storage.
 * - `reported`: the block map has them all, and clients can read them.
 * - `unreported`: the datanode responds, but a full report is outstanding.
 * - `unverified`: the datanode has reported a saved replica map, and is still comparing it with the disk.
 * - `incomplete`: the datanode could not load some replicas, so its reports lack them.
 * - `maintenance`: the datanode responds, but clients are not sent to it.
 * - `unavailable`: the datanode does not respond, or the disk has failed or is no longer listed.
 */
export type StorageReportState =
  | 'reported'
  | 'unreported'
  | 'unverified'
  | 'incomplete'
  | 'maintenance'
  | 'unavailable';

/** Tells whether the block map proves the loss of a block. Valid only on a leader that has checked all blocks. */
export class BlockLossEvidence {
  private readonly context: BlockManagerContext;
  private readonly messages: PendingDatanodeMessages;

  constructor(context: BlockManagerContext, messages: PendingDatanodeMessages) {
    this.context = context;
    this.messages = messages;
  }

  /** False for a storage in the state `unavailable`. */
  isAvailable({ health, datanode }: DatanodeStorageInfo): boolean {
    const { nowMs, config, repairs } = this.context;
    // An unresponsive datanode may have completed a copy for which the namenode no longer waits.
    if (health === 'FAILED' || repairs.isUnresponsive(datanode)) return false;
    return !datanode.isShuttingDown && !datanode.isStale(nowMs, config.staleIntervalMs);
  }

  stateOf(storageId: string): StorageReportState {
    const storage = this.context.table.withId(storageId);
    if (storage === undefined || !this.isAvailable(storage)) return 'unavailable';
    if (storage.datanode.adminState === 'IN_MAINTENANCE') return 'maintenance';
    if (storage.hasSkippedReplicas) return 'incomplete';
    if (storage.isUnverified) return 'unverified';
    return storage.reportCount === 0 || storage.contentsStale ? 'unreported' : 'reported';
  }

  /** True for a complete block with a good replica, or with enough good internal blocks to decode it. */
  isIntact(block: BlockId): boolean {
    const { map, low } = this.context;
    const slot = map.slotOf(block);
    return slot >= 0 && map.stateOf(slot) === StoredBlockState.COMPLETE && !low.isMissing(slot);
  }

  /** The reason why a block that is not intact may have a better replica, although all storages have reported. */
  doubtAbout(block: BlockId): string | undefined {
    if (this.isIntact(block)) return undefined;
    const { context } = this;
    const { map, pending } = context;
    const slot = map.slotOf(block);
    if (slot < 0 || map.isHinted(slot) || context.isPassive(slot))
      return 'is moving between nameservices, and its replicas are not confirmed yet. Try again';
    if (findNewerStampReplicas(context, this.messages, block) !== undefined)
      return 'has replicas that are newer than the namespace. See "rfs restore --report"';
    if (context.expectsReport(slot)) return 'is being copied or repaired. Try again';
    const target = pending.targetsOf(slot).find(({ datanode }) => datanode.alive && !context.isRunning(datanode));
    return target && `was being copied to ${target.datanode.hostAndPort}, which does not respond. Start that datanode`;
  }
}

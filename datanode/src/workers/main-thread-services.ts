import type { BandwidthThrottler, Clock } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import type { Block, ReplicaStore, Volume } from '../store/index.js';
import type { TransferCounters } from '../transfer/index.js';
import type { WorkerTaskDispatcher } from './task-dispatcher.js';

/** What the main thread needs to serve the workers' calls and to assign them tasks. */
export interface MainThreadServices {
  readonly store: ReplicaStore;
  readonly workers: WorkerTaskDispatcher;
  readonly clock: Clock;
  readonly log: Logger;
  readonly counters: TransferCounters;
  /** Limits the bandwidth of all moves of the balancer together. */
  readonly balancing: BandwidthThrottler;
  /** Called when a replica is damaged, to report it to the namenodes. */
  readonly reportBad: (block: Block, volume: Volume) => void;
  /** Called when another datanode's replica is damaged, to report it to the namenodes. */
  readonly reportRemoteBad: (block: Block, holder: DatanodeInfoProto) => void;
  /** Called when a pull has replaced a replica, before any other operation on the block. */
  readonly verified: (block: Block, volume: Volume, digest: Uint8Array) => void;
  /** Called when a replica may be damaged. A scan checks it before others. */
  readonly suspect: (block: Block, volume: Volume) => void;
  /** Called when a file of a finalized replica is missing on disk. */
  readonly filesMissing: (blockId: BlockId, volume: Volume) => void;
}

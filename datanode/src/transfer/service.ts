import type { LruCache } from '@rfs/base/collections';
import type { BandwidthThrottler, Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { ThreadChannel } from '@rfs/base/threads';
import type { Tracer } from '@rfs/base/tracing';
import type { DataConnectionContext } from '@rfs/protocol/transfer';
import type { DiskSet, FileSystem, ReplicaReaderFactory } from '../store/index.js';
import type { BlockAccessControl } from './access.js';
import type { RemoteBlockReaders } from './block-groups/remote-internal-blocks.js';
import type { TransferCounters, TransferLatencies } from './counters.js';
import type { FairShareScheduler } from './fair-share.js';
import type { MainThreadCalls } from './main-thread-calls.js';
import type { ActiveReplicaWrites } from './receiving/replica-in-pipeline.js';
import type { SilentSuccessorMonitor } from './receiving/silent-successors.js';

export interface TransferSettings {
  /** A transfer times out when nothing arrives for this long. */
  readonly readTimeoutMs: number;
  /** A receiver that reads nothing for this long has failed. */
  readonly writeTimeoutMs: number;
  /** How long a connection may be idle between two requests. */
  readonly keepaliveMs: number;
  /** dfs.datanode.slow.io.warning.threshold.ms. See `TransferTimer`. */
  readonly slowIoMs: number;
  readonly maxConnections: number;
  readonly maxMoves: number;
  readonly syncOnClose: boolean;
  /** The largest window that is read ahead of a stream, and whether data is evicted after its use. Clients may override them. */
  readonly readaheadBytes: number;
  readonly dropsBehindReads: boolean;
  readonly dropsBehindWrites: boolean;
  /** True if replicas on a client's favored datanodes are pinned (dfs.datanode.block-pinning.enabled). */
  readonly pinning: boolean;
  /** True to connect to other datanodes by host name. */
  readonly useHostname: boolean;
}

/** Everything that the operations of the data transfer protocol need. Each worker has its own. */
export interface DataTransferDeps {
  readonly poolId: string;
  readonly main: ThreadChannel<MainThreadCalls>;
  readonly readers: ReplicaReaderFactory;
  readonly writes: ActiveReplicaWrites;
  readonly successors: SilentSuccessorMonitor;
  readonly files: Pick<FileSystem, 'endOfIteration'>;
  readonly disks: Pick<DiskSet, 'latencyTotalsOf'>;
  readonly access: BlockAccessControl;
  readonly context: DataConnectionContext;
  readonly clock: Clock;
  readonly log: Logger;
  /** Undefined when traces are off. */
  readonly tracer: Tracer | undefined;
  readonly settings: TransferSettings;
  readonly counters: TransferCounters;
  readonly latencies: TransferLatencies;
  /** Limits the bandwidth of all moves of the balancer together. */
  readonly balancing: BandwidthThrottler;
  readonly shares: FairShareScheduler;
  /** For recent clients, whether their last stream from the start of a large block was read to its end. */
  readonly readsWholeBlocks: LruCache<string, boolean>;
  readonly internalBlocks: RemoteBlockReaders;
  /** True for the data port of a datanode of this cluster. No other address is connected to. */
  readonly isPeer: (host: string, port: number) => Promise<boolean>;
  /** The uuid by which other datanodes know this one. */
  readonly datanodeUuid: string;
  readonly dataPort: number;
}

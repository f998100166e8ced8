import type { LruCache } from '@rfs/base/collections';
import { type Config, datanodeOptions as options } from '@rfs/base/config';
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

export type TransferSettings = Readonly<ReturnType<typeof transferSettings>>;

/** Reads the settings of data transfers. */
export function transferSettings(config: Config) {
  return {
    /** A site file that is shared with clients may have a short timeout for them, which must not shorten the datanode's. */
    readTimeoutMs: Math.max(config.get(options.socketTimeoutMs), config.get(options.minSocketTimeoutMs)),
    clientTimeoutMs: config.get(options.socketTimeoutMs),
    writeTimeoutMs: config.get(options.socketWriteTimeoutMs),
    keepaliveMs: config.get(options.socketKeepaliveMs),
    maxConnections: config.get(options.maximumTransfers),
    maxMoves: config.get(options.concurrentMoves),
    slowIoMs: config.get(options.slowIoThresholdMs),
    syncOnClose: config.get(options.syncOnClose),
    loggedBelowBytes: config.get(options.loggedBelowBytes),
    readaheadBytes: config.get(options.readaheadBytes),
    dropsBehindReads: config.get(options.dropBehindReads),
    dropsBehindWrites: config.get(options.dropBehindWrites),
    pinning: config.get(options.blockPinning),
    useHostname: config.get(options.useHostname),
  };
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
  /** True if no namenode has responded to this datanode's latest check of a writer. */
  readonly isWriterCheckFailing: () => boolean;
  /** The uuid by which other datanodes know this one. */
  readonly datanodeUuid: string;
  readonly dataPort: number;
}

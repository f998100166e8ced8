import type { Clock, Throttle } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Channel } from '@rfs/base/threads';
import type { Tracer } from '@rfs/base/tracing';
import type { FileSystem, ReplicaReaders } from '../store/index.js';
import type { AccessControl } from './access.js';
import type { TransferCounters, TransferLatencies } from './counters.js';
import type { RemoteInternalBlocks } from './groups/remote-internal-blocks.js';
import type { MainCalls } from './main-calls.js';
import type { ReplicaWrites } from './receiving/replica-in-pipeline.js';
import type { TransferShares } from './shares.js';
import type { TransferContext } from './wire/connection.js';

export interface TransferSettings {
  /** A transfer times out when nothing arrives for this long (dfs.client.socket-timeout). */
  readonly readTimeoutMs: number;
  /** A receiver that reads nothing for this long has failed. */
  readonly writeTimeoutMs: number;
  /** How long a connection may be idle between two requests. */
  readonly keepaliveMs: number;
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
export interface TransferService {
  readonly poolId: string;
  readonly main: Channel<MainCalls>;
  readonly readers: ReplicaReaders;
  readonly writes: ReplicaWrites;
  readonly files: Pick<FileSystem, 'endOfIteration'>;
  readonly access: AccessControl;
  readonly context: TransferContext;
  readonly clock: Clock;
  readonly log: Logger;
  /** Undefined when traces are off. */
  readonly tracer: Tracer | undefined;
  readonly settings: TransferSettings;
  readonly counters: TransferCounters;
  readonly latencies: TransferLatencies;
  /** Limits the bandwidth of all moves of the balancer together. */
  readonly balancing: Throttle;
  readonly shares: TransferShares;
  readonly internalBlocks: RemoteInternalBlocks;
  /** True for the data port of a datanode of this cluster. No other address is connected to. */
  readonly isPeer: (host: string, port: number) => Promise<boolean>;
  /** The uuid by which other datanodes know this one. */
  readonly datanodeUuid: string;
  readonly dataPort: number;
}

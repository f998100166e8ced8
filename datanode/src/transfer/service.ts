import type { Clock, Throttle } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { HistogramSeries } from '@rfs/base/metrics';
import type { Tracer } from '@rfs/base/tracing';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import type { Block, ReplicaStore, Volume } from '../store/index.js';
import type { AccessControl } from './access.js';
import type { ParityFindings } from './groups/parity-findings.js';
import type { RemoteInternalBlocks } from './groups/remote-internal-blocks.js';
import type { PeerLatencies } from './receiving/peer-latencies.js';
import type { TransferShares } from './shares.js';
import type { TransferContext } from './wire/connection.js';

export interface TransferSettings {
  /** A transfer ends when nothing arrives for this long (dfs.client.socket-timeout). */
  readonly readTimeoutMs: number;
  /** A receiver that reads nothing for this long has failed. */
  readonly writeTimeoutMs: number;
  /** How long a connection may be idle between two requests. */
  readonly keepaliveMs: number;
  readonly maxConnections: number;
  readonly maxMoves: number;
  readonly syncOnClose: boolean;
  /** True when replicas that clients want on this datanode are not moved away (dfs.datanode.block-pinning.enabled). */
  readonly pinning: boolean;
  /** True when other datanodes are reached by their host names. */
  readonly useHostname: boolean;
}

/** In seconds, the times of the requests on the data port. */
export interface TransferLatencies {
  readonly read: HistogramSeries;
  readonly write: HistogramSeries;
  readonly copy: HistogramSeries;
  readonly replace: HistogramSeries;
  readonly checksum: HistogramSeries;
  /** From forwarding a packet to the ack of the next datanode. Each pipeline times one packet at a time. */
  readonly packetAck: HistogramSeries;
}

/** Counters of finished and running transfers. */
export interface TransferCounters {
  /** Requests that are being served. */
  active: number;
  /** Blocks that are being received. */
  writers: number;
  /** Copies that are being sent to other datanodes, or pulled from them. */
  copies: number;
  /** How many copies the reconstructions count as, which run or wait here. */
  reconstructionXmits: number;
  readonly parity: ParityFindings;
  /** Replicas that are being moved for the balancer. */
  moves: number;
  bytesRead: number;
  bytesWritten: number;
  blocksRead: number;
  blocksWritten: number;
  blocksRemoved: number;
  corruptFound: number;
  /** Requests by where they came from: this machine or another one. */
  readonly reads: { local: number; remote: number };
  readonly writes: { local: number; remote: number };
  /** Requests that ended because a connection was lost. */
  networkErrors: number;
  readonly latencies: TransferLatencies;
  /** How fast other datanodes take data. */
  readonly peers: PeerLatencies;
}

/** Everything that the operations of the data transfer protocol need. */
export interface TransferService {
  readonly store: ReplicaStore;
  readonly access: AccessControl;
  readonly context: TransferContext;
  readonly clock: Clock;
  readonly log: Logger;
  /** Undefined when traces are off. */
  readonly tracer: Tracer | undefined;
  readonly settings: TransferSettings;
  readonly counters: TransferCounters;
  /** Limits the bandwidth of all moves of the balancer together. */
  readonly balancing: Throttle;
  readonly shares: TransferShares;
  readonly units: RemoteInternalBlocks;
  /** True for the data port of a datanode of this cluster. No other address is connected to. */
  readonly isPeer: (host: string, port: number) => Promise<boolean>;
  /** The uuid by which other datanodes know this one. */
  readonly datanodeUuid: string;
  /** Called when a replica is damaged, to tell the namenodes. */
  readonly reportBad: (block: Block, volume: Volume) => void;
  /** Called when another datanode's replica is damaged, to tell the namenodes. */
  readonly reportRemoteBad: (block: Block, holder: DatanodeInfoProto) => void;
  /** Called when a replica may be damaged. A scan checks it before others. */
  readonly suspect: (block: Block, volume: Volume) => void;
  /** Called when a file of a finalized replica is missing on disk. */
  readonly filesMissing: (blockId: BlockId, volume: Volume) => void;
  /** Called when a replica or a part of it was read. */
  readonly read: (blockId: BlockId, volume: Volume) => void;
}

/** The calls from a worker to the main thread. None of them is made per packet. */
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { SlowOperation } from '@rfs/base/slow-operations';
import type { DatanodeInfoProto, ShortCircuitShmIdProto, ShortCircuitShmSlotProto } from '@rfs/protocol/messages';
import type {
  Block,
  ChecksumFormat,
  LocateReplicaRequest,
  ReplicaLocation,
  ReplicaVolumeMove,
  SerializableReplicaView,
  StorageType,
  WriteOutcome,
} from '../store/index.js';
import type { AccessRefusalListener } from './access.js';

/** Calls about existing replicas. A `volume` is a volume index. */
export interface MainThreadReplicaCalls {
  /** The replica of the block with any generation stamp. */
  view(block: Block): SerializableReplicaView | null;
  locate(request: LocateReplicaRequest): Promise<ReplicaLocation>;
  /** The recorded digest of the replica with the block's generation stamp. */
  digestOf(block: Block): Promise<Uint8Array | null>;
  /** Resolves when no other operation on the block runs. None begins until `unlock` is called with the result. */
  lock(blockId: BlockId): Promise<number>;
  unlock(lock: number): void;
  /** True if the balancer must not move the replica, for one of the enabled `reasons`. */
  mustStay(block: Block, reasons: { readonly shared: boolean; readonly pinned: boolean }): Promise<boolean>;
  /** Moves a replica to another volume, within the balancer's bandwidth. */
  moveHere(block: Block, move: Pick<ReplicaVolumeMove, 'storageType' | 'storageId' | 'deleteHint'>): Promise<void>;
  recoverClose(block: Block, newStamp: GenerationStamp, expectedBytes: number): Promise<void>;
  openFailed(block: Block, error: Error): void;
  readFailed(block: Block, view: SerializableReplicaView, error: Error): void;
  /** Has a replica scanned before others, for example after a client has reported a checksum error. */
  suspect(block: Block, volume: number): void;
}

/** Which replica to open for writing, and how. `kind` names the function of the store that does it. */
export interface OpenForWriteRequest {
  readonly kind: 'createRbw' | 'createTemporary' | 'createRepair' | 'append' | 'recoverAppend' | 'recoverRbw';
  readonly block: Block;
  readonly storageType: StorageType;
  readonly format: ChecksumFormat;
  /** From a client's pipeline: the new generation stamp, and the range for the length of the replica. */
  readonly pipeline?: { readonly newStamp: GenerationStamp; readonly minBytes: number; readonly maxBytes: number };
  /** The user of a client's block token, whose right to write ends with the lease. */
  readonly writer?: string | undefined;
}

/** The open files of a replica that a worker may write. The main thread closes them. See ReplicaWriteTarget. */
export interface OpenForWriteResult {
  readonly data: number;
  readonly meta: number;
  readonly format: ChecksumFormat;
  readonly crc: number;
  readonly isNew: boolean;
  readonly progress: BigInt64Array;
  readonly directory: string;
  /** How long the store took to open the replica, in ms. */
  readonly tookMs: number;
}

/** Calls about replicas being written. The worker assigns each `write` id and never reuses it. */
export interface MainThreadWriteCalls {
  /** @param user for whom space is reserved */
  openWrite(write: number, request: OpenForWriteRequest, user: string | undefined): Promise<OpenForWriteResult>;
  /** Ends a write, after which the worker no longer uses the files. Resolves to the time of the store's `endWrite` in ms. */
  endWrite(write: number, outcome: WriteOutcome): Promise<number>;
  /** Reports a disk error during a write. */
  writeFailed(write: number, error: Error): void;
}

/** Calls about connection limits. The worker assigns each `connection` id and never reuses it. */
export interface MainThreadConnectionCalls {
  /**
   * Admits a data port connection, possibly by evicting another. Returns false if it exceeds the limit.
   * @param maxConnections the limit when the connection sent its request, which may have been a second ago
   */
  admit(connection: number, user: string, maxConnections: number): boolean;
  /** Admits a UNIX domain socket connection. Returns false if it exceeds the limit. */
  admitLocal(connection: number, userId: number): boolean;
  /** Releases a closed connection and removes its shared memory segment. */
  leave(connection: number): void;
  /** Creates a shared memory segment. Its descriptor stays open until `leave` is called for the connection. */
  createSegment(connection: number, userId: number): { id: ShortCircuitShmIdProto; descriptor: number };
  /** `registerSlot` and `unregisterSlot` delegate to ShortCircuitRegistry. */
  registerSlot(userId: number, slot: ShortCircuitShmSlotProto, blockId: BlockId): string | undefined;
  unregisterSlot(userId: number, slot: ShortCircuitShmSlotProto): boolean;
}

/** Calls about other datanodes and clients. */
export interface MainThreadPeerCalls {
  /** True for the data port of a datanode of this cluster. */
  isPeer(host: string, port: number): Promise<boolean>;
  /** See `ClientWriterChecks.isWriter`. */
  isWriter(block: Block, user: string): Promise<boolean | undefined>;
  /** Reports a damaged replica on another datanode. */
  reportRemoteBad(block: Block, holder: DatanodeInfoProto): void;
  /** Records how long another datanode took to receive a block. */
  forwarded(peerName: string, packets: number, waitedMs: number): void;
  /** Logs and records a slow transfer. */
  slow(transfer: SlowOperation): void;
  refused: AccessRefusalListener;
}

export type MainThreadCalls = MainThreadReplicaCalls &
  MainThreadWriteCalls &
  MainThreadConnectionCalls &
  MainThreadPeerCalls;

/** What a worker may ask the main thread. Nothing here is called for a packet. */
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { DatanodeInfoProto, ShortCircuitShmIdProto, ShortCircuitShmSlotProto } from '@rfs/protocol/messages';
import type {
  Block,
  ChecksumFormat,
  Finalization,
  PortableView,
  ReadRequest,
  ReplicaLocation,
  StorageType,
  VolumeMove,
} from '../store/index.js';
import type { RefusalListener } from './access.js';
import type { ForwardLatency } from './receiving/peer-latencies.js';

/** About replicas that exist. A `volume` is an index. */
export interface ReplicaCalls {
  /** The replica of the block with any generation stamp. */
  view(block: Block): PortableView | null;
  locate(request: ReadRequest): Promise<ReplicaLocation>;
  /** The recorded digest of the replica with the block's generation stamp. */
  digestOf(block: Block): Promise<Uint8Array | null>;
  /** Resolves when no other operation on the block runs. None begins until `unlock` is called with the result. */
  lock(blockId: BlockId): Promise<number>;
  unlock(lock: number): void;
  /** True when the balancer must not move the replica away, for one of the reasons that are switched on. */
  mustStay(block: Block, reasons: { readonly shared: boolean; readonly pinned: boolean }): Promise<boolean>;
  /** Moves a replica to another volume, within the balancer's bandwidth. */
  moveHere(block: Block, move: Pick<VolumeMove, 'storageType' | 'storageId' | 'deleteHint'>): Promise<void>;
  recoverClose(block: Block, newStamp: GenerationStamp, expectedBytes: number): Promise<void>;
  openFailed(block: Block, error: Error): void;
  readFailed(block: Block, view: PortableView, error: Error): void;
  /** A client has found a wrong checksum. A scan checks the replica before others. */
  suspect(block: Block, volume: number): void;
  /** A client has read the replica or a part of it. */
  read(blockId: BlockId, volume: number): void;
}

/** Which replica to open for writing, and how. `kind` names the function of the store that does it. */
export interface WriteRequest {
  readonly kind: 'createRbw' | 'createTemporary' | 'createRepair' | 'append' | 'recoverAppend' | 'recoverRbw';
  readonly block: Block;
  readonly storageType: StorageType;
  readonly format: ChecksumFormat;
  /** From a client's pipeline: the new generation stamp, and the range for the length of the replica. */
  readonly pipeline?: { readonly newStamp: GenerationStamp; readonly minBytes: number; readonly maxBytes: number };
}

/** The open files of a replica that a worker may write. The main thread closes them. See WriteTarget. */
export interface WriteGrant {
  readonly data: number;
  readonly meta: number;
  readonly format: ChecksumFormat;
  readonly crc: number;
  readonly isNew: boolean;
  readonly progress: BigInt64Array;
  readonly directory: string;
}

/** What becomes of a replica that was written completely. */
export interface Completion extends Finalization {
  /** It is finalized, joins a pipeline, or replaces the damaged replica with the same generation stamp. */
  readonly ending: 'finalize' | 'rbw' | 'repair';
  /** True when the balancer must not move the replica. */
  readonly pinned?: boolean;
  /** True when the namenodes must hear that a replica which was here before is good now. */
  readonly confirms?: boolean;
}

/** About replicas that are being written. The worker chooses each `write`, and never uses it again. */
export interface WriteCalls {
  /** @param user for whom space is reserved */
  openWrite(write: number, request: WriteRequest, user: string | undefined): Promise<WriteGrant>;
  /**
   * No call of the worker changes the files any more. Without a completion, or if that fails, the replica stays for
   * recovery, and an unfinished copy is removed.
   */
  endWrite(write: number, completion: Completion | null): Promise<void>;
  /** The disk has refused a write. */
  writeFailed(write: number, error: Error): void;
}

/** About the limits on connections. The worker chooses each `connection`, and never uses it again. */
export interface ConnectionCalls {
  /** Counts a connection of the data port. False if it is one too many. Another one may be evicted for it. */
  admit(connection: number, user: string): boolean;
  /** The same for the UNIX domain socket. */
  admitLocal(connection: number, userId: number): boolean;
  /** The connection is closed. Its segment of shared memory is removed. */
  leave(connection: number): void;
  /** The descriptor is open until the connection leaves. */
  createSegment(connection: number, userId: number): { id: ShortCircuitShmIdProto; descriptor: number };
  /** These two are the methods of ShortCircuitRegistry. */
  registerSlot(userId: number, slot: ShortCircuitShmSlotProto, blockId: BlockId): string | undefined;
  unregisterSlot(userId: number, slot: ShortCircuitShmSlotProto): boolean;
}

/** About other datanodes and callers. */
export interface PeerCalls {
  /** True for the data port of a datanode of this cluster. */
  isPeer(host: string, port: number): Promise<boolean>;
  /** Another datanode's replica is damaged. */
  reportRemoteBad(block: Block, holder: DatanodeInfoProto): void;
  /** How fast another datanode has taken a block. */
  forwarded(peer: DatanodeInfoProto, latency: ForwardLatency): void;
  refused: RefusalListener;
}

export type MainCalls = ReplicaCalls & WriteCalls & ConnectionCalls & PeerCalls;

import { type ByteReader, type ByteWriter, encodeToBytes } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { Step } from '@rfs/base/slow-operations';
import { DatanodeInfoProto } from '@rfs/protocol/messages';
import type { LocationPurpose } from '../blocks/index.js';
import { type BlockReplicas, frequentReadCalls, noReplicas } from '../clients/index.js';
import type { BlockRow, Caller, StoredBlockState } from '../namespace/index.js';

/** The types of the records between the main thread and a worker. The lower numbers belong to the RPC relay. */
export const WorkerRecord = {
  // To the main thread.
  /** A ticket, a connection, a method, the client's state id and a `LocationQuery`. Awaits GRANT or DENY. */
  READ: 16,
  /** The number of bytes of ROWS that the worker has handled. */
  ROWS_APPLIED: 17,
  /** See `FollowerStore.wantsFlush`. */
  FLUSH: 18,
  /** A method, whether its call has failed, and its duration in ms. */
  COMPLETED: 19,
  /** The arguments of `TopCalls.addSample` are attached. */
  SAMPLE: 20,
  /** The id of a file whose access time is due. */
  ACCESSED: 21,
  AUDIT_LINE: 22,
  /** An operation and a decision of the access policies are attached. */
  DECISION: 23,
  /** A `CallQueueUsage` is attached. */
  QUEUE_USAGE: 24,

  // To the worker.
  /** An index, after which all rows will be sent. The location of the store is attached, or undefined for no rows. */
  FOLLOW: 25,
  /** An index, and the rows up to it in the form of `FollowerStore.add`. */
  ROWS: 26,
  /** A `CallerFacts` is attached. It is valid for the following grants. */
  CALLER: 27,
  FORGET_CALLERS: 28,
  /** A ticket, and the replicas of the blocks in its query. The rows sent so far are those of the main thread. */
  GRANT: 29,
  /** A ticket, whose call must be relayed. */
  DENY: 30,
  /** The `CallQueueSettings` are attached. */
  QUEUE_SETTINGS: 31,
} as const;

/** Fewer bytes of rows are not acknowledged. */
export const ROWS_ACK_BYTES = 1 << 20;

export type WorkerMethod = keyof typeof frequentReadCalls;
/** The methods that workers serve. Records name one by its position. */
export const WORKER_METHODS = Object.keys(frequentReadCalls) as readonly WorkerMethod[];

export type CallerFacts = Pick<Caller, 'user' | 'groups' | 'superuser' | 'superuserByRight'>;

/** The arguments of `ReplicaSource.replicasOf`. */
export interface QueriedBlock extends BlockRow {
  readonly dataBlocks: number | undefined;
}

/** The blocks whose replicas a read needs, with the arguments of `ReplicaLocator.forReader`. */
export interface LocationQuery {
  purpose: LocationPurpose;
  mayWait: boolean;
  readonly blocks: QueriedBlock[];
}

const PURPOSES: readonly LocationPurpose[] = ['list', 'read', 'repair'];
const NOT_A_GROUP = 0xff;

export function writeLocationQuery(writer: ByteWriter, { purpose, mayWait, blocks }: LocationQuery): void {
  writer.uint8(PURPOSES.indexOf(purpose));
  writer.uint8(Number(mayWait));
  writer.varint32(blocks.length);
  for (const { id, stamp, lengthBytes, state, dataBlocks } of blocks) {
    writer.zigzagId(id);
    writer.varint64(stamp);
    writer.varint64(lengthBytes);
    writer.uint8(state);
    writer.uint8(dataBlocks ?? NOT_A_GROUP);
  }
}

export function readLocationQuery(reader: ByteReader): LocationQuery {
  const purpose = PURPOSES[reader.uint8()] as LocationPurpose;
  const mayWait = reader.uint8() === 1;
  const blocks: QueriedBlock[] = [];
  for (let left = reader.varint32(); left > 0; left--) {
    const id = reader.zigzagId() as BlockId;
    const stamp = reader.varint64() as GenerationStamp;
    const lengthBytes = reader.varint64();
    const state = reader.uint8() as StoredBlockState;
    const dataBlocks = reader.uint8();
    blocks.push({ id, stamp, lengthBytes, state, dataBlocks: dataBlocks === NOT_A_GROUP ? undefined : dataBlocks });
  }
  return { purpose, mayWait, blocks };
}

export function writeBlockReplicas(writer: ByteWriter, replicas: BlockReplicas): void {
  const { locs, blockIndices } = replicas;
  writer.varint64(replicas.stamp);
  writer.uint8(Number(replicas.corrupt));
  writer.varint32(locs.length);
  for (let at = 0; at < locs.length; at++) {
    const datanode = locs[at] as DatanodeInfoProto;
    datanode.encoded ??= encodeToBytes(DatanodeInfoProto, datanode);
    writer.delimited(datanode.encoded);
    writer.uint8(Number(replicas.isCached[at]));
    writer.uint8(replicas.storageTypes[at] as number);
    writer.string(replicas.storageIDs[at] as string);
  }
  writer.uint8(Number(blockIndices !== undefined));
  if (blockIndices !== undefined) for (const index of blockIndices) writer.uint8(index);
}

/** The datanodes of the result have only their encoded form, so it must be encoded before it can be inspected. */
export function readBlockReplicas(reader: ByteReader): BlockReplicas {
  const replicas = noReplicas(reader.varint64());
  replicas.corrupt = reader.uint8() === 1;
  for (let left = reader.varint32(); left > 0; left--) {
    replicas.locs.push({ encoded: reader.bytes(reader.varint32()) } as DatanodeInfoProto);
    replicas.isCached.push(reader.uint8() === 1);
    replicas.storageTypes.push(reader.uint8() as BlockReplicas['storageTypes'][number]);
    replicas.storageIDs.push(reader.utf8(reader.varint32()));
  }
  if (reader.uint8() === 1) replicas.blockIndices = [...reader.bytes(replicas.locs.length)];
  return replicas;
}

/** In GRANT and DENY, the ticket is followed by the ms that the read has spent in these steps on the main thread. */
export const GRANT_STEPS = [Step.fairQueue, Step.readIndex] as const;

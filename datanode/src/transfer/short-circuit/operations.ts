import { isStripedId } from '@rfs/protocol/erasure-coding';
import {
  BlockOpResponseProto,
  type OpRequestShortCircuitAccessProto,
  type ReleaseShortCircuitAccessRequestProto,
  ReleaseShortCircuitAccessResponseProto,
  ShortCircuitShmResponseProto,
  Status,
} from '@rfs/protocol/messages';
import type { DataConnection } from '@rfs/protocol/transfer';
import { type Block, formatBlock, type ReadableReplica } from '../../store/index.js';
import { blockFromProto } from '../proto-conversions.js';
import type { DataTransferDeps } from '../service.js';
import type { DomainSocketPeer } from './domain-socket.js';

/** The version of the format of block and meta files (DataNode.CURRENT_BLOCK_FORMAT_VERSION). */
const BLOCK_FORMAT_VERSION = 1;

/** One connection to the UNIX domain socket. */
export interface ShortCircuitClient {
  readonly connection: DataConnection;
  readonly peer: DomainSocketPeer;
  /** The id of the connection in calls to the main thread. */
  readonly id: number;
}

/**
 * REQUEST_SHORT_CIRCUIT_FDS: passes the open files of a replica (DataXceiver.requestShortCircuitFds). Resolves to true
 * when the client has them.
 */
export async function requestShortCircuitFds(
  service: DataTransferDeps,
  client: ShortCircuitClient,
  request: OpRequestShortCircuitAccessProto,
): Promise<boolean> {
  const { main } = service;
  const { connection, peer } = client;
  const { slotId } = request;
  const block = blockFromProto(request.header.block);
  // Register the slot before opening the files, so that no change of the replica can be missed in between.
  const message = slotId && (await main.call('registerSlot', peer.userId, slotId, block.blockId));
  if (message !== undefined) {
    connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR, message });
    return false;
  }
  let isPassed = false;
  try {
    const refusal = await passFiles(service, client, block, request);
    isPassed = refusal === undefined;
    // With a version in this response, the client uses READ_BLOCK for this one read. After any other refusal it would
    // give up short-circuit reads from this datanode for ten minutes (BlockReaderFactory.requestFileDescriptors).
    if (!isPassed) respond(connection, Status.ERROR_UNSUPPORTED, `${formatBlock(block)}: ${refusal}`);
  } finally {
    if (!isPassed && slotId !== undefined) main.notify('unregisterSlot', peer.userId, slotId);
  }
  return isPassed;
}

/** Returns why the client must use READ_BLOCK instead, or undefined when it has the files. */
async function passFiles(
  service: DataTransferDeps,
  { connection, peer }: ShortCircuitClient,
  block: Block,
  { maxVersion, supportsReceiptVerification: wantsReceipt }: OpRequestShortCircuitAccessProto,
): Promise<string | undefined> {
  if (maxVersion < BLOCK_FORMAT_VERSION) return `the client reads only format version ${maxVersion}`;
  let replica: ReadableReplica;
  try {
    // Open the files anew instead of sharing cached ones, because the client can change an open file's offset and
    // flags.
    replica = await service.readers.open(block, 0, true);
  } catch (error) {
    return String(error);
  }
  try {
    const descriptors = plainFiles(replica, block);
    if (typeof descriptors === 'string') return descriptors;
    respond(connection, Status.SUCCESS);
    peer.sendDescriptors(wantsReceipt ? 1 : 0, descriptors);
  } finally {
    await replica.close();
  }
  if (wantsReceipt) await connection.nextByte();
  return undefined;
}

/** The descriptors of data and checksums if a client can read the block from them by itself; otherwise why it cannot. */
function plainFiles({ view, data, meta }: ReadableReplica, block: Block): readonly number[] | string {
  if (view.state !== 'FINALIZED') return 'the replica is not finalized';
  // A client caches open files by block id across its streams, including streams opened before a conversion.
  if (isStripedId(block.blockId)) return 'it belongs to an erasure-coded file';
  if (view.lengthBytes < block.lengthBytes) return `the replica has only ${view.lengthBytes} bytes`;
  if (data.descriptor === null) return 'the replica is compressed';
  return meta === null ? 'the replica has no checksums' : [data.descriptor, meta.descriptor];
}

function respond(connection: DataConnection, status: Status, message?: string): void {
  connection.sendMessage(BlockOpResponseProto, { status, message, shortCircuitAccessVersion: BLOCK_FORMAT_VERSION });
}

/** RELEASE_SHORT_CIRCUIT_FDS: the client has closed the files of a replica (DataXceiver.releaseShortCircuitFds). */
export async function releaseShortCircuitFds(
  { main }: DataTransferDeps,
  { connection, peer }: ShortCircuitClient,
  { slotId }: ReleaseShortCircuitAccessRequestProto,
): Promise<void> {
  connection.sendMessage(
    ReleaseShortCircuitAccessResponseProto,
    (await main.call('unregisterSlot', peer.userId, slotId))
      ? { status: Status.SUCCESS }
      : { status: Status.ERROR_INVALID, error: `slot ${slotId.slotIdx} is not registered` },
  );
}

/**
 * REQUEST_SHORT_CIRCUIT_SHM: shares a segment of slots (DataXceiver.requestShortCircuitShm). The segment lasts as long
 * as the connection, which has no other use from now on. So each side learns when the other has exited.
 */
export async function requestShortCircuitShm(
  { main }: DataTransferDeps,
  { connection, peer, id }: ShortCircuitClient,
): Promise<void> {
  const segment = await main.call('createSegment', id, peer.userId);
  connection.sendMessage(ShortCircuitShmResponseProto, { status: Status.SUCCESS, id: segment.id });
  peer.sendDescriptors(0, [segment.descriptor]);
  connection.idleLimitMs = 0;
  await connection.nextByte();
}

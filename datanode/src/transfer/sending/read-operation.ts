import { idToText } from '@rfs/base/ids';
import { Step } from '@rfs/base/slow-operations';
import { findTokenLayoutMismatch } from '@rfs/protocol/erasure-coding';
import {
  BlockOpResponseProto,
  ClientReadStatusProto,
  type OpBlockChecksumProto,
  type OpCopyBlockProto,
  type OpReadBlockProto,
  Status,
} from '@rfs/protocol/messages';
import { type DataConnection, formatPeerAddress } from '@rfs/protocol/transfer';
import { BACKGROUND_IO_CLIENT, type Block, formatBlock, type ReadableReplica } from '../../store/index.js';
import { fairShareClientIdOf } from '../fair-share.js';
import { blockFromProto, checksumFormatToProto } from '../proto-conversions.js';
import type { DataTransferDeps } from '../service.js';
import { TransferTimer } from '../transfer-timer.js';
import { computeBlockChecksum } from './block-checksum.js';
import { BlockSender, checksumFormatToSend, chunkAlignedRange, type SendRange } from './block-sender.js';
import { isReplicaDamageError, reportReadFailure } from './read-notifications.js';

/** A reader's status is one number. */
const MAX_STATUS_BYTES = 1024;

/** READ_BLOCK (DataXceiver.readBlock). The connection stays open for the next request. */
export async function readBlock(
  service: DataTransferDeps,
  connection: DataConnection,
  request: OpReadBlockProto,
): Promise<void> {
  const { baseHeader } = request.header;
  const block = blockFromProto(baseHeader.block);
  const problem = findTokenLayoutMismatch(baseHeader.token, block.lengthBytes);
  if (problem !== undefined) return refuseRead(service, connection, block, problem);
  const timer = new TransferTimer(service, 'readBlock', connection.remoteAddress, request.header);
  const opened = await openRange(service, connection, block, request.offset, request.len, timer);
  if (opened === null) return timer.finish();
  const { replica, range } = opened;
  timer.enter(Step.client);
  timer.useDisk(service.disks.latencyTotalsOf(replica.path));
  try {
    if (request.rfsRefusesNewerStamp === true && replica.view.generationStamp > block.generationStamp) {
      const message = `The replica of ${formatBlock(block)} has a newer generation stamp`;
      connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR_ACCESS_TOKEN, message });
      return connection.end();
    }
    const withChecksums = request.sendChecksums ?? true;
    connection.idleLimitMs = service.settings.writeTimeoutMs;
    const response = connection.encoded(BlockOpResponseProto, success(replica, range, withChecksums));
    const share = service.shares.join('read', fairShareClientIdOf(request.header));
    const strategy = request.cachingStrategy;
    const sender = new BlockSender(service, { replica, range, connection, share, withChecksums, strategy, timer });
    try {
      await counted(service, block, replica, range, sender.send(response));
    } catch (error) {
      if (sender.hasBegun || !isReplicaDamageError(error)) throw error;
      return refuseRead(service, connection, block, String(error), true);
    }
    connection.idleLimitMs = service.settings.readTimeoutMs;
    service.counters.add('blocksRead', 1);
  } finally {
    timer.finish();
    await replica.close();
  }
  const { status } = await connection.nextMessage(ClientReadStatusProto, MAX_STATUS_BYTES);
  // The data was verified before it was sent. So the cause is the reader's memory, the network, or the file. A scan can
  // check the file.
  if (status === Status.ERROR_CHECKSUM) service.main.notify('suspect', block, replica.view.volume);
}

/** COPY_BLOCK: this datanode is the source of a balancer's move (DataXceiver.copyBlock). */
export async function copyBlock(
  service: DataTransferDeps,
  connection: DataConnection,
  request: OpCopyBlockProto,
): Promise<void> {
  const { counters, settings, balancing } = service;
  const block = blockFromProto(request.header.block);
  if (await service.main.call('mustStay', block, { shared: !request.rfsMoveShared, pinned: settings.pinning })) {
    const message = `Not able to copy block ${idToText(block.blockId)} to ${formatPeerAddress(connection)} because it's pinned `;
    connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR_BLOCK_PINNED, message });
    connection.end();
    return;
  }
  if (counters.moves >= settings.maxMoves) {
    const message =
      `Not able to copy block ${idToText(block.blockId)} to ${formatPeerAddress(connection)} because threads ` +
      `quota=${settings.maxMoves} is exceeded.`;
    connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR, message });
    connection.end();
    return;
  }
  counters.add('moves', 1);
  try {
    const opened = await openRange(service, connection, block, 0, -1);
    if (opened === null) return;
    const { replica, range } = opened;
    try {
      const share = service.shares.join('transfer', BACKGROUND_IO_CLIENT);
      const throttle = (bytes: number) => balancing.wait(bytes);
      const sender = new BlockSender(service, { replica, range, connection, share, throttle });
      const response = connection.encoded(BlockOpResponseProto, success(replica, range, true));
      await counted(service, block, replica, range, sender.send(response));
    } finally {
      await replica.close();
    }
    // The receiver waits for one character, which signals that the source no longer uses the replica.
    connection.send(Buffer.from([0, 0x64]));
    connection.end();
  } finally {
    counters.add('moves', -1);
  }
}

/** BLOCK_CHECKSUM (DataXceiver.blockChecksum). */
export async function checksumBlock(
  service: DataTransferDeps,
  connection: DataConnection,
  request: OpBlockChecksumProto,
): Promise<void> {
  const block = blockFromProto(request.header.block);
  const problem = findTokenLayoutMismatch(request.header.token);
  if (problem !== undefined) return refuseRead(service, connection, block, problem);
  const checksumResponse = await computeBlockChecksum(service, block, request);
  connection.sendMessage(BlockOpResponseProto, { status: Status.SUCCESS, checksumResponse });
  connection.end();
}

/** Opens the replica for a read. Returns null when the read was refused; the connection is then closed. */
async function openRange(
  service: DataTransferDeps,
  connection: DataConnection,
  block: Block,
  offset: number,
  length: number,
  timer?: TransferTimer,
): Promise<{ replica: ReadableReplica; range: SendRange } | null> {
  let replica: ReadableReplica | null = null;
  let problem: string;
  let isConclusive = true;
  try {
    replica = await service.readers.open(block, length < 0 ? 0 : offset + length, false, timer);
    const range = chunkAlignedRange(replica, offset, length);
    if (range !== null) return { replica, range };
    problem = `Offset ${offset} and length ${length} don't match block ${formatBlock(block)} ( blockLen ${replica.endBytes} )`;
    await replica.close();
  } catch (error) {
    problem = String(error);
    isConclusive = isReplicaDamageError(error);
  }
  refuseRead(service, connection, block, problem, isConclusive);
  return null;
}

/** @param isConclusive the datanode has no valid copy of the range, so fsck may discard it */
function refuseRead(
  service: DataTransferDeps,
  connection: DataConnection,
  block: Block,
  problem: string,
  isConclusive = false,
): void {
  service.log.info('a read of a replica was refused', { block: formatBlock(block), problem });
  const message = `opReadBlock ${formatBlock(block)} received exception ${problem}`;
  connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR, message, rfsIsInconclusive: !isConclusive });
  connection.end();
}

/** Waits until the range is sent. Counts it, or reports the replica if it is damaged. */
async function counted(
  service: DataTransferDeps,
  block: Block,
  replica: ReadableReplica,
  range: SendRange,
  sent: Promise<void>,
): Promise<void> {
  try {
    await sent;
    service.counters.add('bytesRead', range.endBytes - range.startBytes);
  } catch (error) {
    await reportReadFailure(service, block, replica, error);
    throw error;
  }
}

function success({ format }: ReadableReplica, range: SendRange, withChecksums: boolean): BlockOpResponseProto {
  const checksum = checksumFormatToProto(checksumFormatToSend(format, withChecksums));
  return { status: Status.SUCCESS, readOpChecksumInfo: { checksum, chunkOffset: range.startBytes } };
}

import {
  type DatanodeInfoProto,
  DNTransferAckProto,
  OpWriteBlockProto,
  type OpWriteBlockProto_BlockConstructionStage as Stage,
  Status,
  type StorageTypeProto,
} from '@rfs/protocol/messages';
import { Op } from '@rfs/protocol/transfer';
import { BACKGROUND_IO_CLIENT, type Block, formatBlock } from '../../store/index.js';
import { connectToPeer } from '../handshake.js';
import { blockToProto, checksumFormatToProto, storageTypeToProto } from '../proto-conversions.js';
import type { DataTransferDeps } from '../service.js';
import { BlockSender, chunkAlignedRange } from './block-sender.js';
import { reportReadFailure } from './read-notifications.js';

/** A command to copy a local replica to other datanodes. */
export interface ReplicaCopyCommand {
  /** The block with the replica's own generation stamp. Its length says how much to copy. */
  readonly block: Block;
  readonly targets: readonly DatanodeInfoProto[];
  readonly targetStorageTypes: readonly StorageTypeProto[];
  readonly targetStorageIds: readonly string[];
  readonly stage: Stage;
  /** Empty when no client waits for the copy. */
  readonly clientName: string;
}

/** Sends a replica to the first target, which forwards it to the others (DataNode.DataTransfer). */
export async function copyReplicaToDatanodes(
  service: DataTransferDeps,
  command: ReplicaCopyCommand,
  signal?: AbortSignal,
): Promise<void> {
  const { access, readers, main, settings } = service;
  const { block, targets, clientName } = command;
  const target = targets[0]!;
  const timeoutMs = settings.readTimeoutMs + 5000 * targets.length;
  const replica = await readers.open(block, block.lengthBytes);
  try {
    const { view } = replica;
    const range = chunkAlignedRange(replica, 0, block.lengthBytes);
    if (range === null)
      throw new Error(`${formatBlock(block)} has ${replica.endBytes} bytes, not ${block.lengthBytes}`);
    const whole = view.state === 'FINALIZED' && block.lengthBytes === view.lengthBytes;
    const digest = whole ? await main.call('digestOf', { ...block, generationStamp: view.generationStamp }) : null;
    const token = access.writeToken(block);
    const connection = await connectToPeer(service, target.id, token, timeoutMs);
    try {
      signal?.throwIfAborted();
      signal?.addEventListener('abort', () => connection.destroy());
      connection.sendOp(Op.WRITE_BLOCK, OpWriteBlockProto, {
        header: { baseHeader: { block: blockToProto(block), token }, clientName },
        targets: targets.slice(1),
        stage: command.stage,
        pipelineSize: 0,
        minBytesRcvd: 0,
        maxBytesRcvd: 0,
        latestGenerationStamp: 0,
        requestedChecksum: checksumFormatToProto(replica.format),
        storageType: command.targetStorageTypes[0] ?? storageTypeToProto('DISK'),
        targetStorageTypes: command.targetStorageTypes.slice(1),
        targetPinnings: [],
        storageId: command.targetStorageIds[0],
        targetStorageIds: command.targetStorageIds.slice(1),
        rfsDigest: digest ?? undefined,
      });
      try {
        // A copy for a pipeline's recovery does not yield, because its client waits.
        const share = service.shares.join('transfer', clientName || BACKGROUND_IO_CLIENT);
        await new BlockSender(service, { replica, range, connection, share }).send();
      } catch (error) {
        if (!signal?.aborted) await reportReadFailure(service, block, replica, error);
        throw error;
      }
      if (clientName !== '') {
        const { status } = await connection.nextMessage(DNTransferAckProto);
        if (status !== Status.SUCCESS) throw new Error(`the copy of ${formatBlock(block)} ended with status ${status}`);
      }
      connection.end();
      // The target closes the connection when it has synced the replica. Small copies must not pile up there.
      if (clientName === '') await connection.gone();
    } catch (error) {
      connection.destroy();
      throw error;
    }
  } finally {
    await replica.close();
  }
}

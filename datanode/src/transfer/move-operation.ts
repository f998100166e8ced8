import { PeriodicTask } from '@rfs/base/env';
import { idToText } from '@rfs/base/ids';
import {
  BlockOpResponseProto,
  OpCopyBlockProto,
  type OpReplaceBlockProto,
  type OpTransferBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  Status,
} from '@rfs/protocol/messages';
import { blockTokenGrantOf } from '@rfs/protocol/tokens';
import { type DataConnection, formatPeerAddress, isConnectionError, Op } from '@rfs/protocol/transfer';
import { BACKGROUND_IO_CLIENT, type Block, formatBlock } from '../store/index.js';
import { requireCurrentWriter } from './current-writer.js';
import { connectToPeer } from './handshake.js';
import {
  blockFromProto,
  checkBlockIdAndStamps,
  checksumFormatFromProto,
  storageTypeFromProto,
} from './proto-conversions.js';
import { BlockReceiver } from './receiving/block-receiver.js';
import { copyReplicaToDatanodes } from './sending/replica-copier.js';
import type { DataTransferDeps } from './service.js';

/** The space that a moved replica may need if the request does not have its length. */
const ESTIMATED_BLOCK_BYTES = 128 * 1024 * 1024;

/**
 * TRANSFER_BLOCK: a client requests a copy of this replica on a datanode that it adds to its pipeline
 * (DataXceiver.transferBlock).
 *
 * The response is SUCCESS even if the target has closed the connection, as in DataNode.DataTransfer. A target does that
 * when it already has the replica, as after its restart, or in an append right after a close. The subsequent
 * pipeline setup checks the generation stamp and length of each replica, and reports any datanode with a wrong one.
 */
export async function transferBlock(
  service: DataTransferDeps,
  connection: DataConnection,
  request: OpTransferBlockProto,
): Promise<void> {
  const { main, counters } = service;
  const requested = blockFromProto(request.header.baseHeader.block);
  const { effectiveUser } = blockTokenGrantOf(request.header.baseHeader.token);
  if (effectiveUser !== undefined) await requireCurrentWriter(service, connection, requested, effectiveUser);
  const view = await main.call('view', requested);
  if (view === null) throw new Error(`${formatBlock(requested)} not found in datanode.`);
  if (view.generationStamp < requested.generationStamp) {
    throw new Error(`${view.generationStamp} = storedGS < b.getGenerationStamp(), b=${formatBlock(requested)}`);
  }
  const { visibleBytes } = view;
  if (visibleBytes === undefined || view.state === 'RUR') {
    throw new Error(`${formatBlock(requested)} is neither a RBW nor a Finalized, r=${view.state}`);
  }
  // The copy becomes RBW, so readers and recoveries would trust its length, although they do not trust that of its source.
  if (visibleBytes < requested.lengthBytes) {
    throw new Error(
      `${formatBlock(requested)} has only ${visibleBytes} of ${requested.lengthBytes} acknowledged bytes`,
    );
  }
  connection.idleLimitMs = service.settings.writeTimeoutMs;
  if (request.targets.length > 0) {
    counters.add('copies', 1);
    try {
      await copyReplicaToDatanodes(service, {
        block: { ...requested, generationStamp: view.generationStamp, lengthBytes: visibleBytes },
        targets: request.targets,
        targetStorageTypes: request.targetStorageTypes,
        targetStorageIds: request.targetStorageIds,
        stage: view.state === 'FINALIZED' ? Stage.TRANSFER_FINALIZED : Stage.TRANSFER_RBW,
        clientName: request.header.clientName,
      });
    } catch (error) {
      if (!isConnectionError(error)) throw error;
      service.log.info('the new datanode of a pipeline has not confirmed its copy', {
        block: formatBlock(requested),
        error,
      });
    } finally {
      counters.add('copies', -1);
    }
  }
  connection.sendMessage(BlockOpResponseProto, { status: Status.SUCCESS });
  connection.end();
}

/** REPLACE_BLOCK: this datanode is the target of a balancer's move (DataXceiver.replaceBlock). */
export async function replaceBlock(
  service: DataTransferDeps,
  connection: DataConnection,
  request: OpReplaceBlockProto,
): Promise<void> {
  const { counters, settings } = service;
  const block = blockFromProto(request.header.block);
  connection.idleLimitMs = settings.writeTimeoutMs;
  if (counters.moves >= settings.maxMoves) {
    const message =
      `Not able to receive block ${idToText(block.blockId)} from ${formatPeerAddress(connection)} because threads ` +
      `quota=${settings.maxMoves} is exceeded.`;
    connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR, message });
    connection.end();
    return;
  }
  counters.add('moves', 1);
  const alive = reportProgress(service, connection);
  try {
    checkBlockIdAndStamps(block);
    if (request.source.id.datanodeUuid === service.datanodeUuid) await moveHere(service, block, request);
    else await receiveFrom(service, { ...block, lengthBytes: block.lengthBytes || ESTIMATED_BLOCK_BYTES }, request);
    connection.sendMessage(BlockOpResponseProto, { status: Status.SUCCESS });
  } catch (error) {
    const message = `opReplaceBlock ${formatBlock(block)} received exception ${String(error)}`;
    service.log.info('a replica could not be moved to this datanode', { block: formatBlock(block), error });
    const status = error instanceof CopyRefused ? error.status : Status.ERROR;
    connection.sendMessage(BlockOpResponseProto, { status, message });
  } finally {
    alive.stop();
    counters.add('moves', -1);
    connection.end();
  }
}

/**
 * The source refuses to send its replica. If the replica is pinned, the status must say so to the balancer
 * (BlockPinningException).
 */
class CopyRefused extends Error {
  override readonly name = 'CopyRefused';
  readonly status: Status;

  constructor(status: Status, message: string) {
    super(message);
    this.status = status === Status.ERROR_BLOCK_PINNED ? status : Status.ERROR;
  }
}

/**
 * Sends a progress message to the balancer after half of its timeout. Otherwise the balancer would cancel a move that
 * is slow because of the bandwidth limit (HDFS-6247).
 */
function reportProgress(service: DataTransferDeps, connection: DataConnection): PeriodicTask {
  return new PeriodicTask(service.clock, service.settings.readTimeoutMs / 2, () =>
    connection.sendMessage(BlockOpResponseProto, { status: Status.IN_PROGRESS }),
  ).start();
}

/** Moves a replica between volumes of this datanode, for a mover. */
async function moveHere(service: DataTransferDeps, block: Block, request: OpReplaceBlockProto): Promise<void> {
  const { storageId, delHint: deleteHint } = request;
  const storageType = storageTypeFromProto(request.storageType);
  await service.main.call('moveHere', block, { storageType, storageId, deleteHint });
  service.log.info('moved a replica', { block: formatBlock(block), to: storageType });
}

async function receiveFrom(service: DataTransferDeps, block: Block, request: OpReplaceBlockProto): Promise<void> {
  const { settings, writes, balancing } = service;
  const source = await connectToPeer(service, request.source.id, request.header.token, settings.readTimeoutMs);
  try {
    source.sendOp(Op.COPY_BLOCK, OpCopyBlockProto, { header: request.header, rfsMoveShared: request.rfsMoveShared });
    const reply = await source.nextMessage(BlockOpResponseProto);
    const checksums = reply.readOpChecksumInfo?.checksum;
    if (reply.status !== Status.SUCCESS || checksums === undefined) {
      throw new CopyRefused(
        reply.status,
        `copy of ${formatBlock(block)} was refused: ${reply.message ?? reply.status}`,
      );
    }
    const format = checksumFormatFromProto(checksums);
    if (format === null) throw new Error(`unknown checksum type ${checksums.type}`);
    const receiver = new BlockReceiver(
      {
        source,
        format,
        acks: false,
        isOnlyReplica: false,
        plan: { kind: 'finalized', deleteHint: request.delHint },
        expectedDigest: undefined,
        syncOnClose: false,
        loggedBelowBytes: 0,
        share: {
          client: BACKGROUND_IO_CLIENT,
          take: (bytes, resume) => {
            const delayMs = balancing.take(bytes);
            if (delayMs > 0) balancing.resumeAfter(delayMs, resume);
            return delayMs === 0;
          },
        },
        wait: (delayMs, action) => service.clock.setTimer(delayMs, action),
      },
      false,
    );
    const storageType = storageTypeFromProto(request.storageType);
    try {
      await writes.open({ kind: 'createTemporary', block, storageType, format }, receiver, settings.dropsBehindWrites);
      await receiver.receive(null);
    } catch (error) {
      await receiver.stop();
      throw error;
    }
  } finally {
    source.end();
  }
}

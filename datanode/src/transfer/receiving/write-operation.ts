import type { GenerationStamp } from '@rfs/base/ids';
import { Step } from '@rfs/base/slow-operations';
import {
  BlockOpResponseProto,
  type OpWriteBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  Status,
} from '@rfs/protocol/messages';
import { blockTokenGrantOf } from '@rfs/protocol/tokens';
import type { DataConnection } from '@rfs/protocol/transfer';
import { type Block, formatBlock } from '../../store/index.js';
import { refuseIfCutOff, requireCurrentWriter } from '../current-writer.js';
import { fairShareClientIdOf } from '../fair-share.js';
import type { OpenForWriteRequest } from '../main-thread-calls.js';
import {
  blockFromProto,
  checkBlockIdAndStamps,
  checksumFormatFromProto,
  storageTypeFromProto,
  transferAddress,
} from '../proto-conversions.js';
import type { DataTransferDeps } from '../service.js';
import { TransferTimer } from '../transfer-timer.js';
import { BlockReceiver } from './block-receiver.js';
import { DownstreamDatanode, pipelineTimeoutMs } from './downstream.js';
import { acceptsHeartbeatAcks } from './heartbeat-acks.js';
import { slowPeerReportName } from './peer-latencies.js';
import { isFromDfsClient } from './silent-successors.js';

/** The expected length of a new replica if the request does not have it. */
const ESTIMATED_BLOCK_BYTES = 128 * 1024 * 1024;

/**
 * WRITE_BLOCK: a client's pipeline, or a copy from another datanode (DataXceiver.writeBlock). The connection ends after
 * it.
 */
export async function writeBlock(
  service: DataTransferDeps,
  source: DataConnection,
  request: OpWriteBlockProto,
): Promise<void> {
  const { stage } = request;
  const fromClient = request.header.clientName !== '';
  const transfer = stage === Stage.TRANSFER_RBW || stage === Stage.TRANSFER_FINALIZED;
  const format = checksumFormatFromProto(request.requestedChecksum);
  if (format === null) throw new Error(`unknown checksum type ${request.requestedChecksum.type}`);
  if (transfer && request.targets.length > 0) throw new Error(`stage ${stage} does not support multiple targets`);
  const requested = blockFromProto(request.header.baseHeader.block);
  const { token } = request.header.baseHeader;
  const { user, effectiveUser: writer, maxBytes, allowsRecovery } = blockTokenGrantOf(token);
  const block =
    requested.lengthBytes > 0 ? requested : { ...requested, lengthBytes: Math.min(ESTIMATED_BLOCK_BYTES, maxBytes) };
  if (block.poolId !== service.poolId) throw new Error(`unknown block pool ${block.poolId}`);
  checkBlockIdAndStamps(block, stampOf(request));
  const acks = fromClient && !transfer;
  const refuse = (error: Error): never => {
    // Apache's datanode only closes the connection, so its client cannot name the cause.
    if (acks)
      source.sendMessage(BlockOpResponseProto, { status: Status.ERROR, firstBadLink: '', message: error.message });
    throw error;
  };
  const stamped = { ...block, generationStamp: stampOf(request) || block.generationStamp };
  const check = writer === undefined ? undefined : () => requireCurrentWriter(service, source, stamped, writer);
  // PERF: a new replica does not count before it is finalized, so an ordinary pipeline is checked only then.
  const isOrdinary = stage === Stage.PIPELINE_SETUP_CREATE && stampOf(request) === 0 && !allowsRecovery;
  if (writer !== undefined) {
    const checkSetup = isOrdinary && service.access.isFresh(token) ? refuseIfCutOff : requireCurrentWriter;
    await checkSetup(service, source, stamped, writer).catch(refuse);
  }

  if (fromClient && stage === Stage.PIPELINE_CLOSE_RECOVERY) {
    await service.main.call('recoverClose', block, stampOf(request), request.minBytesRcvd);
    const { downstream, failed } = await connectDownstream(service, source, request, acks);
    downstream?.end();
    if (!failed) source.end();
    return;
  }
  const share = service.shares.join('write', fairShareClientIdOf(request.header));
  const timer = new TransferTimer(service, 'writeBlock', source.remoteAddress, request.header);
  const receiver = new BlockReceiver(
    {
      source,
      format,
      acks,
      heartbeatsForMs: acks && acceptsHeartbeatAcks(request) ? pipelineTimeoutMs(service, request) : undefined,
      user,
      maxBytes,
      writerCheck: check && {
        clock: service.clock,
        check,
        mayLeave: request.targets.length > 0 && isFromDfsClient(request),
      },
      isOnlyReplica: acks && request.targets.length === 0 && request.pipelineSize <= 1,
      plan: {
        kind: stage === Stage.TRANSFER_RBW ? 'joined' : 'finalized',
        pinned: service.settings.pinning && acks && (request.pinning ?? false),
      },
      expectedDigest: request.rfsDigest,
      syncOnClose: acks && service.settings.syncOnClose,
      loggedBelowBytes: service.settings.loggedBelowBytes,
      share,
      timer,
      wait: (delayMs, action) => service.clock.setTimer(delayMs, action),
      onCorruption: () => blameSource(service, requested, request),
    },
    request.targets.length > 0,
  );
  service.counters.add('writers', 1);
  try {
    const pipeline = { newStamp: stampOf(request), minBytes: request.minBytesRcvd, maxBytes: request.maxBytesRcvd };
    const storageType = storageTypeFromProto(request.storageType);
    const dropsBehind = request.cachingStrategy?.dropBehind ?? service.settings.dropsBehindWrites;
    await service.writes
      .open({ kind: openingOf(request, block), block, storageType, format, pipeline, writer }, receiver, dropsBehind)
      .catch(refuse);
    const [target] = request.targets;
    if (target !== undefined) {
      timer.peer = transferAddress(target);
      timer.enter(Step.nextDatanode);
    }
    const { downstream, failed } = await connectDownstream(service, source, request, acks);
    if (failed) {
      await receiver.stop();
      return;
    }
    await receiver.receive(downstream).finally(() => notePeer(service, request, downstream));
    if (transfer) source.sendMessage(BlockOpResponseProto, { status: Status.SUCCESS });
    source.finish();
  } catch (error) {
    await receiver.stop();
    throw error;
  } finally {
    service.counters.add('writers', -1);
    share.leave();
    timer.finish();
  }
}

/** Records the latency of the next datanode only if it is the last one, because the others also wait for downstream. */
function notePeer(
  { main }: DataTransferDeps,
  { targets }: OpWriteBlockProto,
  downstream: DownstreamDatanode | null,
): void {
  const [target] = targets;
  if (downstream !== null && target !== undefined && targets.length === 1) {
    main.notifyLater('forwarded', slowPeerReportName(target.id), downstream.times.packets, downstream.times.waitedMs);
  }
}

/**
 * Reports the sender of a damaged copy to the namenodes. Apache's datanodes send their replicas without checking them,
 * and name themselves as the source. rfs datanodes verify first, and do not name themselves.
 */
function blameSource(service: DataTransferDeps, block: Block, { header, source }: OpWriteBlockProto): void {
  if (header.clientName === '' && source !== undefined) service.main.notify('reportRemoteBad', block, source);
}

function openingOf({ header, stage }: OpWriteBlockProto, block: Block): OpenForWriteRequest['kind'] {
  if (header.clientName === '') return 'createTemporary';
  switch (stage) {
    case Stage.PIPELINE_SETUP_CREATE:
      return 'createRbw';
    case Stage.PIPELINE_SETUP_STREAMING_RECOVERY:
      return 'recoverRbw';
    case Stage.PIPELINE_SETUP_APPEND:
      return 'append';
    case Stage.PIPELINE_SETUP_APPEND_RECOVERY:
      return 'recoverAppend';
    case Stage.TRANSFER_RBW:
    case Stage.TRANSFER_FINALIZED:
      return 'createTemporary';
    default:
      throw new Error(`Unsupported stage ${stage} while receiving block ${formatBlock(block)}`);
  }
}

/**
 * Connects to the next datanode if there is one, and tells the client whether the whole pipeline was set up. A copy
 * continues even if the next datanode cannot be reached.
 */
async function connectDownstream(
  service: DataTransferDeps,
  source: DataConnection,
  request: OpWriteBlockProto,
  acks: boolean,
): Promise<{ downstream: DownstreamDatanode | null; failed: boolean }> {
  let downstream: DownstreamDatanode | null = null;
  let status: Status = Status.SUCCESS;
  let firstBadLink = '';
  const [target] = request.targets;
  if (target !== undefined) {
    const fromClient = request.header.clientName !== '';
    try {
      const opened = await DownstreamDatanode.open(service, request, fromClient);
      downstream = opened.downstream;
      status = opened.reply?.status ?? Status.SUCCESS;
      if (status !== Status.SUCCESS) {
        // A datanode that has restarted at another address reports its new address. Hadoop's DataStreamer fails with an
        // ArrayIndexOutOfBoundsException if the address is not in its pipeline.
        const named = request.targets.find((each) => transferAddress(each) === opened.reply?.firstBadLink);
        firstBadLink = transferAddress(named ?? target);
      }
    } catch (error) {
      service.log.info('the next datanode of a pipeline cannot be reached', { target: transferAddress(target), error });
      if (fromClient) {
        // The client compares this text with the datanode's address, so it must always be the numeric address.
        firstBadLink = transferAddress(target);
        source.sendMessage(BlockOpResponseProto, { status: Status.ERROR, firstBadLink });
        source.end();
        return { downstream: null, failed: true };
      }
    }
  }
  if (acks) source.sendMessage(BlockOpResponseProto, { status, firstBadLink });
  return { downstream, failed: false };
}

function stampOf(request: OpWriteBlockProto): GenerationStamp {
  return request.latestGenerationStamp as GenerationStamp;
}

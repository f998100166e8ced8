import type { Span } from '@rfs/base/tracing';
import {
  BlockOpResponseProto,
  ChecksumTypeProto,
  type DatanodeInfoProto,
  type ExtendedBlockProto,
  enumName,
  OpTransferBlockProto,
  OpWriteBlockProto,
  type OpWriteBlockProto_BlockConstructionStage,
  PipelineAckProto,
  Status,
  type StorageTypeProto,
  type TokenProto,
} from '@rfs/protocol/messages';
import {
  ackFlagsOf,
  ConnectionLost,
  type DataConnection,
  HEARTBEAT_SEQNO,
  Op,
  statusOfAckFlag,
  traceInfoOf,
} from '@rfs/protocol/transfer';
import type { DatanodeDialer } from '../network/index.js';
import type { InProcessReplicas } from '../reading/index.js';
import type { ClientSettings } from '../settings/index.js';
import type { OutgoingPacket } from './outgoing-packet.js';

/** The additional timeout for each datanode in a pipeline (HdfsConstants.READ_TIMEOUT_EXTENSION). */
const READ_TIMEOUT_EXTENSION_MS = 5000;

/** The datanodes of a pipeline, nearest first, with the storages that the namenode chose on them. */
export interface PipelineTargets {
  readonly nodes: readonly DatanodeInfoProto[];
  readonly storageTypes: readonly StorageTypeProto[];
  readonly storageIds: readonly string[];
}

export interface PipelineSetup {
  readonly targets: PipelineTargets;
  readonly block: ExtendedBlockProto;
  readonly token: TokenProto;
  readonly clientName: string;
  readonly stage: OpWriteBlockProto_BlockConstructionStage;
  /** How many bytes of the block every datanode has acknowledged, and how many were sent. */
  readonly ackedBytes: number;
  readonly sentBytes: number;
  /** 0 for a new block. */
  readonly newGenerationStamp: number;
  readonly blockSizeBytes: number;
  readonly bytesPerChecksum: number;
  readonly lazyPersist: boolean;
  /** Ends with the pipeline; undefined when the write is not traced. */
  readonly span: Span | undefined;
}

/** Why a pipeline failed, and which datanode seems to have caused it. */
export interface PipelineFailure {
  readonly badIndex: number;
  /** The datanode announced that it restarts. */
  readonly restarting: boolean;
  readonly message: string;
}

export interface PipelineEvents {
  /** All datanodes have received the packet. */
  acknowledged(seqno: number): void;
  broken(problem: PipelineFailure): void;
}

/** A connection to the first datanode of a pipeline. It sends packets and receives their acknowledgements. */
export class Pipeline {
  private readonly setup: PipelineSetup;
  private readonly events: PipelineEvents;
  private readonly connection: DataConnection;
  /** The number of packets that the system has not accepted yet. */
  private unsent = 0;
  private onDrained: (() => void) | undefined;
  private hasEnded = false;

  private constructor(setup: PipelineSetup, events: PipelineEvents, connection: DataConnection) {
    this.setup = setup;
    this.events = events;
    this.connection = connection;
  }

  /** Sets up the pipeline. Returns it, or the problem that prevented it. */
  static async open(
    setup: PipelineSetup,
    events: PipelineEvents,
    settings: ClientSettings,
    dialer: DatanodeDialer,
    local: InProcessReplicas | undefined,
  ): Promise<Pipeline | PipelineFailure> {
    const { nodes } = setup.targets;
    const first = nodes[0]!.id;
    const connection = local?.dial(first) ?? (await dialer.dial(first, setup.token));
    if (connection instanceof Error) {
      setup.span?.end(connection.message);
      return failureOfFirst(connection);
    }
    const pipeline = new Pipeline(setup, events, connection);
    connection.idleLimitMs = settings.socketTimeoutMs + READ_TIMEOUT_EXTENSION_MS * nodes.length;
    connection.expectResponses();
    pipeline.request();
    const problem = await connection
      .nextMessage(BlockOpResponseProto)
      .then((response) => pipeline.classify(response), failureOfFirst);
    if (problem !== undefined) {
      setup.span?.end(problem.message);
      pipeline.close();
      return problem;
    }
    connection.pull(() => pipeline.receiveAcks());
    connection.whenLost((error) => pipeline.break(failureOfFirst(error)));
    return pipeline;
  }

  /** Returns false when the system's buffers are full. Then wait for `drained` before sending more. */
  send(packet: OutgoingPacket): boolean {
    this.unsent++;
    return this.connection.send(packet.bytes(), this.sent);
  }

  sendBytes(bytes: Uint8Array): void {
    this.connection.send(bytes);
  }

  /** Resolves when the system has accepted all packets, or the connection has ended. One caller may wait at a time. */
  async drained(): Promise<void> {
    if (this.unsent === 0) return;
    await new Promise<void>((resolve) => {
      this.onDrained = resolve;
    });
  }

  close(): void {
    this.hasEnded = true;
    this.setup.span?.end();
    this.connection.destroy();
  }

  private readonly sent = (): void => {
    if (--this.unsent === 0) this.onDrained?.();
  };

  private receiveAcks(): void {
    while (!this.hasEnded) {
      const ack = this.connection.inbound.nextMessage(PipelineAckProto);
      if (ack === null) return;
      this.handleAck(ack);
    }
  }

  private handleAck(ack: PipelineAckProto): void {
    const flags = ackFlagsOf(ack);
    for (let index = flags.length - 1; index >= 0; index--) {
      const status = statusOfAckFlag(flags[index]!);
      if (status === Status.SUCCESS) continue;
      const restarting = status === Status.OOB_RESTART;
      const message = restarting ? 'it is restarting' : `it responded with ${enumName(Status, status)}`;
      this.break({ badIndex: index, restarting, message });
      return;
    }
    if (ack.seqno !== HEARTBEAT_SEQNO) this.events.acknowledged(ack.seqno);
  }

  private break(problem: PipelineFailure): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.setup.span?.end(problem.message);
    this.connection.destroy();
    this.events.broken(problem);
  }

  private classify(response: BlockOpResponseProto): PipelineFailure | undefined {
    if (response.status === Status.SUCCESS) return undefined;
    const { nodes } = this.setup.targets;
    const link = response.firstBadLink ?? '';
    const index = link === '' ? 0 : nodes.findIndex(({ id }) => `${id.ipAddr}:${id.xferPort}` === link);
    const message = `${enumName(Status, response.status)} ${response.message ?? ''}`.trim();
    return { badIndex: Math.max(0, index), restarting: response.status === Status.OOB_RESTART, message };
  }

  private request(): void {
    const { targets, block, token, clientName, stage, blockSizeBytes, span } = this.setup;
    const { nodes, storageTypes, storageIds } = targets;
    this.connection.sendOp(Op.WRITE_BLOCK, OpWriteBlockProto, {
      header: {
        baseHeader: { block: { ...block, numBytes: blockSizeBytes }, token, traceInfo: traceInfoOf(span) },
        clientName,
      },
      // This request goes to the first datanode, which connects to the others.
      targets: nodes.slice(1),
      stage,
      pipelineSize: nodes.length,
      minBytesRcvd: this.setup.ackedBytes,
      maxBytesRcvd: this.setup.sentBytes,
      latestGenerationStamp: this.setup.newGenerationStamp,
      requestedChecksum: {
        type: ChecksumTypeProto.CHECKSUM_CRC32C,
        bytesPerChecksum: this.setup.bytesPerChecksum,
      },
      cachingStrategy: {},
      storageType: storageTypes[0],
      targetStorageTypes: storageTypes.slice(1),
      allowLazyPersist: this.setup.lazyPersist,
      pinning: false,
      targetPinnings: [],
      storageId: storageIds[0],
      targetStorageIds: storageIds.slice(1),
    });
  }
}

function failureOfFirst({ message }: Error): PipelineFailure {
  return { badIndex: 0, restarting: false, message };
}

/** Why a new datanode of a pipeline did not get its copy. */
export interface PipelineRecoveryCopyFailure {
  readonly message: string;
  /** True when the sending datanode did not respond. False when it reported that the new one failed. */
  readonly senderIsUnresponsive: boolean;
}

/**
 * Requests the datanode `from` to copy a block that is being written to a new datanode of its pipeline. Returns the
 * problem if it failed, otherwise undefined.
 */
export async function transferReplica(
  from: DatanodeInfoProto,
  target: PipelineTargets,
  block: ExtendedBlockProto,
  token: TokenProto,
  clientName: string,
  settings: ClientSettings,
  dialer: DatanodeDialer,
): Promise<PipelineRecoveryCopyFailure | undefined> {
  const connection = await dialer.dial(from.id, token);
  if (connection instanceof Error) return { message: connection.message, senderIsUnresponsive: true };
  // Allows enough time for at least half a megabyte per second. DataStreamer.computeTransferReadTimeout does the same,
  // with 200 packets per step.
  const steps = 2 + Math.floor((block.numBytes ?? 0) / settings.writePacketBytes / 200);
  connection.idleLimitMs = settings.socketTimeoutMs + READ_TIMEOUT_EXTENSION_MS * steps;
  connection.sendOp(Op.TRANSFER_BLOCK, OpTransferBlockProto, {
    header: { baseHeader: { block, token }, clientName },
    targets: [...target.nodes],
    targetStorageTypes: [...target.storageTypes],
    targetStorageIds: [...target.storageIds],
  });
  try {
    const { status } = await connection.nextMessage(BlockOpResponseProto);
    return status === Status.SUCCESS ? undefined : { message: enumName(Status, status), senderIsUnresponsive: false };
  } catch (error) {
    if (!(error instanceof ConnectionLost)) throw error;
    // HDFS's datanodes close the connection when they have no replica to copy.
    return { message: error.message, senderIsUnresponsive: !error.hungUp };
  } finally {
    connection.destroy();
  }
}

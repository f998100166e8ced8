import { ByteWriter, MalformedBytes } from '@rfs/base/bytes';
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
  HEARTBEAT_SEQNO,
  Op,
  statusOfAckFlag,
  TransferReader,
  traceInfoOf,
  writeDataTransferOp,
} from '@rfs/protocol/transfer';
import type { DatanodeDialer, DatanodeWriteConnection, DataSocketEvents } from '../network/index.js';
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
export class Pipeline implements DataSocketEvents {
  private readonly setup: PipelineSetup;
  private readonly events: PipelineEvents;
  private readonly transfer = new TransferReader();
  private socket!: DatanodeWriteConnection;
  private onResponse: ((response: BlockOpResponseProto | string) => void) | undefined;
  /** True after all datanodes have accepted. From then on, problems are reported as events. */
  private established = false;
  private hasEnded = false;

  private constructor(setup: PipelineSetup, events: PipelineEvents) {
    this.setup = setup;
    this.events = events;
  }

  /** Sets up the pipeline. Returns it, or the problem that prevented it. */
  static async open(
    setup: PipelineSetup,
    events: PipelineEvents,
    settings: ClientSettings,
    dialer: DatanodeDialer,
    local: InProcessReplicas | undefined,
  ): Promise<Pipeline | PipelineFailure> {
    const pipeline = new Pipeline(setup, events);
    const { nodes } = setup.targets;
    const first = nodes[0]!.id;
    const socket = local?.dial(first, pipeline) ?? (await dialer.dial(first, setup.token, pipeline));
    if (socket instanceof Error) {
      setup.span?.end(socket.message);
      return { badIndex: 0, restarting: false, message: socket.message };
    }
    pipeline.socket = socket;
    socket.expect(settings.socketTimeoutMs + READ_TIMEOUT_EXTENSION_MS * nodes.length);
    const response = await new Promise<BlockOpResponseProto | string>((resolve) => {
      pipeline.onResponse = resolve;
      socket.send([pipeline.request()]);
    });
    const problem = pipeline.classify(response);
    if (problem === undefined) return pipeline;
    setup.span?.end(problem.message);
    pipeline.close();
    return problem;
  }

  /** Returns false when the system's buffers are full. Then wait for `drained` before sending more. */
  send(packet: OutgoingPacket): boolean {
    return this.socket.send([packet.bytes()]);
  }

  sendBytes(bytes: Uint8Array): void {
    this.socket.send([bytes]);
  }

  drained(): Promise<void> {
    return this.socket.drained();
  }

  close(): void {
    this.hasEnded = true;
    this.setup.span?.end();
    this.socket.destroy();
  }

  bytes(chunk: Buffer, lent: boolean): boolean {
    try {
      this.transfer.push(chunk, lent);
      if (this.onResponse !== undefined) {
        const response = this.transfer.nextMessage(BlockOpResponseProto);
        if (response === null) return true;
        this.established = response.status === Status.SUCCESS;
        this.respond(response);
      }
      for (let ack = this.transfer.nextMessage(PipelineAckProto); ack !== null && !this.hasEnded; ) {
        this.handleAck(ack);
        ack = this.transfer.nextMessage(PipelineAckProto);
      }
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      const message = `invalid response from a datanode: ${error.message}`;
      this.respond(message);
      this.break({ badIndex: 0, restarting: false, message });
    }
    return true;
  }

  closed(error: Error | null): void {
    const message = error?.message ?? 'the datanode closed the connection';
    this.respond(message);
    this.break({ badIndex: 0, restarting: false, message });
  }

  private respond(response: BlockOpResponseProto | string): void {
    const { onResponse } = this;
    this.onResponse = undefined;
    onResponse?.(response);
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
    this.socket.destroy();
    if (this.established) this.events.broken(problem);
  }

  private classify(response: BlockOpResponseProto | string): PipelineFailure | undefined {
    if (typeof response === 'string') return { badIndex: 0, restarting: false, message: response };
    if (response.status === Status.SUCCESS) return undefined;
    const { nodes } = this.setup.targets;
    const link = response.firstBadLink ?? '';
    const index = link === '' ? 0 : nodes.findIndex(({ id }) => `${id.ipAddr}:${id.xferPort}` === link);
    const message = `${enumName(Status, response.status)} ${response.message ?? ''}`.trim();
    return { badIndex: Math.max(0, index), restarting: response.status === Status.OOB_RESTART, message };
  }

  private request(): Uint8Array {
    const { targets, block, token, clientName, stage, blockSizeBytes, span } = this.setup;
    const { nodes, storageTypes, storageIds } = targets;
    const writer = new ByteWriter(2048);
    writeDataTransferOp(writer, Op.WRITE_BLOCK, OpWriteBlockProto, {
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
    return writer.written();
  }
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
  const writer = new ByteWriter(1024);
  writeDataTransferOp(writer, Op.TRANSFER_BLOCK, OpTransferBlockProto, {
    header: { baseHeader: { block, token }, clientName },
    targets: [...target.nodes],
    targetStorageTypes: [...target.storageTypes],
    targetStorageIds: [...target.storageIds],
  });
  const transfer = new TransferReader();
  let done: (outcome: PipelineRecoveryCopyFailure | undefined) => void = () => {};
  const outcome = new Promise<PipelineRecoveryCopyFailure | undefined>((resolve) => {
    done = resolve;
  });
  const failWith = (message: string): void => done({ message, senderIsUnresponsive: false });
  const unresponsive = (error: Error): PipelineRecoveryCopyFailure => ({
    message: error.message,
    senderIsUnresponsive: true,
  });
  const socket = await dialer.dial(from.id, token, {
    bytes: (chunk, lent) => {
      try {
        transfer.push(chunk, lent);
        const response = transfer.nextMessage(BlockOpResponseProto);
        if (response?.status === Status.SUCCESS) done(undefined);
        else if (response !== null) failWith(enumName(Status, response.status));
      } catch (error) {
        if (!(error instanceof MalformedBytes)) throw error;
        failWith(error.message);
      }
      return true;
    },
    // HDFS's datanodes close the connection when they have no replica to copy.
    closed: (error) => (error === null ? failWith('the datanode closed the connection') : done(unresponsive(error))),
  });
  if (socket instanceof Error) return unresponsive(socket);
  // Allows enough time for at least half a megabyte per second. DataStreamer.computeTransferReadTimeout does the same,
  // with 200 packets per step.
  const steps = 2 + Math.floor((block.numBytes ?? 0) / settings.writePacketBytes / 200);
  socket.expect(settings.socketTimeoutMs + READ_TIMEOUT_EXTENSION_MS * steps);
  socket.send([writer.written()]);
  try {
    return await outcome;
  } finally {
    socket.destroy();
  }
}

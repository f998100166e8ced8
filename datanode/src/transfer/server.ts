import type { Codec } from '@rfs/base/bytes';
import { FairWorkQueue } from '@rfs/base/collections';
import { acceptedConnections, FairConnectionLimit } from '@rfs/base/connections';
import { FailureError } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  BlockOpResponseProto,
  AccessModeProto as Mode,
  OpBlockChecksumProto,
  OpBlockGroupChecksumProto,
  OpCopyBlockProto,
  OpReadBlockProto,
  OpReplaceBlockProto,
  OpRequestShortCircuitAccessProto,
  OpRfsMerkleNodesProto,
  OpTransferBlockProto,
  OpWriteBlockProto,
  Status,
} from '@rfs/protocol/messages';
import { blockTokenGrantOf } from '@rfs/protocol/tokens';
import { ConnectionLost, DataConnection, Op, type SocketHandler, type TransferSocket } from '@rfs/protocol/transfer';
import { formatBlock } from '../store/index.js';
import type { AdmittedConnections } from './admitted-connections.js';
import { DECODING_LIMITS, serveBlockGroupChecksum } from './block-groups/group-checksum.js';
import { recordTransferRequest } from './counters.js';
import { acceptSaslHandshake } from './handshake.js';
import { replaceBlock, transferBlock } from './move-operation.js';
import { blockFromProto } from './proto-conversions.js';
import { writeBlock } from './receiving/write-operation.js';
import { sendMerkleNodes } from './replica-pull/merkle-operation.js';
import {
  daemonOnlyAccess,
  type RequestedAccess,
  requiredAccessForRangeRead,
  requiredAccessForRead,
  requiredAccessForReplace,
  requiredAccessForTransfer,
  requiredAccessForWrite,
} from './requested-access.js';
import { checksumBlock, copyBlock, readBlock } from './sending/read-operation.js';
import type { DataTransferDeps } from './service.js';
import { runTracedOperation } from './tracing.js';

/**
 * A request has its token inside, so it is read before its caller is authorized. The longest one has a pipeline of 512
 * datanodes.
 */
const MAX_REQUEST_BYTES = 256 * 1024;
/** The limit of one worker on requests that have partly arrived. */
const MAX_UNFINISHED_REQUESTS = 128;
/** A client that sends a request while more than this is unsent does not read its responses. */
const MAX_UNREAD_BYTES = 64 * 1024;

/** A request was refused because of its token, and the error response was already sent. */
class AccessDenied extends Error {}

/**
 * The data transfer server of one worker. It serves the requests of each connection one after another
 * (DataXceiverServer, DataXceiver).
 */
export class TransferServer {
  private readonly service: () => DataTransferDeps | null;

  private readonly context: DataTransferDeps['context'];
  private readonly settings: DataTransferDeps['settings'];
  private readonly access: DataTransferDeps['access'];
  private readonly admissions: AdmittedConnections;
  /** The connections that have sent an allowed request. */
  private readonly admitted = new WeakSet<DataConnection>();
  /** The request that each connection is serving, for the log line of a failure. */
  private readonly serving = new WeakMap<DataConnection, RequestedAccess>();
  private readonly unfinished = new FairConnectionLimit(MAX_UNFINISHED_REQUESTS, 'oldest');
  private readonly decodings = new FairWorkQueue(DECODING_LIMITS);
  private closed = false;

  /** @param service returns null while the datanode does not know its namespace. Requests are refused then */
  constructor(
    context: DataTransferDeps['context'],
    settings: DataTransferDeps['settings'],
    access: DataTransferDeps['access'],
    admissions: AdmittedConnections,
    service: () => DataTransferDeps | null,
  ) {
    this.access = access;
    this.context = context;
    this.settings = settings;
    this.service = service;
    this.admissions = admissions;
  }

  /** Serves the client at the other end of `socket`. */
  accept(socket: TransferSocket): SocketHandler {
    const connection = new DataConnection(this.context, this.settings.readTimeoutMs).attach(socket);
    // The socket's address is available only after `accept` has returned.
    queueMicrotask(() => void this.serve(connection));
    return connection;
  }

  /** Closes all connections of this worker. */
  async close(): Promise<void> {
    this.closed = true;

    const open = [...this.context.connections];
    for (const connection of open) connection.destroy();
    await Promise.all(open.map((connection) => connection.gone()));
  }

  private async serve(connection: DataConnection): Promise<void> {
    if (this.closed) return connection.destroy();
    if (!connection.inProcess)
      acceptedConnections.add(connection, connection.remoteAddress, () => connection.destroy());
    void connection.gone().then(() => acceptedConnections.remove(connection));
    const { policy } = this.access;
    if (policy !== undefined && !connection.inProcess && !(await acceptSaslHandshake(connection, this.access, policy)))
      return;
    // A closed socket no longer has its local address.
    const isLocal = connection.inProcess || connection.remoteAddress === connection.localAddress;
    try {
      for (;;) {
        const op = await connection.nextOp();
        if (op === null) break;
        if (connection.waitingBytes > MAX_UNREAD_BYTES)
          throw new ConnectionLost('the client does not read its responses');
        connection.idleLimitMs = this.settings.readTimeoutMs;
        const service = this.service();
        if (service === null) throw new Error('the datanode has not registered yet');
        service.counters.add('active', 1);
        const beganMs = this.context.clock.monotonicMs();
        try {
          await this.request(service, connection, op);
          this.serving.delete(connection);
          recordTransferRequest(service, op, isLocal, this.context.clock.monotonicMs() - beganMs);
        } catch (error) {
          if (error instanceof ConnectionLost) service.counters.add('networkErrors', 1);
          throw error;
        } finally {
          service.counters.add('active', -1);
        }
        connection.idleLimitMs = this.settings.keepaliveMs;
      }
      connection.end();
    } catch (error) {
      if (error instanceof AccessDenied) return connection.finish();
      this.logFailure(connection, error);
      connection.destroy();
    }
  }

  private async request(service: DataTransferDeps, connection: DataConnection, op: number): Promise<void> {
    /** Reads the request, and throws unless its token allows it. */
    const read = async <T>(codec: Codec<T>, accessOf: (request: T) => RequestedAccess): Promise<T> => {
      const request = await this.receive(connection, codec);
      const requested = accessOf(request);
      this.serving.set(connection, requested);
      if (this.access.needsTokens) this.authorize(service, connection, requested);
      if (!this.admitted.has(connection)) await this.admit(connection, requested);
      return request;
    };
    switch (op) {
      case Op.READ_BLOCK:
        return runTracedOperation(
          'read block',
          readBlock,
          service,
          connection,
          await read(OpReadBlockProto, requiredAccessForRangeRead),
        );
      case Op.WRITE_BLOCK:
        return runTracedOperation(
          'write block',
          writeBlock,
          service,
          connection,
          await read(OpWriteBlockProto, requiredAccessForWrite),
        );
      case Op.TRANSFER_BLOCK:
        return transferBlock(service, connection, await read(OpTransferBlockProto, requiredAccessForTransfer));
      case Op.COPY_BLOCK:
        return copyBlock(
          service,
          connection,
          await read(OpCopyBlockProto, ({ header }) => daemonOnlyAccess(Mode.COPY, header)),
        );
      case Op.REPLACE_BLOCK:
        return replaceBlock(service, connection, await read(OpReplaceBlockProto, requiredAccessForReplace));
      case Op.BLOCK_CHECKSUM:
        return checksumBlock(
          service,
          connection,
          await read(OpBlockChecksumProto, ({ header }) => requiredAccessForRead(header)),
        );
      case Op.BLOCK_GROUP_CHECKSUM:
        return serveBlockGroupChecksum(
          service,
          connection,
          // Each internal block is read with a token of its own, which limits its length.
          await read(OpBlockGroupChecksumProto, ({ header }) => requiredAccessForRead(header, 0)),
          this.decodings,
        );
      case Op.RFS_MERKLE_NODES:
        return sendMerkleNodes(
          service,
          connection,
          await read(OpRfsMerkleNodesProto, ({ header }) => daemonOnlyAccess(Mode.READ, header)),
        );
      case Op.REQUEST_SHORT_CIRCUIT_FDS:
        await this.receive(connection, OpRequestShortCircuitAccessProto);
        connection.sendMessage(BlockOpResponseProto, {
          status: Status.ERROR_UNSUPPORTED,
          message: 'descriptors can be passed only through dfs.domain.socket.path',
        });
        return connection.end();
      default:
        throw new ConnectionLost(`Unknown op ${op} in data stream`);
    }
  }

  /** Reads the message of a request. Throws ConnectionLost if it exceeds a limit. */
  private async receive<T>(connection: DataConnection, codec: Codec<T>): Promise<T> {
    this.unfinished.add(connection, connection.remoteAddress, () => connection.destroy());
    try {
      return await connection.nextRequest(codec, MAX_REQUEST_BYTES);
    } finally {
      this.unfinished.remove(connection);
    }
  }

  /**
   * Admits a connection on behalf of its token's user. Connections without a user count as one user. Throws if the
   * limit is exceeded.
   */
  private async admit(connection: DataConnection, { token }: RequestedAccess): Promise<void> {
    const user = blockTokenGrantOf(token).user ?? '';
    const { maxConnections } = this.settings;
    this.admitted.add(connection);
    if (!(await this.admissions.admit(connection, user, maxConnections))) {
      const text = `this datanode has ${maxConnections} connections already (dfs.datanode.max.transfer.threads)`;
      throw refusalError('IOException', text);
    }
    acceptedConnections.logIn(connection, user);
  }

  private authorize({ dataPort }: DataTransferDeps, connection: DataConnection, requested: RequestedAccess): void {
    const refusal = this.access.check(requested.token, requested, connection.remoteAddress);
    if (refusal === undefined) return;
    // A writer looks for this address in its pipeline, to learn which datanode has refused. An empty one means the first.
    const firstBadLink = requested.hasUpstream ? `${connection.localAddress}:${dataPort}` : '';
    const { message } = refusal;
    connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR_ACCESS_TOKEN, firstBadLink, message });
    throw new AccessDenied();
  }

  private logFailure(connection: DataConnection, error: unknown): void {
    const service = this.service();
    if (this.closed || service === null) return;
    const client = `${connection.remoteAddress}:${connection.remotePort}`;
    // A refusal is a normal response, so its stack trace is not needed.
    const reason = error instanceof FailureError ? error.message : error;
    const requested = this.serving.get(connection)?.block;
    const block = requested && formatBlock(blockFromProto(requested));
    const facts = { client, block, error: reason };
    if (error instanceof ConnectionLost) service.log.debug('a transfer ended early', facts);
    else service.log.info('a block transfer failed', facts);
  }
}

import {
  type BaseHeaderProto,
  BlockOpResponseProto,
  OpReadBlockProto,
  OpRequestShortCircuitAccessProto,
  ReleaseShortCircuitAccessRequestProto,
  ShortCircuitShmRequestProto,
  Status,
} from '@rfs/protocol/messages';
import { DataConnection, type DataConnectionContext, Op, type SocketHandler } from '@rfs/protocol/transfer';
import type { AdmittedConnections } from '../admitted-connections.js';
import { requiredAccessForRead } from '../requested-access.js';
import { readBlock } from '../sending/read-operation.js';
import type { DataTransferDeps } from '../service.js';
import { runTracedOperation } from '../tracing.js';
import type { DomainSocketPeer } from './domain-socket.js';
import {
  releaseShortCircuitFds,
  requestShortCircuitFds,
  requestShortCircuitShm,
  type ShortCircuitClient,
} from './operations.js';

/** The requests here are short: a block, a token, the name of a client. */
const MAX_REQUEST_BYTES = 16 * 1024;

/**
 * Serves clients on this machine through dfs.domain.socket.path: short-circuit reads, and READ_BLOCK. As in HDFS, there
 * is no SASL handshake, because nothing crosses a network, but block tokens are checked. Its connections are limited
 * separately from those of the data port. Each shared memory segment needs a connection, so the limit applies to the
 * segments too.
 */
export class DomainSocketServer {
  private readonly context: DataConnectionContext;
  private readonly settings: DataTransferDeps['settings'];
  private readonly service: () => DataTransferDeps | null;
  private readonly admissions: AdmittedConnections;

  /** @param service returns null while the datanode does not know its namespace. Requests are refused then */
  constructor(
    context: DataConnectionContext,
    settings: DataTransferDeps['settings'],
    admissions: AdmittedConnections,
    service: () => DataTransferDeps | null,
  ) {
    this.context = context;
    this.settings = settings;
    this.admissions = admissions;
    this.service = service;
  }

  /** Serves a client. One that is over the limit is disconnected, and then uses the data port. */
  accept(peer: DomainSocketPeer): SocketHandler {
    const connection = new DataConnection(this.context, this.settings.readTimeoutMs).attach(peer.socket);
    // The peer's user id is available only after `accept` has returned.
    queueMicrotask(() => void this.serve(connection, peer));
    return connection;
  }

  private async serve(connection: DataConnection, peer: DomainSocketPeer): Promise<void> {
    const id = await this.admissions.admitLocal(connection, peer.userId);
    if (id === undefined) return connection.destroy();
    const client = { connection, peer, id };
    try {
      for (let op = await connection.nextOp(); op !== null; op = await connection.nextOp()) {
        connection.idleLimitMs = this.settings.readTimeoutMs;
        if (!(await this.request(client, op))) break;
        // Unread responses would accumulate in memory.
        if (connection.waitingBytes > 0) throw new Error('the client does not read its responses');
        connection.idleLimitMs = this.settings.keepaliveMs;
      }
      connection.finish();
    } catch (error) {
      // Any local user can cause this, so it must not fill the log.
      this.service()?.log.debug('a local connection ended early', { userId: peer.userId, error });
      connection.destroy();
    }
  }

  /** Resolves to false when the connection must be closed. */
  private async request(client: ShortCircuitClient, op: number): Promise<boolean> {
    const { connection } = client;
    const service = this.service();
    if (service === null) throw new Error('the datanode has not registered yet');
    switch (op) {
      case Op.REQUEST_SHORT_CIRCUIT_FDS: {
        const request = await connection.nextRequest(OpRequestShortCircuitAccessProto, MAX_REQUEST_BYTES);
        const isPassed =
          mayRead(service, client, request.header) && (await requestShortCircuitFds(service, client, request));
        service.counters.add(isPassed ? 'filesPassed' : 'filesRefused', 1);
        return true;
      }
      case Op.RELEASE_SHORT_CIRCUIT_FDS:
        await releaseShortCircuitFds(
          service,
          client,
          await connection.nextRequest(ReleaseShortCircuitAccessRequestProto, MAX_REQUEST_BYTES),
        );
        return true;
      case Op.REQUEST_SHORT_CIRCUIT_SHM:
        await connection.nextRequest(ShortCircuitShmRequestProto, MAX_REQUEST_BYTES);
        await requestShortCircuitShm(service, client);
        return false;
      case Op.READ_BLOCK: {
        const request = await connection.nextRequest(OpReadBlockProto, MAX_REQUEST_BYTES);
        if (!mayRead(service, client, request.header.baseHeader)) return false;
        service.counters.add('active', 1);
        await runTracedOperation('read block', readBlock, service, connection, request).finally(() =>
          service.counters.add('active', -1),
        );
        return true;
      }
      default:
        throw new Error(`op ${op} is not served on the UNIX domain socket`);
    }
  }
}

/** Checks the block token, and sends an error response if it does not allow the read. */
function mayRead(
  { access }: DataTransferDeps,
  { connection, peer }: ShortCircuitClient,
  header: BaseHeaderProto,
): boolean {
  const refusal = access.check(header.token, requiredAccessForRead(header, 0), `uid ${peer.userId}`);
  if (refusal === undefined) return true;
  connection.sendMessage(BlockOpResponseProto, { status: Status.ERROR_ACCESS_TOKEN, message: refusal.message });
  return false;
}

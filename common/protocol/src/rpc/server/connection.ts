import type { ByteReader } from '@rfs/base/bytes';
import { MalformedBytes } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Span, TraceParent } from '@rfs/base/tracing';
import { javaClassOf } from '../../exceptions/index.js';
import {
  RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode,
  RpcKindProto,
  type RpcSaslProto,
} from '../../messages/index.js';
import { SaslError } from '../../sasl/index.js';
import type { Identity } from '../../service/index.js';
import type { FailedLogin, ServiceAcls } from '../../users/index.js';
import {
  CALL_ID_CONNECTION_CONTEXT,
  CALL_ID_NONE,
  CALL_ID_PING,
  CALL_ID_SASL,
  NO_CLIENT_ID,
  NO_RETRY_COUNT,
} from '../constants.js';
import { FrameReader } from '../frames.js';
import {
  applySecurityLayer,
  FatalRpcRefusal,
  outOfSequenceRefusal,
  type PortAuthRequirements,
  type SaslLogin,
  ServerHandshake,
  unauthorizedRefusal,
  writeSaslResponse,
} from '../handshake/index.js';
import { RequestHeaderView, type ResponseError, toRpcErrorCode, writeResponseHeader } from '../headers.js';
import { RequestHeaderCache } from '../request-header-cache.js';
import type { RpcSocket, RpcSocketEvents } from '../rpc-socket.js';
import { SendBuffer } from '../send-buffer.js';
import { RpcCall, type RpcMethodEntry } from './call.js';
import type { RpcLimits } from './limits.js';
import { type ProtocolTable, readRpcRequestMessage } from './protocol-table.js';
import { emptyUserLoad, type UserLoads } from './user-load.js';

/** The reasons why the server does not read from a connection at the moment. */
const PAUSED_BY_OUTPUT = 1;
const PAUSED_BY_CALLS = 2;
const PAUSED_BY_ITERATION_LIMIT = 4;
const PAUSED_BY_AUTHORIZATION = 8;

const ERROR = 1;
const FATAL = 2;

/** The maximum frame length before a client has identified itself. Until then it sends only names. */
const ARRIVAL_FRAME_BYTES = 8192;
/** A ticket of Active Directory lists the groups of its user. */
const TICKET_FRAME_BYTES = 65536;
/**
 * After this many bytes, the connection yields to other connections. A full block report can be fifty times as long.
 */
const BYTES_PER_ITERATION = 1 << 20;

/** Counters of a server. Only the server changes them. */
export interface RpcServerStats {
  connections: number;
  connectionsRefused: number;
  /** Callers who failed to authenticate. */
  authenticationFailures: number;
  /** Callers who may not use a protocol, or act for another user. */
  authorizationFailures: number;
  calls: number;
  callsInFlight: number;
  malformed: number;
  receivedBytes: number;
  sentBytes: number;
}

/** What a connection needs of its server. `RpcServer` documents the members. */
export interface RpcServerContext {
  readonly table: ProtocolTable;
  readonly clock: Clock;
  readonly limits: RpcLimits;
  readonly traces: boolean;
  readonly stats: RpcServerStats;
  readonly users: UserLoads;
  readonly reader: ByteReader;
  readonly acls: ServiceAcls | undefined;
  authorize(identity: Identity, done: (refusal: Failure | undefined) => void): void;
  loginFailed(login: Omit<FailedLogin, 'protocol'>, connection: RpcConnection): void;
  stateId(): number;
  sendsAway(connection: RpcConnection, call: RpcCall<unknown>): boolean;
  atEndOfIteration(connection: RpcConnection): void;
  spanOf(call: RpcCall<unknown>, parent: TraceParent | undefined): Span | undefined;
  finished(call: RpcCall<unknown>): void;
  arrived(connection: RpcConnection, user: string): void;
  buffered(moreBytes: number): void;
  malformed(connection: RpcConnection, message: string): void;
  refusalForError(method: string, error: unknown, span?: Span): Failure;
  forget(connection: RpcConnection): void;
}

/**
 * The connection of one client (Server.Connection): first its header and context, then calls. If its bytes break the
 * rules, this connection is closed, and no other client is affected.
 * Backpressure: it stops reading while too many of its calls or of its user's are unanswered, or too many replies unsent.
 */
export class RpcConnection implements RpcSocketEvents {
  readonly clientAddress: string;
  readonly clientPort: number;
  /** The caller. The user is empty until the connection context has been accepted. */
  identity: Identity;
  /** True when no response can be sent any more. */
  gone = false;
  /** The number of calls that wait for their response. */
  inFlight = 0;
  /** The memory of the unfinished request and the unread responses, as last reported to the server. */
  bufferedBytes = 0;
  /** The protocol of the newest call, and whether the client was sent to another server ({@link RpcServerContext.retire}). */
  protocol = '';
  sentAway = false;
  /** When the connection was opened, and when bytes last came in or went out, on the server's monotonic clock. */
  readonly openedMs: number;
  lastActiveMs: number;
  readonly sendBuffer: SendBuffer;
  private readonly server: RpcServerContext;
  private readonly wire: RpcSocket;
  private readonly admission: PortAuthRequirements;
  private readonly frames: FrameReader;
  private readonly header = new RequestHeaderView();
  private readonly handshake: ServerHandshake;
  /**
   * Frames that were read, and wait until the user is authorized or has read their responses. Null when none must wait.
   */
  private held: Buffer[] | null = null;
  /** Calls that have waited in the server's queue, and now wait until the client has read its responses. */
  private resumes: (() => void)[] = [];
  private load = emptyUserLoad();
  /** This connection's share of `load.unreadBytes`. */
  private unreadBytes = 0;
  /** The last protocol that the service ACLs have allowed, and their version at that time. */
  private allowedProtocol = '';
  private allowedVersion = 0;
  private pauses = 0;
  private queued = false;
  private callsThisIteration = 0;
  private bytesThisIteration = 0;
  /** The event-loop iteration at whose end reading may continue. */
  private readsAfterIteration = 0;
  private readonly last = new RequestHeaderCache();

  /** @param admission the authentication that the port of this connection requires */
  constructor(server: RpcServerContext, wire: RpcSocket, admission: PortAuthRequirements) {
    this.server = server;
    this.wire = wire;
    this.admission = admission;
    this.clientAddress = wire.remoteAddress;
    this.clientPort = wire.remotePort;
    this.openedMs = server.clock.monotonicMs();
    this.lastActiveMs = this.openedMs;
    this.sendBuffer = new SendBuffer(wire, (bytes) => this.drained(bytes));
    this.identity = { user: '', realUser: undefined, authMethod: 'SIMPLE', clientAddress: this.clientAddress };
    this.frames = new FrameReader(this, admission.authentication?.kerberos ? TICKET_FRAME_BYTES : ARRIVAL_FRAME_BYTES);
    this.handshake = new ServerHandshake(admission);
  }

  get tokenIdentifier(): Uint8Array | undefined {
    return this.handshake.login?.tokenIdentifier;
  }

  bytes(memory: Buffer, length: number): void {
    if (this.gone) return;
    this.server.stats.receivedBytes += length;
    this.lastActiveMs = this.server.clock.monotonicMs();
    let start = 0;
    if (!this.handshake.begun) {
      start = this.takeConnectionHeader(memory, length);
      if (start < 0 || !this.handshake.begun) return;
    }
    if (!this.frames.feed(memory, start, length)) {
      this.server.malformed(this, `a frame is longer than ${this.frames.maxBytes} bytes`);
      this.destroy();
    }
    this.countBuffers();
    this.bytesThisIteration += length;
    if (this.bytesThisIteration < BYTES_PER_ITERATION || this.gone) return;
    this.pause(PAUSED_BY_ITERATION_LIMIT);
    this.queueIteration();
  }

  closed(): void {
    this.gone = true;
    this.countBuffers();
    this.handshake.dispose();
    this.server.users.leave(this.identity.user);
    this.resumeCalls();
    this.server.forget(this);
  }

  /** Handles one frame: RpcRequestHeaderProto and what follows it. */
  frame(buffer: Buffer, start: number, end: number, own: boolean): boolean {
    if (this.held !== null) {
      this.held.push(Buffer.from(buffer.subarray(start, end)));
      return true;
    }
    const header = this.header;
    header.callId = CALL_ID_NONE;
    header.retryCount = NO_RETRY_COUNT;
    let method: RpcMethodEntry | null;
    let request: unknown = null;
    let callerContext: string | undefined;
    try {
      method = this.readHead(buffer, start, end);
      if (method !== null) request = readRpcRequestMessage(method, this.server.reader, own);
      if (header.callerContextLength > 0) callerContext = this.last.callerContext(header, this.server.reader, buffer);
    } catch (error) {
      this.stopFor(error);
      return false;
    }
    if (method !== null) this.dispatch(method, request, buffer, end - start, callerContext);
    return !this.gone;
  }

  sendReply(call: RpcCall<unknown>, response: unknown, stateId = this.server.stateId()): void {
    this.finished(call);
    if (!this.acceptsResponse()) return;
    const writer = this.sendBuffer.writer;
    const start = writer.offset;
    writer.uint32(0);
    writeResponseHeader(writer, call.callId, call.clientId, call.retryCount, stateId, null);
    const body = writer.beginDelimited();
    try {
      call.method.response.encode(writer, response);
    } catch (error) {
      writer.offset = start;
      call.failed = true;
      this.sendRefusal(call, this.server.refusalForError(call.method.name, error, call.span), stateId);
      return;
    }
    writer.endDelimited(body);
    this.endFrame(start);
  }

  sendReplyBytes(call: RpcCall<unknown>, response: Uint8Array, stateId: number): void {
    this.finished(call);
    if (!this.acceptsResponse()) return;
    const writer = this.sendBuffer.writer;
    const start = writer.offset;
    writer.uint32(0);
    writeResponseHeader(writer, call.callId, call.clientId, call.retryCount, stateId, null);
    writer.delimited(response);
    this.endFrame(start);
  }

  sendFailure(call: RpcCall<unknown>, failure: Failure, stateId = this.server.stateId()): void {
    this.finished(call);
    this.sendRefusal(call, failure, stateId);
  }

  /**
   * Sends the responses of this event-loop iteration. Reading resumes if it was paused only by the limits per
   * iteration.
   */
  endOfIteration(iteration: number): void {
    const { load } = this;
    // Heartbeats, and clients that wait for each response, are never delayed.
    if (this.callsThisIteration > 1) {
      load.busyUntilIteration =
        Math.max(load.busyUntilIteration, iteration) +
        this.callsThisIteration / this.server.limits.maxUserCallsPerIteration;
      this.readsAfterIteration = Math.floor(load.busyUntilIteration);
    }
    this.queued = false;
    this.callsThisIteration = 0;
    this.bytesThisIteration = 0;
    if (this.gone) return;
    this.sendBuffer.flush();
    if (iteration >= this.readsAfterIteration) this.unpause(PAUSED_BY_ITERATION_LIMIT);
    else {
      this.pause(PAUSED_BY_ITERATION_LIMIT);
      this.queueIteration();
    }
  }

  /** Sends the data that is ready, then closes. */
  shutDown(): void {
    if (this.gone) return;
    this.gone = true;
    this.sendBuffer.end();
    // Only a socket that is read from notices that the other end has closed too.
    if (this.pauses !== 0) this.wire.resume();
    this.pauses = 0;
  }

  destroy(): void {
    this.gone = true;
    this.countBuffers();
    this.wire.destroy();
  }

  /** Used by the security layer. */
  layerFailed(error: unknown): void {
    if (this.gone) return;
    this.header.callId = CALL_ID_NONE;
    this.stopFor(error);
  }

  /** The number of bytes that belong to the connection header. Negative for another protocol or version. */
  private takeConnectionHeader(memory: Buffer, length: number): number {
    try {
      return this.handshake.takeHeader(memory, length, this.sendBuffer.writer, this.wire.isMember);
    } catch (error) {
      this.header.callId = CALL_ID_NONE;
      this.stopFor(error);
      return -1;
    }
  }

  /**
   * Reads the header of a frame. Returns the method that it calls, and the reader is then at its request. Returns null
   * when there is nothing more to do for the frame.
   */
  private readHead(buffer: Buffer, start: number, end: number): RpcMethodEntry | null {
    const reader = this.server.reader;
    reader.reset(buffer, start, end);
    const header = this.header;
    header.read(reader, reader.delimitedEnd());
    if (header.rpcOp !== 0) {
      throw new FatalRpcRefusal(
        'RpcServerException',
        `rpc operation ${header.rpcOp}`,
        ErrorCode.FATAL_INVALID_RPC_HEADER,
      );
    }
    if (header.callId < 0) {
      if (header.callId !== CALL_ID_PING) this.outOfBand();
      return null;
    }
    if (!this.handshake.done) {
      throw new FatalRpcRefusal(
        'RpcServerException',
        'Connection context not established',
        ErrorCode.FATAL_INVALID_RPC_HEADER,
      );
    }
    if (header.rpcKind !== RpcKindProto.RPC_PROTOCOL_BUFFER) {
      throw new FatalRpcRefusal('RpcServerException', `rpc kind ${header.rpcKind}`, ErrorCode.FATAL_INVALID_RPC_HEADER);
    }
    const found = this.server.table.find(reader);
    if (!isFailure(found)) return found;
    this.sendError(header.callId, this.last.clientId(this.header, buffer), header.retryCount, this.server.stateId(), {
      status: ERROR,
      javaClass: javaClassOf(found.code),
      message: found.message,
      detail: toRpcErrorCode(found.code),
    });
    return null;
  }

  private outOfBand(): void {
    const { handshake, server } = this;
    const { callId } = this.header;
    if (callId === CALL_ID_CONNECTION_CONTEXT) {
      this.authorize(handshake.receiveContext(server.reader));
      return;
    }
    if (callId !== CALL_ID_SASL) throw outOfSequenceRefusal(`Unknown out of band call #${callId}`);
    handshake
      .receiveSasl(server.reader, this.sendBuffer.writer)
      ?.then((response) => this.respondToSasl(response))
      .catch((error) => this.gone || this.stopFor(error));
    this.queueIteration();
  }

  private respondToSasl(response: RpcSaslProto): void {
    if (this.gone) return;
    const { frames, sendBuffer, server } = this;
    writeSaslResponse(sendBuffer.writer, response);
    this.queueIteration();
    const layer = this.handshake.login?.layer;
    if (!layer) return;
    // The first wrapped frame has the context and the first call.
    frames.maxBytes = server.limits.maxFrameBytes;
    const takesUnwrapped = this.admission.authentication?.takesUnwrapped === true;
    applySecurityLayer(this, { side: 'server', layer, frames, sendBuffer, takesUnwrapped });
  }

  private authorize({ user, realUser, authMethod, principal, groups, qop }: SaslLogin['identity']): void {
    const identity = { user, realUser, authMethod, principal, groups, qop, clientAddress: this.clientAddress };
    this.frames.maxBytes = this.server.limits.maxFrameBytes;
    this.server.arrived(this, realUser ?? user);
    let decided = false;
    this.server.authorize(identity, (denied) => {
      decided = true;
      this.authorized(identity, denied);
    });
    if (decided) return;
    this.held = [];
    this.pause(PAUSED_BY_AUTHORIZATION);
  }

  private authorized(identity: Identity, denied: Failure | undefined): void {
    if (this.gone) return;
    if (denied !== undefined) {
      this.stopFor(unauthorizedRefusal(denied.code, denied.message));
      return;
    }
    this.identity = identity;
    this.load = this.server.users.join(identity.user);
    this.load.unreadBytes += this.unreadBytes;
    this.handleHeld();
    this.unpause(PAUSED_BY_AUTHORIZATION);
  }

  private handleHeld(): void {
    const held = this.held ?? [];
    this.held = null;
    for (const frame of held) if (this.gone || !this.frame(frame, 0, frame.length, true)) return;
  }

  private dispatch(
    method: RpcMethodEntry,
    request: unknown,
    buffer: Buffer,
    requestBytes: number,
    callerContext: string | undefined,
  ): void {
    const { header, server } = this;
    const call = new RpcCall<unknown>(
      this,
      method,
      this.last.clientId(this.header, buffer),
      header.callId,
      header.retryCount,
      callerContext,
      header.stateId,
      this.lastActiveMs,
      requestBytes,
    );
    server.stats.calls++;
    server.stats.callsInFlight++;
    if (++this.inFlight >= server.limits.maxCallsPerConnection) this.pause(PAUSED_BY_CALLS);
    if (++this.load.calls >= server.limits.maxCallsPerUser) this.pause(PAUSED_BY_CALLS);
    if (++this.callsThisIteration >= server.limits.maxCallsPerIteration) this.pause(PAUSED_BY_ITERATION_LIMIT);
    this.queueIteration();
    if (server.traces) call.span = server.spanOf(call, header.readTraceParent(server.reader, buffer));
    if (server.sendsAway(this, call)) return;
    const { acls } = server;
    if (acls === undefined || (method.protocol === this.allowedProtocol && acls.version === this.allowedVersion)) {
      this.handle(call, request);
    } else this.checkProtocol(acls, call, request);
  }

  /** A client may call any protocol, whichever it has announced. */
  private checkProtocol(acls: ServiceAcls, call: RpcCall<unknown>, request: unknown): void {
    const { version } = acls;
    acls.check(this.identity, call.method.protocol, (refusal) => {
      if (refusal !== undefined) {
        const { user, authMethod, clientAddress } = this.identity;
        this.server.stats.authorizationFailures++;
        this.server.loginFailed({ user, authMethod, clientAddress, cause: refusal.message }, this);
        call.fail(refusal);
        return;
      }
      this.allowedProtocol = call.method.protocol;
      this.allowedVersion = version;
      this.handle(call, request);
    });
  }

  private handle(call: RpcCall<unknown>, request: unknown): void {
    const { method } = call;
    try {
      method.handle(call, request);
    } catch (error) {
      const refusal = this.server.refusalForError(method.name, error, call.span);
      if (!call.hasResponded) call.fail(refusal);
    }
  }

  finished(call: RpcCall<unknown>): void {
    this.server.finished(call);
    this.inFlight--;
    this.load.calls--;
    if (this.pauses === 0) return;
    const { maxCallsPerConnection, maxCallsPerUser } = this.server.limits;
    const hasRoom = this.inFlight <= maxCallsPerConnection >>> 1 && this.load.calls <= maxCallsPerUser / 2;
    if (hasRoom || this.inFlight === 0) this.unpause(PAUSED_BY_CALLS);
  }

  holdWhileUnread(resume: () => void): boolean {
    if ((this.pauses & PAUSED_BY_OUTPUT) === 0) return false;
    this.resumes.push(resume);
    return true;
  }

  private resumeCalls(): void {
    const { resumes } = this;
    this.resumes = [];
    for (const resume of resumes) resume();
  }

  /** True if this connection or its user has used more than this fraction of the limit for unread responses. */
  private isBehind(part: number): boolean {
    const { maxPendingBytes, maxPendingBytesPerUser } = this.server.limits;
    if (this.unreadBytes > part * maxPendingBytes) return true;
    return this.unreadBytes > 0 && this.load.unreadBytes > part * maxPendingBytesPerUser;
  }

  private sendRefusal(call: RpcCall<unknown>, { code, message, subcode }: Failure, stateId: number): void {
    this.sendError(call.callId, call.clientId, call.retryCount, stateId, {
      status: ERROR,
      javaClass: javaClassOf(code),
      message,
      detail: ErrorCode.ERROR_APPLICATION,
      subcode,
    });
  }

  private sendError(
    callId: number,
    clientId: Uint8Array,
    retryCount: number,
    stateId: number,
    error: ResponseError,
  ): void {
    if (!this.acceptsResponse()) return;
    const writer = this.sendBuffer.writer;
    const start = writer.offset;
    writer.uint32(0);
    writeResponseHeader(writer, callId, clientId, retryCount, stateId, error);
    this.endFrame(start);
  }

  /** False if the client is gone. Closes the connection if too many of its responses are unread. */
  private acceptsResponse(): boolean {
    if (!this.gone && this.sendBuffer.pendingBytes > this.server.limits.closeAtPendingBytes) this.destroy();
    return !this.gone;
  }

  private endFrame(start: number): void {
    const writer = this.sendBuffer.writer;
    writer.setUint32(start, writer.offset - start - 4);
    this.sendBuffer.written();
    this.countBuffers();
    if (this.isBehind(1)) {
      // One read can bring thousands of calls, each with a long response.
      this.held ??= [];
      this.pause(PAUSED_BY_OUTPUT);
    }
    this.queueIteration();
  }

  private countBuffers(): void {
    const before = this.bufferedBytes;
    const unreadBytes = this.gone ? 0 : this.sendBuffer.pendingBytes;
    this.load.unreadBytes += unreadBytes - this.unreadBytes;
    this.unreadBytes = unreadBytes;
    this.bufferedBytes = this.gone ? 0 : this.frames.heldBytes + unreadBytes;
    if (this.bufferedBytes !== before) this.server.buffered(this.bufferedBytes - before);
  }

  private drained(bytes: number): void {
    this.server.stats.sentBytes += bytes;
    this.countBuffers();
    this.lastActiveMs = this.server.clock.monotonicMs();
    if ((this.pauses & PAUSED_BY_OUTPUT) === 0 || this.isBehind(1 / 2)) return;
    this.resumeCalls();
    this.handleHeld();
    if (this.held === null) this.unpause(PAUSED_BY_OUTPUT);
  }

  /** Closes the connection because of invalid input. Sends a final error response if possible. */
  private stopFor(thrown: unknown): void {
    const error = thrown instanceof SaslError ? unauthorizedRefusal('SaslException', thrown.message) : thrown;
    const isClientError = error instanceof FatalRpcRefusal || error instanceof MalformedBytes;
    const { message } = isClientError ? error : this.server.refusalForError('a frame', error);
    if (error instanceof FatalRpcRefusal && error.detail === ErrorCode.FATAL_UNAUTHORIZED) this.noteRefusal(error);
    else this.server.malformed(this, message);
    if (error instanceof FatalRpcRefusal && error.hasResponded) {
      this.shutDown();
      return;
    }
    this.sendError(this.header.callId, NO_CLIENT_ID, this.header.retryCount, this.server.stateId(), {
      status: FATAL,
      javaClass: error instanceof FatalRpcRefusal ? error.javaClass : javaClassOf('RpcServerException'),
      message,
      detail: error instanceof FatalRpcRefusal ? error.detail : ErrorCode.FATAL_DESERIALIZING_REQUEST,
    });
    this.shutDown();
  }

  private noteRefusal({ code, message }: FatalRpcRefusal): void {
    // The client tries again, here or at another server.
    if (code === 'StandbyException' || code === 'RetriableException') return;
    this.server.stats[code === 'AuthorizationException' ? 'authorizationFailures' : 'authenticationFailures']++;
    const { method, login } = this.handshake;
    const user = login?.identity.user;
    this.server.loginFailed({ user, authMethod: method, clientAddress: this.clientAddress, cause: message }, this);
  }

  private queueIteration(): void {
    if (this.queued) return;
    this.queued = true;
    this.server.atEndOfIteration(this);
  }

  private pause(reason: number): void {
    if (this.pauses === 0) this.wire.pause();
    this.pauses |= reason;
  }

  private unpause(reason: number): void {
    if ((this.pauses & reason) === 0) return;
    this.pauses &= ~reason;
    if (this.pauses === 0 && !this.gone) this.wire.resume();
  }
}

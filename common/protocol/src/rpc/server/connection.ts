import type { ByteWriter } from '@rfs/base/bytes';
import { RingBuffer } from '@rfs/base/collections';
import { type Failure, isFailure } from '@rfs/base/failure';
import {
  RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode,
  RpcKindProto,
  type RpcSaslProto,
} from '../../messages/index.js';
import type { Identity } from '../../service/index.js';
import { CALL_ID_CONNECTION_CONTEXT, CALL_ID_NONE, CALL_ID_PING, CALL_ID_SASL, NO_RETRY_COUNT } from '../constants.js';
import { FrameReader } from '../frames.js';
import {
  applySecurityLayer,
  type CompletedHandshake,
  FatalRpcRefusal,
  type LoginQueues,
  outOfSequenceRefusal,
  type PortAuthRequirements,
  type SaslLogin,
  ServerHandshake,
  writeSaslResponse,
} from '../handshake/index.js';
import { RequestHeaderView } from '../headers.js';
import type { ConnectionRelay } from '../relay/worker-end.js';
import type { RpcSocket, RpcSocketEvents } from '../rpc-socket.js';
import { SendBuffer } from '../send-buffer.js';
import type { RpcMethodEntry } from './call.js';
import { type AuthorizedConnection, type AuthorizerContext, ConnectionAuthorizer } from './connection-authorizer.js';
import { refuseConnection } from './connection-refusal.js';
import { CallDispatcher, type CallTransport, type DispatchContext } from './dispatcher.js';
import { type FlowContext, FlowControl } from './flow-control.js';

/** The memory of a waiting frame apart from its bytes. */
const HELD_FRAME_BYTES = 256;
/** A worker relays longer frames without decoding them. */
const MAX_WORKER_FRAME_BYTES = 4096;

/** What a connection needs of its server. `RpcServer` documents the members. */
export interface RpcServerContext extends FlowContext, AuthorizerContext, DispatchContext {
  readonly logins: LoginQueues;
  atEndOfIteration(connection: RpcConnection): void;
  arrived(connection: RpcConnection, user: string): void;
  forget(connection: RpcConnection): void;
}

/**
 * The connection of one client (Server.Connection). It splits the input into frames, runs the handshake, and passes
 * each call to `ConnectionAuthorizer`, before `CallDispatcher` decodes it.
 * If its bytes break the rules, this connection is closed, and no other
 * client is affected. A connection of a worker thread leaves the authorization, and most calls, to a second object in
 * the main thread (`relay/records.ts`).
 */
export class RpcConnection implements RpcSocketEvents, CallTransport, AuthorizedConnection {
  readonly clientAddress: string;
  readonly clientPort: number;
  /** The caller. The user is empty until the connection context has been accepted. */
  identity: Identity;
  /** True when no response can be sent any more. */
  gone = false;
  /** When the connection was opened, and when bytes last came in or went out, on the server's monotonic clock. */
  readonly openedMs: number;
  lastActiveMs: number;
  readonly header = new RequestHeaderView();
  readonly handshake: ServerHandshake;
  readonly authorizer: ConnectionAuthorizer;
  readonly flow: FlowControl;
  readonly calls: CallDispatcher;
  readonly sendBuffer: SendBuffer;
  relay: ConnectionRelay | undefined = undefined;
  private readonly server: RpcServerContext;
  private readonly wire: RpcSocket;
  private readonly admission: PortAuthRequirements;
  private readonly frames: FrameReader;
  /** Frames that were read, and wait for a decision or until the client has read its responses. */
  private readonly held = new RingBuffer<Buffer>();
  private heldFrameBytes = 0;
  /** Calls that have waited in the server's queue, and now wait until the client has read its responses. */
  private resumes: (() => void)[] = [];
  private queued = false;
  /** True while a connection that is gone still keeps its last responses for the client. */
  private isLingering = false;
  /** True for the main thread's object of a worker's connection. The worker counts its bytes. */
  private isRelayed = false;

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
    this.handshake = new ServerHandshake(admission, server.logins.of(this));
    this.frames = new FrameReader(this, this.handshake.maxMessageBytes);
    this.authorizer = new ConnectionAuthorizer(server, this);
    this.flow = new FlowControl(server, wire);
    this.calls = new CallDispatcher(server, this);
  }

  get tokenIdentifier(): Uint8Array | undefined {
    return this.handshake.login?.tokenIdentifier;
  }

  bytes(memory: Buffer, length: number): void {
    if (this.gone) return;
    this.server.stats.receivedBytes += length;
    this.lastActiveMs = this.server.clock.monotonicMs();
    this.relay?.received(this.lastActiveMs);
    let start = 0;
    if (!this.handshake.begun) {
      start = this.takeConnectionHeader(memory, length);
      if (start < 0 || !this.handshake.begun) return;
    }
    if (!this.frames.feed(memory, start, length)) {
      this.server.malformed(this, `a frame is longer than ${this.frames.maxBytes} bytes`);
      this.destroy();
    }
    this.received(length);
  }

  /** Begins a connection whose handshake a worker has handled. Calls `accepted` unless the caller is refused. */
  continueLogin(handshake: CompletedHandshake, accepted: () => void): void {
    this.isRelayed = true;
    this.header.callId = CALL_ID_CONNECTION_CONTEXT;
    this.handshake.continueAfter(handshake);
    this.logIn(handshake.identity, accepted);
  }

  /** Takes a frame that a worker has read. */
  relayedFrame(buffer: Buffer, start: number, end: number, own: boolean): void {
    if (this.gone) return;
    this.lastActiveMs = this.server.clock.monotonicMs();
    this.frame(buffer, start, end, own);
    this.received(end - start);
  }

  sendRelayed(responses: Uint8Array): number {
    const writer = this.beginResponse();
    if (writer === null) return 0;
    writer.bytes(responses);
    this.endResponse();
    return this.sendBuffer.pendingBytes;
  }

  closed(): void {
    this.gone = true;
    this.isLingering = false;
    this.countBuffers();
    this.handshake.dispose();
    this.flow.leave();
    this.relay?.closed();
    this.resumeCalls();
    this.server.forget(this);
  }

  /** Takes one frame: RpcRequestHeaderProto and what follows it. */
  frame(buffer: Buffer, start: number, end: number, own: boolean): boolean {
    this.flow.frameEnded();
    this.authorizer.frameEnded();
    if (this.held.length > 0 || this.isBlocked || !this.handle(buffer, start, end, own)) {
      this.held.push(own ? buffer : Buffer.from(buffer.subarray(start, end)));
      this.heldFrameBytes += HELD_FRAME_BYTES + end - start;
    }
    return !this.gone;
  }

  /** Continues after a decision, and sends the responses of this event-loop iteration. */
  endOfIteration(iteration: number): void {
    if (this.held.length > 0 || this.frames.expectedBytes > 0) this.handleHeld();
    this.queued = false;
    if (this.gone) return;
    this.sendBuffer.flush();
    this.flow.awaitAuthorization(this.authorizer.isDeciding);
    if (this.flow.endOfIteration(iteration)) this.queueIteration();
  }

  /** Sends the data that is ready, then closes. */
  shutDown(): void {
    if (this.gone) return;
    this.gone = true;
    this.isLingering = true;
    this.countBuffers();
    this.sendBuffer.end();
    this.flow.readToEnd();
  }

  destroy(): void {
    this.gone = true;
    this.isLingering = false;
    this.countBuffers();
    this.wire.destroy();
  }

  /** Closes the connection for a reason that concerns no particular call. Also used by the security layer. */
  layerFailed(error: unknown): void {
    if (this.gone) return;
    this.header.callId = CALL_ID_NONE;
    refuseConnection(this.server, this, error);
  }

  holdWhileUnread(resume: () => void): boolean {
    if (!this.flow.awaitsReader) return false;
    this.resumes.push(resume);
    return true;
  }

  /** Closes the connection if too many of its responses are unread. */
  beginResponse(): ByteWriter | null {
    if (!this.gone && this.sendBuffer.pendingBytes > this.server.limits.closeAtPendingBytes) this.destroy();
    return this.gone ? null : this.sendBuffer.writer;
  }

  endResponse(): void {
    this.sendBuffer.written();
    this.countBuffers();
    this.flow.responded();
    this.queueIteration();
  }

  /** Frees the input of a connection that is gone, because its pending calls keep this object alive. */
  countBuffers(): void {
    const { frames, flow, sendBuffer } = this;
    if (this.gone) {
      frames.discard();
      this.held.clear();
      flow.countBuffers(0, 0, this.isLingering ? sendBuffer.pendingBytes : 0);
      return;
    }
    const heldBytes = this.heldFrameBytes + (this.relay?.heldBytes ?? 0);
    flow.countBuffers(frames.heldBytes + this.handshake.heldBytes, heldBytes, sendBuffer.pendingBytes);
  }

  /** Has `endOfIteration` called once, at the end of this event-loop iteration. */
  queueIteration(): void {
    if (this.queued) return;
    this.queued = true;
    this.server.atEndOfIteration(this);
  }

  private received(length: number): void {
    this.reviewInput();
    if (!this.gone && this.flow.received(length, this.lastActiveMs)) this.queueIteration();
  }

  /** True if frames must wait. One read can bring thousands of calls, each with a long response. */
  private get isBlocked(): boolean {
    return this.authorizer.isDeciding || this.flow.awaitsReader;
  }

  /** The number of bytes that belong to the connection header. Negative for another protocol or version. */
  private takeConnectionHeader(memory: Buffer, length: number): number {
    try {
      return this.handshake.takeHeader(memory, length, this.sendBuffer.writer, this.wire.isMember);
    } catch (error) {
      this.layerFailed(error);
      return -1;
    }
  }

  /** Returns false if the frame must be handled again after a decision. */
  private handle(buffer: Buffer, start: number, end: number, own: boolean): boolean {
    try {
      const found = this.readHead(buffer, start, end);
      if (found === null) return true;
      if (this.relay !== undefined) {
        if (isFailure(found) || end - start > MAX_WORKER_FRAME_BYTES) this.relay.pass(buffer, start, end, own);
        else this.serveOnWorker(found, Buffer.from(buffer.subarray(start, end)), own);
      } else if (isFailure(found)) this.calls.refuseUnknown(found, buffer);
      else return this.authorizer.admit(found, end - start, own);
      return true;
    } catch (error) {
      refuseConnection(this.server, this, error);
      return true;
    }
  }

  /** The handler must get the main thread's consent, with `RelayMainEnd.admit`. */
  private serveOnWorker(method: RpcMethodEntry, frame: Buffer, own: boolean): void {
    this.queueIteration();
    this.calls.dispatch(method, frame.length, own, undefined, frame);
  }

  private handleHeld(): void {
    for (let frame = this.held.peek(); frame !== undefined && !this.gone && !this.isBlocked; frame = this.held.peek()) {
      const { length } = frame;
      if (!this.handle(frame, 0, length, true)) break;
      this.held.shift();
      this.heldFrameBytes -= HELD_FRAME_BYTES + length;
    }
    this.reviewInput();
  }

  /**
   * Reads the header of a frame. Returns the method that it calls, and the reader is then at its request. Returns the
   * refusal for an unknown method, and null when there is nothing more to do for the frame.
   */
  private readHead(buffer: Buffer, start: number, end: number): RpcMethodEntry | Failure | null {
    const { header } = this;
    const { reader, table } = this.server;
    header.callId = CALL_ID_NONE;
    header.retryCount = NO_RETRY_COUNT;
    reader.reset(buffer, start, end);
    header.read(reader, reader.delimitedEnd());
    if (header.rpcOp !== 0) throw outOfSequenceRefusal(`rpc operation ${header.rpcOp}`);
    if (header.callId < 0) {
      if (header.callId !== CALL_ID_PING) this.outOfBand();
      return null;
    }
    if (!this.handshake.done) throw outOfSequenceRefusal('Connection context not established');
    if (header.rpcKind !== RpcKindProto.RPC_PROTOCOL_BUFFER) throw outOfSequenceRefusal(`rpc kind ${header.rpcKind}`);
    return table.find(reader);
  }

  private outOfBand(): void {
    const { handshake, server } = this;
    const { callId } = this.header;
    if (callId === CALL_ID_CONNECTION_CONTEXT) {
      this.logIn(handshake.receiveContext(server.reader));
      return;
    }
    if (callId !== CALL_ID_SASL) throw outOfSequenceRefusal(`Unknown out of band call #${callId}`);
    handshake
      .receiveSasl(server.reader, this.sendBuffer.writer)
      ?.then((response) => this.respondToSasl(response))
      .catch((error) => this.gone || refuseConnection(this.server, this, error));
    this.queueIteration();
  }

  private respondToSasl(response: RpcSaslProto): void {
    if (this.gone) return;
    const { frames, sendBuffer, server } = this;
    writeSaslResponse(sendBuffer.writer, response);
    this.countBuffers();
    this.queueIteration();
    const layer = this.handshake.login?.layer;
    if (!layer) return;
    // The first wrapped frame has the context and the first call.
    frames.maxBytes = server.limits.maxFrameBytes;
    const takesUnwrapped = this.admission.authentication?.takesUnwrapped === true;
    applySecurityLayer(this, { side: 'server', layer, frames, sendBuffer, takesUnwrapped });
  }

  private logIn(identity: SaslLogin['identity'], accepted?: () => void): void {
    const { server, flow } = this;
    this.frames.maxBytes = server.limits.maxFrameBytes;
    server.arrived(this, identity.realUser ?? identity.user);
    this.authorizer.logIn(identity, () => {
      flow.logIn(identity.user);
      flow.isPrivileged = this.admission.secret !== undefined;
      accepted?.();
    });
  }

  /** Applies the limits to what remains in memory after the complete frames were handled. */
  private reviewInput(): void {
    this.authorizer.reviewUnfinishedFrame(this.frames.expectedBytes);
    this.countBuffers();
    if (this.gone) return;
    this.flow.awaitAuthorization(this.authorizer.isDeciding);
    if (!this.flow.hasTooMuchUnfinished) return;
    const text = "Server too busy: this caller's unfinished requests take too much memory";
    this.layerFailed(new FatalRpcRefusal('RetriableException', text, ErrorCode.FATAL_UNKNOWN));
  }

  private resumeCalls(): void {
    const { resumes } = this;
    this.resumes = [];
    for (const resume of resumes) resume();
  }

  private drained(bytes: number): void {
    if (!this.isRelayed) this.server.stats.sentBytes += bytes;
    this.relay?.drained(bytes);
    this.countBuffers();
    this.lastActiveMs = this.server.clock.monotonicMs();
    if (!this.flow.drained()) return;
    this.resumeCalls();
    this.handleHeld();
  }
}

import { type ByteReader, type ByteWriter, HeapLimitExceeded } from '@rfs/base/bytes';
import type { Failure } from '@rfs/base/failure';
import type { Span, TraceParent } from '@rfs/base/tracing';
import { failure, javaClassOf } from '../../exceptions/index.js';
import { RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode } from '../../messages/index.js';
import { encodeResponse, type Identity } from '../../service/index.js';
import { NO_CLIENT_ID } from '../constants.js';
import { type RequestHeaderView, type ResponseError, toRpcErrorCode, writeResponseHeader } from '../headers.js';
import { DEFAULT_REQUEST_BYTES } from '../protocol.js';
import type { ConnectionRelay } from '../relay/worker-end.js';
import { RequestHeaderCache } from '../request-header-cache.js';
import { type CallConnection, RpcCall, type RpcMethodEntry } from './call.js';
import type { FlowControl } from './flow-control.js';
import type { RpcLimits, RpcServerStats } from './limits.js';
import { readRpcRequestMessage } from './protocol-table.js';
import type { TransferGrace } from './transfer-grace.js';

const ERROR = 1 as const;
const FATAL = 2 as const;
/** The objects of a decoded request may take this multiple of the longest request of its method. */
const HEAP_FACTOR = 4;

/** What the dispatch of calls needs of the server. `RpcServer` documents the members. */
export interface DispatchContext {
  readonly limits: RpcLimits;
  readonly traces: boolean;
  readonly stats: RpcServerStats;
  readonly reader: ByteReader;
  stateId(): number;
  retirementRefusal(protocol: string): Failure | undefined;
  spanOf(call: RpcCall<unknown>, parent: TraceParent | undefined): Span | undefined;
  finished(call: RpcCall<unknown>): void;
  refusalForError(method: string, error: unknown, span?: Span): Failure;
}

/** What the dispatch of calls needs of their connection. */
export interface CallTransport
  extends Pick<CallConnection, 'identity' | 'tokenIdentifier' | 'clientPort' | 'gone' | 'holdWhileUnread'> {
  /** The header of the current frame. */
  readonly header: RequestHeaderView;
  readonly flow: FlowControl;
  readonly lastActiveMs: number;
  /** Only a `WorkerConnection` has one, after the login. */
  readonly relay?: ConnectionRelay | undefined;
  countBuffers(): void;
  /** The writer for a response; null if the client is gone. */
  beginResponse(): ByteWriter | null;
  endResponse(): void;
}

/** Decodes the requests of one connection, passes them to their handlers, and encodes the responses. */
export class CallDispatcher implements CallConnection {
  /** The protocol of the newest call, and whether the client was sent to another server (`RpcServer.retire`). */
  protocol = '';
  sentAway = false;
  /** Set if the connection stays open after its token has expired. */
  grace: TransferGrace | undefined = undefined;
  private readonly server: DispatchContext;
  private readonly transport: CallTransport;
  private readonly last = new RequestHeaderCache();

  constructor(server: DispatchContext, transport: CallTransport) {
    this.server = server;
    this.transport = transport;
  }

  get identity(): Identity {
    return this.transport.identity;
  }

  get tokenIdentifier(): Uint8Array | undefined {
    return this.transport.tokenIdentifier;
  }

  get clientPort(): number {
    return this.transport.clientPort;
  }

  get gone(): boolean {
    return this.transport.gone;
  }

  get relayId(): number {
    return this.transport.relay?.id ?? 0;
  }

  holdWhileUnread(resume: () => void): boolean {
    return this.transport.holdWhileUnread(resume);
  }

  /**
   * Serves the call of the current frame, whose request is next in the server's reader. Throws MalformedBytes.
   * @param denial if given, the call fails with it, and its request is not decoded
   * @param frame on a worker, a copy of the frame
   */
  dispatch(
    method: RpcMethodEntry,
    frameBytes: number,
    own: boolean,
    denial: Failure | undefined,
    frame?: Buffer,
  ): void {
    const { server, transport } = this;
    const { reader } = server;
    const { header, flow } = transport;
    const { buffer } = reader;
    let refusal = denial ?? this.checkLength(method, frameBytes);
    let request: unknown;
    let requestBytes = frameBytes;
    if (refusal === undefined) {
      const longest = Math.min(method.maxRequestBytes, Math.max(server.limits.maxFrameBytes, DEFAULT_REQUEST_BYTES));
      const maxHeapBytes = HEAP_FACTOR * longest;
      reader.heapBytesLeft = maxHeapBytes;
      try {
        request = readRpcRequestMessage(method, reader, own);
        requestBytes += maxHeapBytes - reader.heapBytesLeft;
        refusal = this.grace?.check(method, request) ?? this.checkRoom(requestBytes);
      } catch (error) {
        if (!(error instanceof HeapLimitExceeded)) throw error;
        refusal = failure('IOException', `${method.name}: the request has too many items. Split it into several calls`);
      } finally {
        reader.heapBytesLeft = Number.POSITIVE_INFINITY;
      }
    }
    const call = new RpcCall<unknown>(
      this,
      method,
      this.last.clientId(header, buffer),
      header.callId,
      header.retryCount,
      header.callerContextLength > 0 ? this.last.callerContext(header, reader, buffer) : undefined,
      header.stateId,
      transport.lastActiveMs,
      requestBytes,
    );
    call.frame = frame;
    server.stats.calls++;
    server.stats.callsInFlight++;
    flow.callBegan(requestBytes);
    if (server.traces) call.span = server.spanOf(call, header.readTraceParent(reader, buffer));
    this.protocol = method.protocol;
    const leaving = server.retirementRefusal(method.protocol);
    if (leaving !== undefined) this.sentAway = true;
    refusal = leaving ?? refusal;
    if (refusal === undefined) this.handle(call, request);
    else call.fail(refusal);
  }

  /** Responds to the current frame, which names a method that the server does not have. */
  refuseUnknown({ code, message }: Failure, buffer: Buffer): void {
    const { header } = this.transport;
    const error = { status: ERROR, javaClass: javaClassOf(code), message, detail: toRpcErrorCode(code) };
    this.sendError(header.callId, this.last.clientId(header, buffer), header.retryCount, this.server.stateId(), error);
  }

  /** Sends the last response of a connection that is about to be closed. */
  sendFatal(javaClass: string, message: string, detail: number): void {
    const { callId, retryCount } = this.transport.header;
    const error = { status: FATAL, javaClass, message, detail };
    this.sendError(callId, NO_CLIENT_ID, retryCount, this.server.stateId(), error);
  }

  sendReply(call: RpcCall<unknown>, response: unknown, stateId = this.server.stateId()): void {
    this.finished(call);
    const writer = this.transport.beginResponse();
    if (writer === null) return;
    const start = writer.offset;
    writer.uint32(0);
    writeResponseHeader(writer, call.callId, call.clientId, call.retryCount, stateId, null);
    try {
      encodeResponse(writer, call.method.response, response, true);
    } catch (error) {
      writer.offset = start;
      call.failed = true;
      this.sendRefusal(call, this.server.refusalForError(call.method.name, error, call.span), stateId);
      return;
    }
    this.endFrame(writer, start);
  }

  sendFailure(call: RpcCall<unknown>, refusal: Failure, stateId = this.server.stateId()): void {
    this.finished(call);
    this.sendRefusal(call, refusal, stateId);
  }

  finished(call: RpcCall<unknown>): void {
    this.server.finished(call);
    this.transport.flow.callEnded(call.requestBytes);
  }

  /** The main thread counts the call instead. */
  relay({ frame, requestBytes }: RpcCall<unknown>): void {
    const { server, transport } = this;
    server.stats.calls--;
    server.stats.callsInFlight--;
    transport.flow.callEnded(requestBytes);
    if (transport.gone) return;
    transport.relay!.pass(frame!, 0, frame!.length, true);
    transport.countBuffers();
  }

  private checkLength({ name, maxRequestBytes }: RpcMethodEntry, frameBytes: number): Failure | undefined {
    if (frameBytes <= maxRequestBytes) return this.checkRoom(frameBytes);
    return failure('IOException', `${name}: the request is too long.  Limit ${maxRequestBytes} bytes.`);
  }

  private checkRoom(requestBytes: number): Failure | undefined {
    if (this.transport.flow.hasRoomFor(requestBytes)) return undefined;
    return failure('RetriableException', "Server too busy: this user's pending calls take too much memory");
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
    const writer = this.transport.beginResponse();
    if (writer === null) return;
    const start = writer.offset;
    writer.uint32(0);
    writeResponseHeader(writer, callId, clientId, retryCount, stateId, error);
    this.endFrame(writer, start);
  }

  private endFrame(writer: ByteWriter, start: number): void {
    writer.setUint32(start, writer.offset - start - 4);
    this.transport.endResponse();
  }
}

import { ByteReader, type Codec, MalformedBytes } from '@rfs/base/bytes';
import type { Timer } from '@rfs/base/env';
import { FailureError, isFailure } from '@rfs/base/failure';
import { type Network, systemNetwork } from '@rfs/base/network';
import { causesFailover, failure, failureFromRemote, type HdfsFailure } from '../../exceptions/index.js';
import type { RpcSaslProto, UserInformationProto } from '../../messages/index.js';
import { SaslError } from '../../sasl/index.js';
import { NO_STATE_ID } from '../../service/index.js';
import { AUTH_NONE, AUTH_SASL, CALL_ID_PING, CALL_ID_SASL, NO_RETRY_COUNT } from '../constants.js';
import { FrameReader } from '../frames.js';
import {
  applySecurityLayer,
  type ClientSaslExchange,
  ClusterSecretSaslClient,
  NOT_A_MEMBER_EXCEPTION,
  readSaslMessage,
  SaslClient,
  writeConnectionContext,
  writeConnectionHeader,
  writeSaslRequest,
} from '../handshake/index.js';
import { ResponseHeaderView, writeRequestHeader } from '../headers.js';
import type { MessageOf, Protocol, RpcMethodSet } from '../protocol.js';
import { type DialedRpcSocket, dialRpc, type RpcSocketEvents } from '../rpc-socket.js';
import { SendBuffer } from '../send-buffer.js';
import { mutualTlsOptions, TlsHandshakeError } from '../tls.js';
import { MethodHeaderCache } from './method-headers.js';
import type { CallOptions, RpcCallback, RpcCaller, RpcClientOptions } from './options.js';

interface Waiting {
  readonly codec: Codec<unknown>;
  readonly done: RpcCallback<unknown>;
  readonly deadlineMs: number;
  readonly name: string;
  readonly isStateless: boolean;
  readonly isProbe: boolean;
}

const SUCCESS = 0;
const FATAL = 2;
/** A call is rare if the server was silent for this long before it. */
const RARE_MS = 1000;

/**
 * One connection to a Hadoop RPC server. Any number of calls can run on it at the same time. When a call fails with
 * ConnectException, it was never sent. When it fails with EOFException or SocketTimeoutException, it is unknown whether
 * the server executed it. A call that times out closes the connection. A closed client cannot be used again.
 */
export class RpcClient implements RpcCaller, RpcSocketEvents {
  readonly options: RpcClientOptions;
  private readonly network: Network;
  private readonly wire: DialedRpcSocket;
  private readonly sendBuffer: SendBuffer;
  private readonly frames: FrameReader;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly header = new ResponseHeaderView();
  private readonly waiting = new Map<number, Waiting>();
  private readonly methodHeaders = new MethodHeaderCache();
  private onConnected: ((result: RpcClient | HdfsFailure) => void) | null;
  /** Null when the connection needs no login. */
  private login: ClientSaslExchange | null = null;
  /** True while the login waits for the server's next SASL message. */
  private expectsSasl = false;
  private ended: HdfsFailure | null = null;
  private timer: Timer | null = null;
  private timerAtMs = Number.POSITIVE_INFINITY;
  lastReceivedMs: number;
  /** The number of pending calls other than probes, and the time since which that number has been above zero. */
  private owed = 0;
  private busySinceMs = 0;
  private isRare = false;
  private isRequesting = false;
  private flushing = false;

  private constructor(options: RpcClientOptions, done: (result: RpcClient | HdfsFailure) => void) {
    this.options = options;
    this.network = options.network ?? systemNetwork;
    this.onConnected = done;
    this.lastReceivedMs = options.clock.monotonicMs();
    this.frames = new FrameReader(this, options.maxFrameBytes ?? 128 * 1024 * 1024);
    const { host, port, bindAddress: localAddress, avoidsIpv6, secret, credentials, unref, clock } = options;
    const certificate = credentials?.certificate;
    const tls = secret?.tls ?? (certificate && mutualTlsOptions(certificate));
    const timeouts = { timeoutMs: this.connectTimeoutMs, handshakeTimeoutMs: options.handshakeTimeoutMs };
    const target = { host, port, localAddress, avoidsIpv6, tls, unref, clock, ...timeouts };
    this.wire = dialRpc(this.network, target, this, () => this.opened());
    this.sendBuffer = new SendBuffer(this.wire, () => undefined);
  }

  /**
   * Connects and identifies the user to the server. If the server refuses a Kerberos ticket, it connects once more with a
   * new ticket (Client.handleSaslConnectionFailure).
   */
  static connect(options: RpcClientOptions, done: (result: RpcClient | HdfsFailure) => void): void {
    const first: RpcClient = new RpcClient(options, (result) => {
      const discarded = isFailure(result) && first.header.status === FATAL ? first.login?.discardTicket?.() : undefined;
      if (discarded === undefined) done(result);
      else void discarded.then((isDiscarded) => (isDiscarded ? new RpcClient(options, done) : done(result)));
    });
  }

  /** host:port */
  get name(): string {
    return `${this.options.host}:${this.options.port}`;
  }

  /** False once the connection has ended. */
  get open(): boolean {
    return this.ended === null;
  }

  /** The numeric local address. */
  get localAddress(): string {
    return this.wire.localAddress;
  }

  /** The number of calls that wait for a response. */
  get inFlight(): number {
    return this.waiting.size;
  }

  call<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    name: Name,
    request: MessageOf<Methods[Name]['request']>,
    done: RpcCallback<MessageOf<Methods[Name]['response']>>,
    options?: CallOptions,
  ): void {
    if (this.ended !== null) {
      done(failure('ConnectException', this.ended.message), NO_STATE_ID);
      return;
    }
    if (options?.signal?.aborted) {
      done(failure('InterruptedIOException', `${this.name}: ${name} was cancelled`), NO_STATE_ID);
      return;
    }
    const { identity, clock } = this.options;
    const callId = options?.callId ?? identity.nextCallId();
    const nowMs = clock.monotonicMs();
    const isProbe = options?.isProbe ?? false;
    if (!isProbe && this.owed++ === 0) this.busySinceMs = nowMs;
    this.isRare = nowMs - this.lastReceivedMs > RARE_MS;
    const deadlineMs = nowMs + (options?.timeoutMs ?? this.options.callTimeoutMs ?? 120_000);
    this.encode(protocol, name, request, callId, options);
    const codec = (protocol.methods[name] as Methods[Name]).response;
    const isStateless = options?.isStateless ?? false;
    this.waiting.set(callId, { codec, done: done as RpcCallback<unknown>, deadlineMs, name, isStateless, isProbe });
    this.wakeAt(deadlineMs);
    this.flushLater();
  }

  /** Immediately sends a call that has no response, so the client does not learn whether it was executed. */
  notify<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    name: Name,
    request: MessageOf<Methods[Name]['request']>,
  ): void {
    if (this.ended !== null) return;
    this.encode(protocol, name, request, this.options.identity.nextCallId());
    this.flush();
  }

  /** Sends all data now instead of at the end of the event-loop iteration. */
  flush(): void {
    if (this.onConnected === null && this.ended === null) this.sendBuffer.flush();
  }

  /** Closes the connection. Pending calls fail with EOFException. */
  close(): void {
    this.end(failure('EOFException', `${this.name}: closed by this side`));
  }

  bytes(memory: Buffer, length: number): void {
    if (this.ended !== null) return;
    this.lastReceivedMs = this.options.clock.monotonicMs();
    if (!this.frames.feed(memory, 0, length))
      this.end(failure('IOException', `${this.name}: the response exceeds the maximum length`));
  }

  closed(error: Error | null): void {
    const isUnauthenticated = error instanceof TlsHandshakeError && this.options.secret !== undefined;
    const code =
      this.onConnected === null ? 'EOFException' : isUnauthenticated ? NOT_A_MEMBER_EXCEPTION : 'ConnectException';
    const reason = error === null ? 'the server closed the connection' : error.message;
    const isRefused = (error as NodeJS.ErrnoException | null)?.code === 'ECONNREFUSED';
    this.end(failure(code, `${this.name}: ${reason}`, isRefused ? 'CONNECTION_REFUSED' : undefined));
  }

  frame(buffer: Buffer, start: number, end: number): boolean {
    const { reader, header } = this;
    let call: Waiting | undefined;
    let result: unknown;
    try {
      reader.reset(buffer, start, end);
      header.read(reader, reader.delimitedEnd());
      if (header.callId === CALL_ID_SASL && header.status === SUCCESS) {
        if (this.login === null || !this.expectsSasl) throw new MalformedBytes('unexpected SASL message');
        void this.continueLogin(this.login, readSaslMessage(reader));
        return true;
      }
      call = this.waiting.get(header.callId);
      if (header.status !== SUCCESS) {
        result = failureFromRemote(
          header.text(buffer, 'class'),
          header.text(buffer, 'message'),
          header.subcode(buffer),
        );
      } else if (call !== undefined) {
        result = call.codec.decode(reader, reader.delimitedEnd());
      }
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.end(failure('IOException', `${this.name}: malformed response: ${error.message}`));
      return false;
    }
    if (call !== undefined) {
      if (!call.isStateless && !isSentAway(result)) this.options.identity.observeStateId(header.stateId);
      this.forget(header.callId, call);
      // PERF: frequent calls share one timer. After a rare call, it would wake an idle process for nothing.
      if (this.isRare && this.waiting.size === 0) this.stopTimer();
      call.done(result, header.stateId);
    }
    if (header.status === FATAL) this.end(result as HdfsFailure);
    return this.ended === null;
  }

  private encode<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    name: Name,
    request: MessageOf<Methods[Name]['request']>,
    callId: number,
    options?: CallOptions,
  ): void {
    const { clientId, stateId } = this.options.identity;
    const writer = this.sendBuffer.writer;
    const start = writer.offset;
    writer.uint32(0);
    const retryCount = options?.retryCount ?? 0;
    const spanContext = options?.span?.spanContext;
    writeRequestHeader(writer, callId, clientId, retryCount, stateId, options?.callerContext, spanContext);
    writer.bytes(this.methodHeaders.of(protocol as unknown as Protocol<RpcMethodSet>, name));
    const body = writer.beginDelimited();
    (protocol.methods[name] as Methods[Name]).request.encode(writer, request);
    writer.endDelimited(body);
    writer.setUint32(start, writer.offset - start - 4);
  }

  /** Used by the security layer. */
  layerFailed(error: unknown): void {
    if (!(error instanceof SaslError || error instanceof MalformedBytes)) throw error;
    this.end(failure('EOFException', `${this.name}: ${error.message}`));
  }

  private get connectTimeoutMs(): number {
    return this.options.connectTimeoutMs ?? 20_000;
  }

  private opened(): void {
    if (this.ended !== null) return;
    const limitMs = this.options.handshakeTimeoutMs ?? this.connectTimeoutMs;
    this.timer = this.options.clock.setTimer(limitMs, () => {
      this.end(failure('ConnectException', `${this.name}: could not log in within ${limitMs} ms`));
    });
    const { secret, credentials, user, realUser } = this.options;
    const userInfo = { effectiveUser: user, realUser };
    if (secret !== undefined) this.login = new ClusterSecretSaslClient(secret, userInfo);
    else if (credentials !== undefined) {
      this.login = SaslClient.begin(credentials, { ...this.options, address: this.wire.remoteAddress });
    }
    writeConnectionHeader(this.sendBuffer.writer, this.login === null ? AUTH_NONE : AUTH_SASL);
    if (this.login === null) {
      this.sendContext(userInfo);
      return;
    }
    writeSaslRequest(this.sendBuffer.writer, this.login.opening);
    this.expectsSasl = true;
    this.flushLater();
  }

  private async continueLogin(login: ClientSaslExchange, message: RpcSaslProto): Promise<void> {
    this.expectsSasl = false;
    let reply: RpcSaslProto | undefined;
    try {
      reply = await login.receive(message);
    } catch (error) {
      if (!(error instanceof SaslError || error instanceof FailureError)) throw error;
      const code = error instanceof SaslError ? 'SaslException' : (error.failure as HdfsFailure).code;
      this.end(failure(code, `${this.name}: ${error.message}`));
    }
    if (this.ended !== null) return;
    const { frames, sendBuffer } = this;
    if (reply !== undefined) writeSaslRequest(sendBuffer.writer, reply);
    if (login.result === undefined) {
      this.expectsSasl = true;
      this.flushLater();
      return;
    }
    const { layer, userInfo } = login.result;
    if (layer !== null) applySecurityLayer(this, { side: 'client', layer, frames, sendBuffer, takesUnwrapped: false });
    this.sendContext(userInfo);
  }

  /** Sends the connection context, which identifies the user. The connection is then ready. */
  private sendContext(userInfo: UserInformationProto | undefined): void {
    this.stopTimer();
    writeConnectionContext(this.sendBuffer.writer, this.options, userInfo);
    this.flushLater();
    const connected = this.onConnected;
    this.onConnected = null;
    connected?.(this);
  }

  private end(reason: HdfsFailure): void {
    if (this.ended !== null) return;
    this.ended = reason;
    this.stopTimer();
    this.wire.destroy();
    this.login?.dispose?.();
    const connected = this.onConnected;
    this.onConnected = null;
    if (connected !== null) {
      connected(reason);
      return;
    }
    const waiting = [...this.waiting.values()];
    this.waiting.clear();
    for (const call of waiting) call.done(reason, NO_STATE_ID);
    this.options.onClosed?.(reason);
  }

  private forget(callId: number, { isProbe }: Waiting): void {
    this.waiting.delete(callId);
    if (!isProbe) this.owed--;
  }

  private stopTimer(): void {
    this.timer?.cancel();
    this.timer = null;
  }

  private flushLater(): void {
    this.sendBuffer.written();
    if (this.flushing) return;
    this.flushing = true;
    this.network.atEndOfIteration(() => {
      this.flushing = false;
      if (this.ended === null) this.sendBuffer.flush();
    });
  }

  private wakeAt(atMs: number): void {
    const { clock, pingMs = 60_000 } = this.options;
    const at = Math.min(atMs, clock.monotonicMs() + pingMs, this.probeAtMs);
    if (at >= this.timerAtMs && this.timer !== null) return;
    this.timer?.cancel();
    this.timerAtMs = at;
    this.timer = clock.setTimer(Math.max(0, at - clock.monotonicMs()), () => this.wake());
  }

  /** Fails calls that have timed out, and sends a ping after a long silence. */
  private wake(): void {
    this.timer = null;
    const { clock, identity, pingMs = 60_000 } = this.options;
    const now = clock.monotonicMs();
    let next = Number.POSITIVE_INFINITY;
    const expired: Waiting[] = [];
    for (const [callId, call] of this.waiting) {
      if (call.deadlineMs > now) next = Math.min(next, call.deadlineMs);
      else {
        this.forget(callId, call);
        expired.push(call);
      }
    }
    this.timedOut(expired);
    if (this.ended !== null || this.waiting.size === 0) return;
    if (now - this.lastReceivedMs >= pingMs) {
      const writer = this.sendBuffer.writer;
      const start = writer.offset;
      writer.uint32(0);
      writeRequestHeader(writer, CALL_ID_PING, identity.clientId, NO_RETRY_COUNT, NO_STATE_ID, undefined);
      writer.setUint32(start, writer.offset - start - 4);
      this.flushLater();
    }
    this.watch(now);
    this.wakeAt(next);
  }

  /**
   * Closes the connection before it fails the calls, so that their retries use a new one. A probe does not close it while
   * other calls wait, because the server may be busy with their responses. {@link watch} decides then.
   */
  private timedOut(calls: readonly Waiting[]): void {
    const timeoutMessage = ({ name }: Waiting): string => `${this.name}: no response to ${name} in time`;
    const fatal = calls.find(({ isProbe }) => !isProbe || this.owed === 0);
    if (fatal !== undefined)
      this.end(failure('EOFException', `${timeoutMessage(fatal)}, so the connection was closed`));
    for (const call of calls) call.done(failure('SocketTimeoutException', timeoutMessage(call)), NO_STATE_ID);
  }

  /** The time of the next liveness probe of a silent server. */
  private get probeAtMs(): number {
    const { livenessProbe } = this.options;
    if (livenessProbe === undefined || this.isRequesting || this.owed === 0) return Number.POSITIVE_INFINITY;
    return Math.max(this.lastReceivedMs, this.busySinceMs) + livenessProbe.silenceMs;
  }

  /** Closes the connection to an unresponsive server. */
  private watch(now: number): void {
    const { livenessProbe } = this.options;
    if (livenessProbe === undefined || now < this.probeAtMs) return;
    this.isRequesting = true;
    const done = (response: unknown): void => {
      this.isRequesting = false;
      const silent = isFailure(response) && response.code === 'SocketTimeoutException' && this.lastReceivedMs < now;
      if (silent) this.end(failure('EOFException', `${this.name}: the server has stopped responding`));
    };
    livenessProbe.probe(this, done, livenessProbe.responseMs);
  }
}

/**
 * True if the server redirected the client to another server. The server read no state for that, so its state id must
 * be ignored.
 */
function isSentAway(result: unknown): boolean {
  return isFailure(result) && causesFailover(result.code);
}

import { ByteWriter, type Codec, MalformedBytes } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { freeArrayBuffer } from '@rfs/base/system';
import { SaslError, type StreamProtection } from '../sasl/index.js';
import { ConnectionLost } from './connection-lost.js';
import { IdleTracker } from './idle-tracker.js';
import { DATANODE_CONNECT_TIMEOUT_MS, type Op, writeDataTransferOp, writeDelimitedMessage } from './ops.js';
import { ReceiveBuffer } from './receive-buffer.js';
import type { ReceiveSegmentPool } from './receive-segments.js';
import type { SocketHandler, TransferNetwork, TransferSocket } from './sockets.js';

/**
 * Reading pauses when more than this has arrived with no handler, for example while a replica is still being opened.
 */
const MAX_UNHANDLED_BYTES = 64 * 1024;
/** With a slow cipher, the socket reads this much at a time. After 32 reads, libuv moves on to other sockets. */
const SLOW_READ_BYTES = 8 * 1024;
/** Smaller buffers are not worth freeing explicitly. */
const MIN_FREED_BYTES = 16 * 1024;

/** The time from the op byte of a request to the end of its message. */
const REQUEST_DEADLINE_MS = 30_000;
/** The limit on the objects that a request is decoded into. */
const REQUEST_HEAP_BYTES = 1 << 20;

/** Objects that all connections of a worker or a client share. */
export interface DataConnectionContext {
  readonly clock: Clock;
  readonly network: TransferNetwork;
  readonly pool: ReceiveSegmentPool;
  /** Open connections, so that idle ones can be found and closed. */
  readonly connections: Set<DataConnection>;
}

/**
 * A data connection that was accepted or opened. It returns messages one by one as promises, or passes everything to a
 * handler as it arrives. Malformed bytes end it.
 */
export class DataConnection implements SocketHandler {
  readonly inbound: ReceiveBuffer;
  /** The connection is dropped when it is idle for longer than this. */
  idleLimitMs: number;
  readonly context: DataConnectionContext;
  private readonly writer = new ByteWriter(512);
  private readonly received: IdleTracker;
  private readonly sent: IdleTracker;
  private socket: TransferSocket | null = null;
  private protection: StreamProtection | null = null;
  /** The buffer most recently handed to the socket. */
  private lastRoom: Uint8Array | null = null;
  private handler: (() => void) | null = null;
  /** Rejects the promise for the next message. */
  private rejectNext: ((error: ConnectionLost) => void) | null = null;
  /** True while reading is paused because no handler consumes the received data. */
  private isPausedWithoutHandler = false;
  /** True while the user of the connection waits for data. */
  private awaited = true;
  /** The monotonic time at which the request that is being received must be complete. */
  private deadlineMs = Number.POSITIVE_INFINITY;
  private lost: ConnectionLost | null = null;
  /** Why this side has dropped the connection. */
  private cause: string | undefined;
  private finished = false;
  private hasResponded = false;
  private open = true;
  private readonly lostListeners = new Set<(error: ConnectionLost) => void>();
  private readonly goneListeners: (() => void)[] = [];

  constructor(context: DataConnectionContext, idleLimitMs: number) {
    this.context = context;
    this.inbound = new ReceiveBuffer(context.pool);
    const nowMs = context.clock.monotonicMs();
    this.received = new IdleTracker(nowMs);
    this.sent = new IdleTracker(nowMs);
    this.idleLimitMs = idleLimitMs;
    context.connections.add(this);
  }

  /**
   * Opens a connection to a datanode.
   * @param idleLimitMs how long the connection may then be silent. Connecting takes no longer than this either
   * @param signal aborts the attempt, but has no effect afterwards
   */
  static async connect(
    context: DataConnectionContext,
    host: string,
    port: number,
    idleLimitMs: number,
    signal?: AbortSignal,
  ): Promise<DataConnection> {
    const connection = new DataConnection(context, idleLimitMs);
    try {
      const timeoutMs = Math.min(idleLimitMs, DATANODE_CONNECT_TIMEOUT_MS);
      const connecting = context.network.connect(host, port, timeoutMs, (socket) => connection.attach(socket));
      await connection.abortable(connecting, signal);
    } catch (error) {
      connection.closed(error as Error);
      throw error;
    }
    return connection;
  }

  /** Awaits `work`. Until then, `signal` destroys the connection. */
  async abortable<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    const destroy = (): void => this.destroy();
    if (signal?.aborted) destroy();
    signal?.addEventListener('abort', destroy);
    try {
      return await work;
    } finally {
      signal?.removeEventListener('abort', destroy);
    }
  }

  attach(socket: TransferSocket): this {
    this.socket = socket;
    return this;
  }

  get remoteAddress(): string {
    return this.socket?.remoteAddress ?? '';
  }

  get remotePort(): number {
    return this.socket?.remotePort ?? 0;
  }

  get localAddress(): string {
    return this.socket?.localAddress ?? '';
  }

  /** True when the other side is in this same process. Its checksums need not be verified. */
  get inProcess(): boolean {
    return this.socket?.inProcess ?? false;
  }

  /** The number of bytes that were written but not sent. */
  get waitingBytes(): number {
    return this.socket?.waitingBytes ?? 0;
  }

  get isLost(): boolean {
    return this.lost !== null;
  }

  /** How much received data the user may hold in memory. With more, it must pause. */
  get allowanceBytes(): number {
    return this.context.pool.allowanceBytes;
  }

  /**
   * True when the other side has exceeded a deadline or the idle limit. The latter does not apply while a request is being served, while
   * the user has no room for more data, or when no more data is expected.
   */
  isIdle(nowMs: number): boolean {
    if (nowMs > this.deadlineMs) return true;
    const [receivedMs, sentMs] = [this.received.quietMs(nowMs), this.sent.quietMs(nowMs)];
    const quietMs = this.hasResponded ? receivedMs : Math.min(receivedMs, sentMs);
    if (this.idleLimitMs === 0 || quietMs <= this.idleLimitMs) return false;
    return (this.handler !== null && this.awaited) || this.finished || this.waitingBytes > 0;
  }

  room(): Uint8Array {
    const room = this.inbound.room();
    this.lastRoom = this.protection?.isSlow ? room.subarray(0, SLOW_READ_BYTES) : room;
    return this.lastRoom;
  }

  filled(count: number): void {
    try {
      if (this.protection === null) this.inbound.filled(count);
      else {
        const plain = this.protection.open(this.lastRoom!.subarray(0, count));
        this.inbound.append(plain);
        freeIfLarge(plain);
      }
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      this.abort(error);
      return;
    }
    this.arrived();
  }

  /** Ends the handshake: all later bytes pass through `protection`, if there is one. Throws SaslError. */
  protect(protection: StreamProtection | null): void {
    // Plaintext after the handshake could have been injected by a man in the middle.
    if (protection !== null && this.inbound.buffered > 0) throw new SaslError('plain bytes follow the handshake');
    this.protection = protection;
  }

  adopt(bytes: Uint8Array): boolean {
    if (!this.inbound.adopt(bytes)) return false;
    this.arrived();
    return true;
  }

  ended(): void {
    this.lose(new ConnectionLost(`${this.remoteAddress} closed the connection`, true));
    // Handles received data first, for example a copy whose replica is still being opened.
    if (this.handler === null && this.inbound.buffered === 0) this.end();
  }

  closed(error: Error | null): void {
    if (!this.open) return;
    if (this.lost === null)
      this.lose(new ConnectionLost(this.cause ?? error?.message ?? `${this.remoteAddress} disconnected`));
    this.open = false;
    this.context.connections.delete(this);
    this.inbound.close();
    for (const listener of this.goneListeners.splice(0)) listener();
  }

  /** Calls `handler` now and whenever more bytes arrive, until another one replaces it. It reads from `inbound`. */
  pull(handler: (() => void) | null): void {
    if (this.handler === null) this.expect();
    this.handler = handler;
    if (handler === null || !this.open) return;
    if (this.isPausedWithoutHandler) {
      this.isPausedWithoutHandler = false;
      this.socket?.resume();
    }
    this.arrived();
  }

  /**
   * Calls `listener` once when nothing more can arrive, or at once if that is already the case. Returns a function that
   * removes the listener.
   */
  whenLost(listener: (error: ConnectionLost) => void): () => void {
    if (this.lost !== null) listener(this.lost);
    else this.lostListeners.add(listener);
    return () => void this.lostListeners.delete(listener);
  }

  /** Resolves when the socket is closed and uses no memory any more. */
  gone(): Promise<void> {
    return this.open ? new Promise((resolve) => this.goneListeners.push(resolve)) : Promise.resolve();
  }

  /** The op byte of the next request; null when the other side has closed the connection normally. */
  async nextOp(): Promise<number | null> {
    try {
      return await this.next(() => this.inbound.nextOp());
    } catch (error) {
      if (error instanceof ConnectionLost && this.inbound.buffered === 0) return null;
      throw error;
    }
  }

  nextByte(): Promise<number> {
    return this.next(() => this.inbound.nextByte());
  }

  nextInt32(): Promise<number> {
    return this.next(() => this.inbound.nextInt32());
  }

  nextMessage<T>(codec: Codec<T>, maxBytes?: number): Promise<T> {
    return this.next(() => this.inbound.nextMessage(codec, maxBytes));
  }

  /** Like {@link nextMessage}, for the message after an op byte. A sender cannot extend its deadline by sending slowly. */
  async nextRequest<T>(codec: Codec<T>, maxBytes: number): Promise<T> {
    this.deadlineMs = this.context.clock.monotonicMs() + REQUEST_DEADLINE_MS;
    const request = await this.next(() => this.inbound.nextMessage(codec, maxBytes, REQUEST_HEAP_BYTES));
    this.deadlineMs = Number.POSITIVE_INFINITY;
    return request;
  }

  sendMessage<T>(codec: Codec<T>, message: T): void {
    this.send(this.encoded(codec, message));
  }

  /** The bytes that {@link sendMessage} sends. */
  encoded<T>(codec: Codec<T>, message: T): Uint8Array {
    writeDelimitedMessage(this.writer, codec, message);
    return this.writer.take(512);
  }

  sendOp<T>(op: Op, codec: Codec<T>, message: T): void {
    writeDataTransferOp(this.writer, op, codec, message);
    this.send(this.writer.take(512));
  }

  /** Sends like {@link TransferSocket.write}. */
  send(bytes: Uint8Array, done?: (error: Error | null) => void): boolean {
    if (!this.open || this.finished || this.socket === null) {
      done?.(this.lost ?? new ConnectionLost(`connection to ${this.remoteAddress} is closed`));
      return false;
    }
    this.sent.happened = true;
    const { protection, socket } = this;
    if (protection === null) return socket.write(bytes, done);
    const sealed = protection.seal(bytes);
    if (done === undefined) return socket.write(sealed);
    const isAccepted = socket.write(sealed, (error) => {
      if (error === null) freeIfLarge(sealed);
      // With a slow cipher, the sender waits as if the socket were full, so that other connections are served.
      if (protection.isSlow) void this.context.network.endOfIteration().then(() => done(error));
      else done(error);
    });
    return isAccepted && !protection.isSlow;
  }

  /** Sends like {@link TransferSocket.sendFile}. Returns 0 when the socket cannot do this, or is protected. */
  sendFile(head: Uint8Array, descriptor: number, position: number, length: number): number {
    if (this.protection !== null) return 0;
    this.sent.happened = true;
    return this.socket?.sendFile?.(head, descriptor, position, length) ?? 0;
  }

  /** Records that the other side has accepted some of the sent data. */
  recordSend(): void {
    this.sent.happened = true;
  }

  /** True when data was sent in the last `durationMs`, with a precision of about a second. */
  hasSentWithin(durationMs: number): boolean {
    return this.sent.quietMs(this.context.clock.monotonicMs()) <= durationMs;
  }

  /**
   * Declares that all data sent from now on is acknowledged. Only received data then counts as activity, because the
   * kernel also accepts bytes on behalf of a hung process.
   */
  expectResponses(): void {
    this.hasResponded = true;
    this.received.happened = true;
  }

  hold(): void {
    this.socket?.hold();
  }

  flush(): void {
    this.socket?.flush();
  }

  /** See {@link TransferSocket.wakeAfter}. */
  wakeAfter(bytes: number): void {
    this.inbound.expectedBytes = bytes;
    this.socket?.wakeAfter?.(bytes);
  }

  pause(): void {
    this.awaited = false;
    this.socket?.pause();
  }

  resume(): void {
    this.expect();
    if (this.open) this.socket?.resume();
  }

  /** Declares that no more data is expected from the other side. A disconnect is still detected. */
  expectNothing(): void {
    this.awaited = false;
  }

  /** Sends the written data, then half-closes the connection. */
  end(): void {
    this.finished = true;
    this.socket?.end();
  }

  /** Sends the written data, then closes. */
  finish(): void {
    this.finished = true;
    this.socket?.finish();
  }

  destroy(): void {
    this.finished = true;
    this.socket?.destroy();
  }

  /** Destroys a connection that {@link isIdle}. */
  timeOut(): void {
    this.cause =
      this.deadlineMs < Number.POSITIVE_INFINITY
        ? 'a request was not completed in time'
        : `no data received for ${this.idleLimitMs} ms`;
    this.destroy();
  }

  private expect(): void {
    this.awaited = true;
    this.received.happened = true;
  }

  private arrived(): void {
    this.received.happened = true;
    this.deliver();
    if (this.handler !== null || this.inbound.buffered < MAX_UNHANDLED_BYTES) return;
    this.isPausedWithoutHandler = true;
    this.socket?.pause();
  }

  private next<T>(attempt: () => T | null): Promise<T> {
    return new Promise((resolve, reject) => {
      this.rejectNext = reject;
      this.pull(() => {
        const value = attempt();
        if (value === null) return;
        this.handler = null;
        this.rejectNext = null;
        resolve(value);
      });
      if (this.lost !== null) this.rejectWaiting(this.lost);
    });
  }

  private rejectWaiting(error: ConnectionLost): void {
    if (this.rejectNext === null) return;
    const reject = this.rejectNext;
    this.rejectNext = null;
    this.handler = null;
    reject(error);
  }

  private deliver(): void {
    try {
      this.handler?.();
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.abort(error);
    }
  }

  private abort({ message }: Error): void {
    this.lose(new ConnectionLost(message));
    this.destroy();
  }

  private lose(error: ConnectionLost): void {
    if (this.lost !== null) return;
    this.lost = error;
    this.rejectWaiting(error);
    for (const listener of this.lostListeners) listener(error);
    this.lostListeners.clear();
  }
}

/**
 * Frees the output of a cipher. PERF: Node.js allocates new memory for each call of a cipher. If that is left to the garbage
 * collector, the full collections that it causes cost more than the cipher.
 */
function freeIfLarge(bytes: Uint8Array): void {
  const { buffer, length } = bytes;
  if (length >= MIN_FREED_BYTES && buffer instanceof ArrayBuffer && buffer.byteLength === length)
    freeArrayBuffer(buffer);
}

/** The other end in Java's format for addresses (Peer.getRemoteAddressString). */
export function formatPeerAddress({ remoteAddress, remotePort }: DataConnection): string {
  return `/${remoteAddress}:${remotePort}`;
}

import type net from 'node:net';
import type { Clock } from '@rfs/base/env';
import type { Network } from '@rfs/base/network';
import { SaslError, type StreamProtection } from '@rfs/protocol/sasl';
import { DATANODE_CONNECT_TIMEOUT_MS } from '@rfs/protocol/transfer';
import { IdleTimeout } from './idle-timeout.js';

/** Events of a connection to a datanode. `closed` is called exactly once, as the last one. */
export interface DataSocketEvents {
  /**
   * Called with received bytes. They never change unless `lent` is true, in which case they are valid only during the
   * call. Return false to pause reading until `resume`.
   */
  bytes(chunk: Buffer, lent: boolean): boolean;
  closed(error: Error | null): void;
}

/** What connections to datanodes run on. */
export interface DialEnv {
  readonly clock: Clock;
  readonly network: Network;
}

/** The methods that a writer needs for its connection to a datanode. */
export interface DatanodeWriteConnection {
  /** From now on, the connection fails if nothing arrives from the other end for `ms`. 0 switches this off. */
  expect(ms: number): void;
  /**
   * Sends `pieces` with one system call. They must not change until they are acknowledged. Returns false when much data
   * is already waiting; then wait for `drained` first.
   */
  send(pieces: readonly Uint8Array[]): boolean;
  /** Resolves when there is room for more data, or when the connection has ended. */
  drained(): Promise<void>;
  /** Closes the connection at once. `closed` is called after it. */
  destroy(error?: Error): void;
}

/**
 * PERF: data is read into memory blocks (slabs) of at most this size. So one system call can read many packets, and few
 * packets span two chunks.
 */
const LARGEST_SLAB_BYTES = 1024 * 1024;
/** A reader with a larger read-ahead than this gets its own slabs. */
const MAX_LENT_BYTES = 128 * 1024;
/**
 * All other connections read into this memory, so those that only wait use none. Data is handled before another
 * connection is read.
 */
const common = Buffer.allocUnsafeSlow(64 * 1024);
/** When less than 1/MIN_FREE_DIVISOR of a slab is free, a new slab is allocated. Readers may still use the old one. */
const MIN_FREE_DIVISOR = 8;

/** One TCP connection to a datanode's data port. */
export class DataSocket implements DatanodeWriteConnection {
  private readonly socket: net.Socket;
  private handler: DataSocketEvents;
  private readonly idleTimeout: IdleTimeout;
  private protection: StreamProtection | null = null;
  private slab: Buffer = common;
  private slabAt = 0;
  /** 0 means that data is read into the common memory. */
  private slabBytes = 0;
  private ended = false;
  private failed: Error | null = null;

  /** Use {@link dialDatanode}. */
  constructor(host: string, port: number, timeoutMs: number, { clock, network }: DialEnv, handler: DataSocketEvents) {
    this.idleTimeout = new IdleTimeout(clock, (error) => this.destroy(error));
    this.handler = handler;
    this.socket = network.connect({
      host,
      port,
      timeoutMs,
      clock,
      onread: { buffer: () => this.room(), callback: (length) => this.read(length) },
    });
    this.socket.on('error', (error) => {
      this.failed = error;
    });
    this.socket.once('close', () => this.finish());
  }

  get open(): boolean {
    return !this.ended;
  }

  whenConnected(action: () => void): void {
    this.socket.once('connect', action);
  }

  /** Passes the events of this connection to another handler. */
  handOver(handler: DataSocketEvents): void {
    this.handler = handler;
  }

  /** All later bytes pass through `protection`, if there is one. */
  protect(protection: StreamProtection | null): void {
    this.protection = protection;
  }

  /** Chooses memory for receiving that fits a reader with a read-ahead of at most `bytes`. */
  receiveAhead(bytes: number): void {
    this.slabBytes = bytes <= MAX_LENT_BYTES ? 0 : Math.min(LARGEST_SLAB_BYTES, bytes);
  }

  /** @inheritdoc DatanodeWriteConnection */
  expect(ms: number): void {
    this.idleTimeout.expect(ms);
  }

  /** @inheritdoc DatanodeWriteConnection */
  send(plain: readonly Uint8Array[]): boolean {
    if (this.ended) return true;
    const { protection } = this;
    const pieces = protection === null ? plain : plain.map((piece) => protection.seal(piece));
    if (pieces.length === 1) return this.socket.write(pieces[0]!);
    this.socket.cork();
    let shouldContinue = true;
    for (const piece of pieces) shouldContinue = this.socket.write(piece);
    this.socket.uncork();
    return shouldContinue;
  }

  /** @inheritdoc DatanodeWriteConnection */
  drained(): Promise<void> {
    const { socket } = this;
    if (this.ended || !socket.writableNeedDrain) return Promise.resolve();
    return new Promise((resolve) => {
      const done = (): void => {
        socket.removeListener('drain', done);
        socket.removeListener('close', done);
        resolve();
      };
      socket.on('drain', done);
      socket.on('close', done);
    });
  }

  /** From now on, this connection does not keep the process alive. */
  unref(): void {
    this.socket.unref();
  }

  resume(): void {
    if (!this.ended) this.socket.resume();
  }

  /** @inheritdoc DatanodeWriteConnection */
  destroy(error?: Error): void {
    this.failed ??= error ?? null;
    this.socket.destroy();
  }

  /** Lets `signal` close the connection, until the returned function is called. */
  destroyOnAbort(signal: AbortSignal | undefined): () => void {
    const destroy = (): void => this.destroy();
    if (signal?.aborted) destroy();
    signal?.addEventListener('abort', destroy);
    return () => signal?.removeEventListener('abort', destroy);
  }

  private room(): Buffer {
    if (this.slabBytes === 0) {
      this.slab = common;
      this.slabAt = 0;
    } else if (this.slab === common || this.slab.length - this.slabAt < this.slabBytes / MIN_FREE_DIVISOR) {
      this.slab = Buffer.allocUnsafeSlow(this.slabBytes);
      this.slabAt = 0;
    }
    return this.slabAt === 0 ? this.slab : this.slab.subarray(this.slabAt);
  }

  private read(length: number): boolean {
    const chunk = this.slab.subarray(this.slabAt, this.slabAt + length);
    this.idleTimeout.recordActivity();
    if (this.protection !== null) return this.readProtected(this.protection, chunk);
    this.slabAt += length;
    return this.handler.bytes(chunk, this.slab === common);
  }

  /** Decryption allocates new memory, so the slab can be reused. */
  private readProtected(protection: StreamProtection, chunk: Buffer): boolean {
    try {
      const plain = protection.open(chunk);
      return plain.length === 0 || this.handler.bytes(plain, false);
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      this.destroy(error);
      return false;
    }
  }

  private finish(): void {
    this.ended = true;
    this.idleTimeout.end();
    this.handler.closed(this.failed);
  }
}

/**
 * Connects to the data port of a datanode. Returns the socket or an error. From then on, `events` gets its events.
 * @param timeoutMs how long the caller waits for responses; connecting takes no longer than this either
 * @param signal aborts the connection attempt
 */
export function dialDatanode(
  host: string,
  port: number,
  timeoutMs: number,
  env: DialEnv,
  events: DataSocketEvents,
  signal?: AbortSignal,
): Promise<DataSocket | Error> {
  const connectMs = Math.min(timeoutMs, DATANODE_CONNECT_TIMEOUT_MS);
  return new Promise((resolve) => {
    const attempt: DataSocketEvents = {
      bytes: () => false,
      // Under Jest, an error of Node.js is no instance of this realm's Error.
      closed: (error) => resolve(new Error(error?.message ?? 'the connection was closed', { cause: error })),
    };
    const socket = new DataSocket(host, port, connectMs, env, attempt);
    const detach = socket.destroyOnAbort(signal);
    socket.whenConnected(() => {
      detach();
      socket.handOver(events);
      resolve(socket);
    });
  });
}

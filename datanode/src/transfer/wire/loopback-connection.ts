import type { Clock } from '@rfs/base/env';
import { type DatanodeWriteConnection, type DataSocketEvents, IdleTimeout } from '@rfs/client/network';
import type { SocketHandler, TransferSocket } from './sockets.js';

/** When more than this is waiting, the sender must wait, as with a socket. */
const MAX_WAITING_BYTES = 1024 * 1024;
/** Smaller pieces are copied. They are messages, and the server may keep parts of them. */
const MIN_ADOPTED_BYTES = 4096;
const HERE = 'this process';

/**
 * A connection of the datanode to its own data port that does not use the network. WebHDFS is a client within the
 * datanode, and sending a byte through the kernel and back costs as much as writing it to the page cache. Both ends are
 * in this object: the client's ({@link DatanodeWriteConnection}) and the server's ({@link TransferSocket}). Data from one end arrives
 * at the other in a later microtask, never during the call.
 */
export class LoopbackConnection implements DatanodeWriteConnection, TransferSocket {
  readonly remoteAddress = HERE;
  readonly remotePort = 0;
  readonly localAddress = HERE;
  readonly inProcess = true;
  private readonly client: DataSocketEvents;
  private readonly server: SocketHandler;
  private readonly idleTimeout: IdleTimeout;
  private toServer: Uint8Array[] = [];
  /** How many bytes of the first piece the server already has. */
  private given = 0;
  private toServerBytes = 0;
  private toClient: Reply[] = [];
  private waiters: (() => void)[] = [];
  private scheduled = false;
  private paused = false;
  /** True once the server has half-closed the connection. */
  private ended = false;
  private closing = false;
  private closed = false;
  private failure: Error | null = null;

  /** @param accept the data port, which serves the socket */
  constructor(accept: (socket: TransferSocket) => SocketHandler, client: DataSocketEvents, clock: Clock) {
    this.client = client;
    this.idleTimeout = new IdleTimeout(clock, (error) => this.destroy(error));
    this.server = accept(this);
  }

  /** @inheritdoc TransferSocket */
  get waitingBytes(): number {
    return this.toClient.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  expect(ms: number): void {
    this.idleTimeout.expect(ms);
  }

  send(pieces: readonly Uint8Array[]): boolean {
    if (this.closing) return true;
    for (const piece of pieces) {
      this.toServer.push(piece);
      this.toServerBytes += piece.length;
    }
    this.schedule();
    return this.toServerBytes < MAX_WAITING_BYTES;
  }

  drained(): Promise<void> {
    if (this.closing || this.toServerBytes < MAX_WAITING_BYTES) return Promise.resolve();
    return new Promise((resolve) => this.waiters.push(resolve));
  }

  write(bytes: Uint8Array, done?: (error: Error | null) => void): boolean {
    // The server reuses its memory, but the client may keep the data. So it is copied.
    if (!this.closing) this.toClient.push({ bytes: Buffer.from(bytes), done });
    this.schedule();
    return false;
  }

  /** There is no advantage in collecting data here. */
  hold(): void {}

  flush(): void {}

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    this.paused = false;
    this.schedule();
  }

  end(): void {
    this.ended = true;
    this.schedule();
  }

  finish(): void {
    this.end();
  }

  destroy(error?: Error): void {
    this.failure ??= error ?? null;
    this.closing = true;
    this.schedule();
  }

  private schedule(): void {
    if (this.scheduled || this.closed) return;
    this.scheduled = true;
    queueMicrotask(this.pump);
  }

  private readonly pump = (): void => {
    this.scheduled = false;
    if (!this.closing) this.serve();
    if (!this.closing) this.respond();
    if (this.ended && this.toClient.length === 0) this.closing = true;
    if (this.closing) this.close();
  };

  /**
   * Passes the client's data to the server: packets without copying, everything else through the server's own memory.
   */
  private serve(): void {
    let taken = 0;
    while (taken < this.toServer.length && !this.paused && !this.closing) {
      const piece = this.toServer[taken]!;
      if (this.given === 0 && piece.length >= MIN_ADOPTED_BYTES && this.server.adopt(piece)) {
        this.toServerBytes -= piece.length;
        taken++;
        continue;
      }
      const room = this.server.room();
      const count = Math.min(room.length, piece.length - this.given);
      room.set(count === piece.length ? piece : piece.subarray(this.given, this.given + count));
      this.given += count;
      this.toServerBytes -= count;
      if (this.given === piece.length) {
        this.given = 0;
        taken++;
      }
      this.server.filled(count);
    }
    this.toServer.splice(0, taken);
    if (this.toServerBytes < MAX_WAITING_BYTES) this.release();
  }

  private respond(): void {
    const responses = this.toClient;
    if (responses.length === 0) return;
    this.toClient = [];
    this.idleTimeout.recordActivity();
    for (const { bytes, done } of responses) {
      if (!this.closing) this.client.bytes(bytes, false);
      done?.(null);
    }
  }

  private close(): void {
    if (this.closed) return;
    this.closed = true;
    this.idleTimeout.end();
    for (const { done } of this.toClient) done?.(new Error('the connection is closed'));
    this.toClient = [];
    this.toServer = [];
    this.release();
    this.server.closed(this.failure);
    this.client.closed(this.failure);
  }

  private release(): void {
    const { waiters } = this;
    if (waiters.length === 0) return;
    this.waiters = [];
    for (const resume of waiters) resume();
  }
}

interface Reply {
  readonly bytes: Buffer;
  readonly done: ((error: Error | null) => void) | undefined;
}

import { type IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { destroyOnDeadPeer, rewrapSocketWithReadBuffer, socketDescriptorOf } from '@rfs/base/network';

/**
 * The minimum body length for bypassing the HTTP parser. Shorter bodies do not justify losing the keep-alive
 * connection.
 */
const MIN_LARGE_BODY_BYTES = 4 * 1024 * 1024;
/** The amount that is received at once. It stays in the processor's cache until it is written. */
export const BODY_CHUNK_BYTES = 256 * 1024;

/**
 * Receives a long body without Node's HTTP parser. The parser copies each 64 KiB into new memory. Copying and
 * allocating cost as much as all other work on the data. After the request, the connection is used only for this body
 * and its response (docs/contributing/datanode.md#the-data-path).
 */
export class LargeBodyReader {
  /** The response for this request. The connection is closed after it. */
  readonly response: ServerResponse;
  private readonly socket: Socket;
  /** The data that the parser had already read. */
  private readonly initialChunk: Buffer;
  private readonly memory = Buffer.allocUnsafeSlow(BODY_CHUNK_BYTES);
  private remainingBytes: number;
  /** The length of the received piece that was not used yet. */
  private bufferedBytes = 0;
  private discarding = false;
  private wake: (() => void) | undefined;

  /**
   * Returns the body of `request` if it is long, has a known length and comes over plain TCP. Otherwise returns
   * undefined, and the body must be read as usual.
   */
  static tryCreate(request: IncomingMessage, originalResponse: ServerResponse): LargeBodyReader | undefined {
    const { socket } = request;
    const lengthBytes = Number(request.headers['content-length']);
    const isPlain = socket.constructor === Socket && socketDescriptorOf(socket) >= 0;
    const isIdle = !request.complete && !socket.destroyed && socket.writableLength === 0;
    if (!isPlain || !isIdle || request.headers['transfer-encoding'] !== undefined) return undefined;
    return lengthBytes >= MIN_LARGE_BODY_BYTES
      ? new LargeBodyReader(request, originalResponse, lengthBytes)
      : undefined;
  }

  private constructor(request: IncomingMessage, originalResponse: ServerResponse, lengthBytes: number) {
    // Without a length, Node.js 26 returns only the first piece.
    this.initialChunk = request.read(request.readableLength) ?? Buffer.alloc(0);
    this.remainingBytes = lengthBytes - this.initialChunk.length;
    this.socket = this.takeOver(request.socket);
    this.response = new ServerResponse(request);
    for (const [name, value] of Object.entries(originalResponse.getHeaders())) this.response.setHeader(name, value!);
    this.response.setHeader('Connection', 'close');
    this.response.assignSocket(this.socket);
    this.response.once('finish', () => this.endWhenRead());
  }

  /** The body in pieces. Each piece is valid until the next one is requested. Throws if the body ends too early. */
  async *chunks(): AsyncGenerator<Uint8Array, void> {
    try {
      if (this.initialChunk.length > 0) yield this.initialChunk;
      while (this.remainingBytes > 0) {
        await this.waitForData();
        const count = Math.min(this.bufferedBytes, this.remainingBytes);
        this.remainingBytes -= count;
        this.bufferedBytes = 0;
        yield this.memory.subarray(0, count);
      }
    } finally {
      // A client that is still sending would not read a response. So the rest of the body is read and dropped.
      this.discarding = true;
      this.socket.resume();
    }
  }

  private takeOver(socket: Socket): Socket {
    // This makes the parser release the handle.
    socket.on('readable', () => undefined);
    const taken = rewrapSocketWithReadBuffer(socket, {
      allowHalfOpen: true,
      onread: { buffer: this.memory, callback: (count: number) => this.onData(count) },
    });
    destroyOnDeadPeer(taken);
    taken.on('end', () => {
      if (this.remainingBytes > 0) taken.destroy();
    });
    taken.on('error', () => undefined);
    taken.once('close', () => {
      this.wake?.();
      // The HTTP server still tracks the original socket, and would wait for it at shutdown.
      socket.destroy();
    });
    socket.once('close', () => taken.destroy());
    return taken;
  }

  /** Returns whether to continue receiving. */
  private onData(count: number): boolean {
    if (this.discarding) {
      this.remainingBytes -= Math.min(count, this.remainingBytes);
      this.endWhenRead();
      return true;
    }
    this.bufferedBytes = count;
    this.wake?.();
    return false;
  }

  private async waitForData(): Promise<void> {
    if (this.bufferedBytes > 0) return;
    if (!this.socket.destroyed) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
        this.socket.resume();
      });
    }
    this.wake = undefined;
    if (this.bufferedBytes === 0) throw new Error('the connection was closed before the end of the body');
  }

  private endWhenRead(): void {
    if (this.response.writableFinished && this.remainingBytes === 0) this.socket.destroySoon();
  }
}

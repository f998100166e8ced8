import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

const LINE_FEED = 0x0a;

/**
 * Takes over a connection from an HTTP parser that refused its bytes. Another parser then reads the corrected bytes
 * from it.
 */
export class UrlEncodingSocket extends Duplex {
  private readonly socket: Socket;
  private repairing = true;
  private attached = true;

  /** @param refused the bytes that were not understood, from the beginning of the request */
  constructor(socket: Socket, refused: Buffer) {
    super({ allowHalfOpen: true });
    this.socket = socket;
    // The parser that refused the bytes does not need these listeners any more. It is freed with the socket, by the
    // listeners for 'close'.
    for (const event of ['data', 'end', 'drain', 'timeout', 'error']) socket.removeAllListeners(event);
    socket.on('data', (chunk: Buffer) => this.receive(chunk));
    socket.on('end', () => this.push(null));
    socket.on('timeout', () => this.emit('timeout'));
    socket.on('error', (error) => this.destroy(error));
    socket.on('close', this.onClose);
    this.receive(refused);
  }

  /** The underlying socket, for callers that check whether the connection uses TLS. */
  get base(): Socket {
    return this.socket;
  }

  get remoteAddress(): string | undefined {
    return this.socket.remoteAddress;
  }

  get remotePort(): number | undefined {
    return this.socket.remotePort;
  }

  get localAddress(): string | undefined {
    return this.socket.localAddress;
  }

  get localPort(): number | undefined {
    return this.socket.localPort;
  }

  setTimeout(ms: number): this {
    this.socket.setTimeout(ms);
    return this;
  }

  /** Returns the socket and stops using it, because its next request was not understood either. */
  detach(): Socket {
    this.attached = false;
    this.socket.removeListener('close', this.onClose);
    this.destroy();
    return this.socket;
  }

  override _read(): void {
    this.socket.resume();
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    this.socket.write(chunk, encoding, done);
  }

  override _writev(
    chunks: readonly { readonly chunk: Buffer; readonly encoding: BufferEncoding }[],
    done: (error?: Error | null) => void,
  ): void {
    this.socket.cork();
    chunks.forEach(({ chunk, encoding }, index) => {
      this.socket.write(chunk, encoding, index === chunks.length - 1 ? done : undefined);
    });
    this.socket.uncork();
  }

  override _final(done: () => void): void {
    this.socket.end(done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (this.attached) this.socket.destroy();
    done(error);
  }

  private readonly onClose = (): void => {
    this.destroy();
  };

  private receive(chunk: Buffer): void {
    const wanted = this.push(this.repairing ? this.repair(chunk) : chunk);
    if (!wanted) this.socket.pause();
  }

  /** Percent-encodes the bytes of the request line that are not ASCII. */
  private repair(chunk: Buffer): Buffer {
    const lineFeed = chunk.indexOf(LINE_FEED);
    const end = lineFeed < 0 ? chunk.length : lineFeed;
    if (lineFeed >= 0) this.repairing = false;
    const line = chunk.toString('latin1', 0, end).replace(/[\x80-\xff]/g, percentEncode);
    const repaired = Buffer.allocUnsafe(line.length + chunk.length - end);
    repaired.write(line, 0, 'latin1');
    chunk.copy(repaired, line.length, end);
    return repaired;
  }
}

function percentEncode(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
}

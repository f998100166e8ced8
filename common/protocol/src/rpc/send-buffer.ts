import type { ByteWriter } from '@rfs/base/bytes';
import { acquireByteWriter, releaseByteWriter } from './byte-writer-pool.js';
import type { RpcSocket } from './rpc-socket.js';

/** This much data keeps the kernel busy, so it is sent without waiting for more. */
const EAGER_BYTES = 131072;

/**
 * Collects the data that is sent on a wire. Messages are encoded directly into `writer`, and `flush` sends all of them
 * in one write. While a write is running, the next messages go into another writer. `pendingBytes` grows while the peer
 * does not read.
 */
export class SendBuffer {
  /** Turns what was written into what is sent. */
  transform: ((bytes: Uint8Array) => Uint8Array) | null = null;
  private open: ByteWriter | null = null;
  private sent: ByteWriter | null = null;
  private ending = false;
  private readonly wire: RpcSocket;
  private readonly drained: (bytes: number) => void;
  private readonly onWritten: () => void;

  /** `drained` is called after each write that reached the kernel, with its length. */
  constructor(wire: RpcSocket, drained: (bytes: number) => void) {
    this.wire = wire;
    this.drained = drained;
    this.onWritten = () => this.afterWrite();
  }

  /** Encode messages here and call `written` after each one. The object changes with every flush. */
  get writer(): ByteWriter {
    if (this.open === null) this.open = acquireByteWriter();
    return this.open;
  }

  /** The number of bytes that the kernel has not accepted yet. */
  get pendingBytes(): number {
    const { open, sent } = this;
    return (open === null ? 0 : open.offset) + (sent === null ? 0 : sent.offset);
  }

  /** Must be called after each message. It sends a large amount of data at once. */
  written(): void {
    if (this.sent === null && this.writer.offset >= EAGER_BYTES) this.flush();
  }

  /** Sends everything. Data written while this is running is sent automatically after it. */
  flush(): void {
    const { open } = this;
    if (this.sent !== null || open === null || open.offset === 0) return;
    this.open = null;
    this.sent = open;
    const bytes = open.written();
    this.wire.write(this.transform === null ? bytes : this.transform(bytes), this.onWritten);
  }

  /** Closes the wire after everything is sent. Nothing may be written after this. */
  end(): void {
    this.ending = true;
    this.flush();
    if (this.sent === null) this.wire.end();
  }

  private afterWrite(): void {
    const sent = this.sent as ByteWriter;
    const bytes = sent.offset;
    releaseByteWriter(sent);
    this.sent = null;
    this.flush();
    if (this.ending && this.sent === null) this.wire.end();
    else this.drained(bytes);
  }
}

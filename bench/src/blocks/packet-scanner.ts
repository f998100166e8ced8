import { ByteReader, type Codec } from '@rfs/base/bytes';

/** What comes next on the connection: a message with its length before it, or a packet. */
export type ExpectedFrameKind = 'message' | 'packet';

/** The longest message or packet head that can arrive. */
const MAX_KEPT_BYTES = 4096;
/** The four bytes for the length of a packet's payload and the two for that of its header. */
const LENGTHS_BYTES = 6;
/** The length of the payload includes its own bytes. */
const OWN_BYTES = 4;

/** Finds the messages and packets in received bytes. It keeps messages, and skips the data of packets. */
export class PacketScanner {
  expected: ExpectedFrameKind = 'message';
  private readonly kept = Buffer.allocUnsafeSlow(MAX_KEPT_BYTES);
  private keptBytes = 0;
  /** How many bytes of the current packet are still to come. */
  private toSkip = 0;
  private readonly reader = new ByteReader(this.kept);
  private readonly arrived: (payloadBytes: number) => void;

  /**
   * @param arrived called for each message, and at the end of each packet with the length of its checksums and data.
   * It may set `expected`
   */
  constructor(arrived: (payloadBytes: number) => void) {
    this.arrived = arrived;
  }

  /** The message that has just arrived. */
  message<T>(codec: Codec<T>): T {
    this.reader.reset(this.kept, 0, this.keptBytes);
    return codec.decode(this.reader, this.reader.delimitedEnd());
  }

  take(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const missing = this.missing();
      const copied = Math.min(missing, bytes.length - at);
      bytes.copy(this.kept, this.keptBytes, at, at + copied);
      this.keptBytes += copied;
      at += copied;
      if (this.missing() > 0) continue;
      if (copied > 0 && this.expected === 'packet') this.toSkip = this.payloadBytes();
      const skipped = Math.min(this.toSkip, bytes.length - at);
      this.toSkip -= skipped;
      at += skipped;
      if (this.toSkip > 0) return;
      this.arrived(this.expected === 'packet' ? this.payloadBytes() : 0);
      this.keptBytes = 0;
    }
  }

  private payloadBytes(): number {
    return this.kept.readUInt32BE(0) - OWN_BYTES;
  }

  /** How many more bytes of the message or of the packet's head are known to come. */
  private missing(): number {
    const { kept, keptBytes } = this;
    if (this.expected === 'packet') {
      const headBytes = keptBytes < LENGTHS_BYTES ? 0 : kept.readUInt16BE(4);
      return LENGTHS_BYTES + headBytes - keptBytes;
    }
    if (keptBytes === 0 || (keptBytes === 1 && kept[0]! >= 0x80)) return 1;
    this.reader.reset(kept, 0, keptBytes);
    return this.reader.varint32() + this.reader.offset - keptBytes;
  }
}

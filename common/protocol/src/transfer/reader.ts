import { ByteReader, type Codec, MalformedBytes } from '@rfs/base/bytes';
import { TRANSFER_VERSION } from './ops.js';
import { MAX_PACKET_BYTES, PACKET_LENGTHS_BYTES, Packet, PacketHeader } from './packet.js';

const SMALL_BYTES = 512;
/** The memory that is kept after a long message. What it needed beyond that is freed. */
const KEPT_BYTES = 65536;

/**
 * Parses the data of a connection on the data port. The caller knows what must come next (an op, a message or a packet)
 * and asks for it. An item within one chunk is read in place; otherwise it is assembled first. Each `next...` method
 * returns null until enough data has arrived. Only then push the next chunk.
 */
export class TransferReader {
  private readonly maxMessageBytes: number;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly header = new PacketHeader();
  private chunk: Buffer = Buffer.alloc(0);
  private at = 0;
  private isLent = false;
  /** The bytes of an unfinished item: the first `joined` bytes of `joint`. */
  private joint: Buffer = Buffer.allocUnsafeSlow(SMALL_BYTES);
  private joined = 0;
  private source: Buffer = this.joint;
  private sourceAt = 0;

  constructor(maxMessageBytes = 1024 * 1024) {
    this.maxMessageBytes = maxMessageBytes;
  }

  /**
   * Adds a chunk, which must not be modified afterwards. Unread data stays in front of it. A `isLent` chunk may be
   * modified after a `next...` method has returned null, because nothing is read in place then.
   */
  push(chunk: Buffer, lent = false): void {
    this.isLent = lent;
    const left = this.chunk.length - this.at;
    if (left === 0) this.chunk = chunk;
    else {
      const both = Buffer.allocUnsafeSlow(left + chunk.length);
      this.chunk.copy(both, 0, this.at);
      chunk.copy(both, left);
      this.chunk = both;
    }
    this.at = 0;
  }

  /** The number of bytes that have arrived but do not belong to a finished item yet. */
  get buffered(): number {
    return this.joined + this.chunk.length - this.at;
  }

  /** The op byte of a request, with any value. Throws MalformedBytes for another version of the protocol. */
  nextOp(): number | null {
    if (!this.need(3)) return null;
    const version = ((this.source[this.sourceAt] as number) << 8) | (this.source[this.sourceAt + 1] as number);
    if (version !== TRANSFER_VERSION) throw new MalformedBytes(`data transfer version ${version}`);
    const op = this.source[this.sourceAt + 2] as number;
    this.used(3);
    return op;
  }

  /** Reads a message with its length before it. Throws MalformedBytes. */
  nextMessage<T>(codec: Codec<T>): T | null {
    let prefix = 0;
    do {
      if (prefix === 5) throw new MalformedBytes(`the length of ${codec.name} is malformed`);
      if (!this.need(++prefix)) return null;
    } while ((this.source[this.sourceAt + prefix - 1] as number) >= 0x80);
    this.reader.reset(this.source, this.sourceAt, this.sourceAt + prefix);
    const length = this.reader.varint32();
    if (length > this.maxMessageBytes) throw new MalformedBytes(`${codec.name} of ${length} bytes`);
    if (!this.need(prefix + length)) return null;
    const start = this.sourceAt + prefix;
    this.reader.reset(this.source, start, start + length);
    const message = codec.decode(this.reader, start + length);
    this.used(prefix + length);
    return message;
  }

  /** Reads a packet. Throws MalformedBytes. Checksums are not verified here. */
  nextPacket(): Packet | null {
    if (!this.need(PACKET_LENGTHS_BYTES)) return null;
    const payload = this.source.readInt32BE(this.sourceAt);
    const headerLength = this.source.readInt16BE(this.sourceAt + 4);
    if (payload < 4 || headerLength < 0 || payload + headerLength > MAX_PACKET_BYTES) {
      throw new MalformedBytes(`a packet of ${payload} bytes with a header of ${headerLength}`);
    }
    const total = PACKET_LENGTHS_BYTES + headerLength + payload - 4;
    if (!this.need(total, true)) return null;
    const { source, sourceAt: start, header } = this;
    const checksumsAt = start + PACKET_LENGTHS_BYTES + headerLength;
    const end = start + total;
    this.reader.reset(source, start + PACKET_LENGTHS_BYTES, checksumsAt);
    header.read(this.reader, checksumsAt);
    if (header.dataLength < 0 || header.dataLength > end - checksumsAt) {
      throw new MalformedBytes(`a packet with ${header.dataLength} bytes of data in ${end - checksumsAt}`);
    }
    const packet = new Packet(source, end, checksumsAt, header);
    if (this.joined > 0) this.joint = Buffer.allocUnsafe(SMALL_BYTES);
    this.used(total);
    return packet;
  }

  /**
   * Makes the next `length` bytes readable at `source` from `sourceAt` on. Returns false when they have not arrived.
   */
  private need(length: number, packet = false): boolean {
    const there = this.chunk.length - this.at;
    if (this.joined === 0 && there >= length && !this.isLent) {
      this.source = this.chunk;
      this.sourceAt = this.at;
      return true;
    }
    const missing = length - this.joined;
    if (missing > 0) {
      const taken = Math.min(missing, there);
      this.reserve(packet ? length : this.joined + taken, packet);
      this.chunk.copy(this.joint, this.joined, this.at, this.at + taken);
      this.joined += taken;
      this.at += taken;
      if (taken < missing) return false;
    }
    this.source = this.joint;
    this.sourceAt = 0;
    return true;
  }

  private reserve(length: number, packet: boolean): void {
    if (length <= this.joint.length) return;
    const larger = Buffer.allocUnsafeSlow(packet ? length : Math.max(length, this.joint.length * 2));
    this.joint.copy(larger, 0, 0, this.joined);
    this.joint = larger;
  }

  private used(length: number): void {
    if (this.joined === 0) {
      this.at += length;
      return;
    }
    this.joined = 0;
    if (this.joint.length > KEPT_BYTES) this.joint = Buffer.allocUnsafeSlow(SMALL_BYTES);
  }
}

import { ByteReader, type Codec, MalformedBytes } from '@rfs/base/bytes';
import { decodePacketHeaderProto } from '../messages/index.js';
import { TRANSFER_VERSION } from './ops.js';
import { Packet } from './packet.js';
import { MAX_PACKET_BYTES, PACKET_LENGTHS_BYTES } from './packet-head.js';
import { RECEIVE_SEGMENT_BYTES, ReceiveSegment, type ReceiveSegmentPool } from './receive-segments.js';

/** Longer requests and replies are refused. */
const MAX_MESSAGE_BYTES = 1024 * 1024;
/** The size of a connection's initial buffer. It suffices for requests and acks, and comes from the pool of Node.js. */
const MESSAGES_BYTES = 4000;
/** A socket that receives packets gets at least this much memory, unless less completes the current packet. */
const MIN_FREE_BYTES = 64 * 1024;

/**
 * Received bytes and the messages in them. They are in pooled segments. Each packet is completely in one segment, so
 * only the beginning of a packet is copied when the segment is too small for the rest.
 */
export class ReceiveBuffer {
  /** How many bytes the next read is expected to bring. They should fit into one segment. */
  expectedBytes = 0;
  private readonly pool: ReceiveSegmentPool;
  private segment: ReceiveSegment;
  /** True when the segment is the sender's memory, so nothing may be received into it. */
  private adopted = false;
  /** True once the initial buffer has been replaced by a pooled segment. */
  private usesPool = false;
  private start = 0;
  private end = 0;
  /** How many bytes the current packet needs from `start` on; 0 when this is unknown. */
  private wanted = 0;
  private readonly reader = new ByteReader(new Uint8Array(0));

  constructor(pool: ReceiveSegmentPool) {
    this.pool = pool;
    this.segment = new ReceiveSegment(Buffer.allocUnsafe(MESSAGES_BYTES), null);
  }

  get buffered(): number {
    return this.end - this.start;
  }

  /** The memory for the next received bytes. */
  room(): Uint8Array {
    const { memory } = this.segment;
    const expectedBytes = Math.max(
      0,
      Math.min(this.expectedBytes, RECEIVE_SEGMENT_BYTES - MIN_FREE_BYTES - this.buffered),
    );
    const roomBytes = this.usesPool ? expectedBytes + MIN_FREE_BYTES : MESSAGES_BYTES / 2;
    // PERF: a packet that fits is completed where it is, instead of being copied to a segment with more room.
    const isCompleting = expectedBytes === 0 && this.wanted > this.buffered;
    const needed = isCompleting ? this.wanted : Math.max(this.wanted, this.buffered + roomBytes);
    if (this.start === this.end && this.segment.idle && !this.adopted) {
      this.start = 0;
      this.end = 0;
    }
    if (this.adopted || this.start + needed > memory.length) this.moveOn(needed);
    return this.segment.memory.subarray(this.end);
  }

  filled(count: number): void {
    this.end += count;
  }

  /** Copies bytes that were not received into {@link room}. */
  append(bytes: Uint8Array): void {
    const fits = !this.adopted && this.end + bytes.length <= this.segment.memory.length;
    if (!fits) this.moveOn(Math.max(this.wanted, this.buffered + bytes.length));
    this.segment.memory.set(bytes, this.end);
    this.end += bytes.length;
  }

  /**
   * Continues reading in `bytes`, which must not change until they are acknowledged. Returns false when other data must
   * be read first.
   */
  adopt(bytes: Uint8Array): boolean {
    if (this.buffered > 0) return false;
    this.segment.release();
    this.segment = new ReceiveSegment(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), null);
    this.adopted = true;
    this.start = 0;
    this.end = bytes.length;
    return true;
  }

  /** Releases the buffer. Nothing can be read afterwards. */
  close(): void {
    if (this.usesPool) this.pool.leave();
    this.segment.release();
  }

  /** Discards the unread bytes. */
  discard(): void {
    this.start = this.end;
    this.wanted = 0;
  }

  /** The op byte of a request; null until it has arrived. Throws MalformedBytes for another version. */
  nextOp(): number | null {
    if (this.buffered < 3) return null;
    const version = this.segment.memory.readUInt16BE(this.start);
    if (version !== TRANSFER_VERSION) throw new MalformedBytes(`data transfer version ${version}`);
    const op = this.segment.memory[this.start + 2]!;
    this.start += 3;
    return op;
  }

  /** Null until a byte has arrived. */
  nextByte(): number | null {
    return this.buffered < 1 ? null : this.segment.memory[this.start++]!;
  }

  /** Null until four bytes have arrived. */
  nextInt32(): number | null {
    if (this.buffered < 4) return null;
    this.start += 4;
    return this.segment.memory.readInt32BE(this.start - 4);
  }

  /** A message with its length before it; null until it has arrived. Throws MalformedBytes. */
  nextMessage<T>(codec: Codec<T>, maxBytes = MAX_MESSAGE_BYTES, maxHeapBytes = Number.POSITIVE_INFINITY): T | null {
    const { memory } = this.segment;
    let prefix = 1;
    while (prefix <= this.buffered && memory[this.start + prefix - 1]! >= 0x80) prefix++;
    if (prefix > 5) throw new MalformedBytes(`the length of ${codec.name} is malformed`);
    if (prefix > this.buffered) return null;
    this.reader.reset(memory, this.start, this.start + prefix);
    const length = this.reader.varint32();
    if (length > maxBytes) throw new MalformedBytes(`${codec.name} of ${length} bytes`);
    this.wanted = prefix + length;
    if (this.buffered < this.wanted) return null;
    const end = this.start + this.wanted;
    this.reader.reset(memory, this.start + prefix, end);
    this.reader.heapBytesLeft = maxHeapBytes;
    const message = codec.decode(this.reader, end);
    this.reader.heapBytesLeft = Number.POSITIVE_INFINITY;
    this.start = end;
    this.wanted = 0;
    return message;
  }

  /** A packet, which the caller must release; null until it has arrived. Throws MalformedBytes. */
  nextPacket(): Packet | null {
    if (this.buffered < PACKET_LENGTHS_BYTES) return null;
    const { memory } = this.segment;
    const payload = memory.readInt32BE(this.start);
    const headerLength = memory.readInt16BE(this.start + 4);
    if (payload < 4 || headerLength < 0 || payload + headerLength > MAX_PACKET_BYTES) {
      throw new MalformedBytes(`a packet of ${payload} bytes with a header of ${headerLength}`);
    }
    const packetBytes = PACKET_LENGTHS_BYTES + headerLength + payload - 4;
    if (this.wanted === 0 && !this.pool.hasRoomFor(packetBytes)) {
      throw new MalformedBytes(
        `no memory is left for a packet of ${payload} bytes. Lower dfs.client-write-packet-size`,
      );
    }
    this.wanted = packetBytes;
    if (this.buffered < this.wanted) return null;
    const checksumsAt = this.start + PACKET_LENGTHS_BYTES + headerLength;
    const end = this.start + this.wanted;
    this.reader.reset(memory, this.start + PACKET_LENGTHS_BYTES, checksumsAt);
    const header = decodePacketHeaderProto(this.reader, checksumsAt);
    if (header.dataLen < 0 || header.dataLen > end - checksumsAt) {
      throw new MalformedBytes(`a packet with ${header.dataLen} bytes of data in ${end - checksumsAt}`);
    }
    const packet = new Packet(this.segment, this.start, checksumsAt, end - header.dataLen, header);
    this.start = end;
    this.wanted = 0;
    return packet;
  }

  /** Continues in another segment. Copies the unfinished data to it. */
  private moveOn(needed: number): void {
    if (!this.usesPool) this.pool.join();
    this.usesPool = true;
    const next = this.pool.take(needed);
    this.segment.memory.copy(next.memory, 0, this.start, this.end);
    this.segment.release();
    this.segment = next;
    this.adopted = false;
    this.end -= this.start;
    this.start = 0;
  }
}

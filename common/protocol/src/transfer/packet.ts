import type { PacketHeaderProto } from '../messages/index.js';
import type { ReceiveSegment } from './receive-segments.js';

/**
 * One packet in the memory into which it was received: lengths, header, checksums and data. The memory is kept until
 * all users have released it.
 */
export class Packet {
  readonly seqno: number;
  /** The position of its data in the block. */
  readonly offset: number;
  readonly dataLength: number;
  /** True for the empty packet that ends a block. */
  readonly last: boolean;
  /** True when the client wants the data that it has sent to be synced to disk (hsync). */
  readonly sync: boolean;
  private readonly segment: ReceiveSegment;
  private readonly start: number;
  private readonly checksumsAt: number;
  private readonly dataAt: number;

  constructor(segment: ReceiveSegment, start: number, checksumsAt: number, dataAt: number, header: PacketHeaderProto) {
    this.seqno = header.seqno;
    this.offset = header.offsetInBlock;
    this.dataLength = header.dataLen;
    this.last = header.lastPacketInBlock;
    this.sync = header.syncBlock === true;
    this.segment = segment;
    this.start = start;
    this.checksumsAt = checksumsAt;
    this.dataAt = dataAt;
    segment.retain();
  }

  /** The length of the whole packet, with its header and checksums. */
  get lengthBytes(): number {
    return this.dataAt + this.dataLength - this.start;
  }

  /** The packet as it was received. */
  get bytes(): Uint8Array {
    return view(this.segment.memory, this.start, this.dataAt + this.dataLength);
  }

  get checksums(): Uint8Array {
    return view(this.segment.memory, this.checksumsAt, this.dataAt);
  }

  get data(): Uint8Array {
    return view(this.segment.memory, this.dataAt, this.dataAt + this.dataLength);
  }

  /** Adds a reference to the packet, which must be released separately. */
  retain(): void {
    this.segment.retain();
  }

  release(): void {
    this.segment.release();
  }

  /** Replaces `release` if the bytes may still be in use. They never change, and the garbage collector frees them. */
  detach(): void {
    this.segment.detach();
  }
}

/** PERF: takes a third of the time of Buffer.subarray. */
function view(memory: Buffer, start: number, end: number): Uint8Array {
  return new Uint8Array(memory.buffer, memory.byteOffset + start, end - start);
}

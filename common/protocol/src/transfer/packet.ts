import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';

/** The two lengths before a packet's header: four bytes for the length of the payload, two for that of the header. */
export const PACKET_LENGTHS_BYTES = 6;
/** The maximum number of bytes that {@link writePacketHead} writes. */
export const MAX_PACKET_HEAD_BYTES = PACKET_LENGTHS_BYTES + 27;
/** Longer packets are refused (the default of dfs.data.transfer.max.packet.size). */
export const MAX_PACKET_BYTES = 16 * 1024 * 1024;
/**
 * The sequence number of a heartbeat packet, which only shows that its sender is alive (DFSPacket.HEART_BEAT_SEQNO).
 */
export const HEARTBEAT_SEQNO = -1;

const PLAIN_HEADER_BYTES = 25;
const TWO_32 = 4294967296;

/** One complete packet of a block in one piece of memory: lengths, header, checksums, data. */
export class Packet {
  readonly buffer: Buffer;
  /** The position where the packet's data ends. */
  readonly end: number;
  readonly seqno: number;
  /** The position of the first data byte in the block. */
  readonly offsetInBlock: number;
  readonly dataLength: number;
  readonly checksumsAt: number;
  readonly dataAt: number;
  /** True for the empty packet that ends a block. */
  readonly last: boolean;
  /** True when the client wants the data that it has sent to be synced to disk (hsync). */
  readonly sync: boolean;

  constructor(buffer: Buffer, end: number, checksumsAt: number, header: PacketHeader) {
    this.buffer = buffer;
    this.end = end;
    this.seqno = header.seqno;
    this.offsetInBlock = header.offsetInBlock;
    this.dataLength = header.dataLength;
    this.checksumsAt = checksumsAt;
    this.dataAt = end - header.dataLength;
    this.last = header.last;
    this.sync = header.sync;
  }

  get data(): Buffer {
    return this.buffer.subarray(this.dataAt, this.end);
  }

  get checksums(): Buffer {
    return this.buffer.subarray(this.checksumsAt, this.dataAt);
  }
}

/** Reads PacketHeaderProto into one reusable object. */
export class PacketHeader {
  seqno = 0;
  offsetInBlock = 0;
  dataLength = 0;
  last = false;
  sync = false;

  /** Reads from the reader's offset to `end`. Throws MalformedBytes, also when a required field is missing. */
  read(reader: ByteReader, end: number): void {
    this.sync = false;
    let seen = 0;
    while (reader.offset < end) {
      const tag = reader.varint32();
      switch (tag) {
        case 9:
          this.offsetInBlock = reader.fixed64Signed();
          seen |= 1;
          break;
        case 17:
          this.seqno = reader.fixed64Signed();
          seen |= 2;
          break;
        case 24:
          this.last = reader.varint32() !== 0;
          seen |= 4;
          break;
        case 37:
          this.dataLength = reader.fixed32() | 0;
          seen |= 8;
          break;
        case 40:
          this.sync = reader.varint32() !== 0;
          break;
        default:
          reader.skipField(tag & 7);
      }
    }
    if (reader.offset !== end) throw new MalformedBytes('PacketHeaderProto runs past its end');
    if (seen !== 15) throw new MalformedBytes('PacketHeaderProto without a required field');
  }
}

/**
 * Writes the lengths and the header of a packet at `at`, where MAX_PACKET_HEAD_BYTES bytes must be free. Returns where
 * the checksums begin. The caller writes them and the data there.
 */
export function writePacketHead(
  into: Buffer,
  at: number,
  seqno: number,
  offsetInBlock: number,
  checksumsLength: number,
  dataLength: number,
  last: boolean,
  sync: boolean,
): number {
  const headerBytes = sync ? PLAIN_HEADER_BYTES + 2 : PLAIN_HEADER_BYTES;
  // The length of the payload includes its own four bytes.
  into.writeUInt32BE(4 + checksumsLength + dataLength, at);
  into.writeUInt16BE(headerBytes, at + 4);
  into[at + 6] = 9;
  writeFixed64(into, at + 7, offsetInBlock);
  into[at + 15] = 17;
  writeFixed64(into, at + 16, seqno);
  into[at + 24] = 24;
  into[at + 25] = last ? 1 : 0;
  into[at + 26] = 37;
  into.writeInt32LE(dataLength, at + 27);
  if (sync) {
    into[at + 31] = 40;
    into[at + 32] = 1;
  }
  return at + PACKET_LENGTHS_BYTES + headerBytes;
}

/** A packet in several pieces for one write, so that head, checksums and data need not be copied together. */
export function encodePacketBuffers(
  seqno: number,
  offsetInBlock: number,
  checksums: Uint8Array,
  data: Uint8Array,
  last = false,
  sync = false,
): Uint8Array[] {
  const head = Buffer.allocUnsafe(MAX_PACKET_HEAD_BYTES);
  const end = writePacketHead(head, 0, seqno, offsetInBlock, checksums.length, data.length, last, sync);
  const pieces: Uint8Array[] = [head.subarray(0, end)];
  if (checksums.length > 0) pieces.push(checksums);
  if (data.length > 0) pieces.push(data);
  return pieces;
}

function writeFixed64(into: Buffer, at: number, value: number): void {
  into.writeUInt32LE(value >>> 0, at);
  into.writeInt32LE(Math.floor(value / TWO_32), at + 4);
}

import { chunkCount, computeChunkCrcs } from '@rfs/base/checksum';
import { HEARTBEAT_SEQNO, MAX_PACKET_HEAD_BYTES, SendBufferPool, writePacketHead } from '@rfs/protocol/transfer';

const BYTES_PER_SUM = 4;

/** The size of the packets of one stream. */
export interface PacketSize {
  readonly bytesPerChecksum: number;
  /** The number of chunks in a full packet. */
  readonly chunks: number;
}

/** 16 chunks of 512 bytes are 8 KiB: whole memory pages, and as many chunks as are checksummed at once. */
const ROUND_CHUNKS = 16;

/**
 * The size of packets with at most about `packetBytes` in total, and at least one chunk (DFSOutputStream).
 *
 * PERF: a packet with more than 16 chunks is rounded up to a multiple of 16. Hadoop's usual 65,536 bytes so become 64
 * KiB of data. Data that fills whole pages is faster to checksum, digest and write.
 */
export function computePacketSize(packetBytes: number, bytesPerChecksum: number): PacketSize {
  const chunks = Math.floor((packetBytes - MAX_PACKET_HEAD_BYTES) / (bytesPerChecksum + BYTES_PER_SUM));
  const rounded = Math.ceil(chunks / ROUND_CHUNKS) * ROUND_CHUNKS;
  return { bytesPerChecksum, chunks: Math.max(1, chunks < ROUND_CHUNKS ? chunks : rounded) };
}

/**
 * A packet that is being filled, and then sent until it is acknowledged, possibly again to another pipeline. Head,
 * checksums and data are in one piece of memory, so that it can be sent with one write.
 */
export class OutgoingPacket {
  /** Set when the packet is sent, so that the numbers rise in the order of sending. */
  seqno = 0;
  /** The position of the first data byte in the block. */
  readonly offsetInBlock: number;
  readonly last: boolean;
  sync = false;
  /** True when a failed pipeline may still be sending the packet. Then its memory is not reused. */
  abandoned = false;
  dataLength = 0;
  readonly buffer: Buffer;
  private readonly dataAt: number;
  private readonly capacity: number;
  private readonly bytesPerChecksum: number;
  private sealed: Buffer | undefined;

  /** @param capacity the most data bytes that the packet may take, up to the full size of a packet */
  constructor(buffer: Buffer, shape: PacketSize, offsetInBlock: number, capacity: number, last: boolean) {
    this.buffer = buffer;
    this.offsetInBlock = offsetInBlock;
    this.last = last;
    this.dataAt = dataStart(shape);
    this.capacity = capacity;
    this.bytesPerChecksum = shape.bytesPerChecksum;
  }

  /** The position in the block after the packet's data. */
  get endInBlock(): number {
    return this.offsetInBlock + this.dataLength;
  }

  get isFull(): boolean {
    return this.dataLength === this.capacity;
  }

  /** Copies as many of the `bytes` from `at` on as fit. Returns how many. */
  fill(bytes: Uint8Array, at: number): number {
    const length = Math.min(bytes.length - at, this.capacity - this.dataLength);
    const into = this.dataAt + this.dataLength;
    if (length === bytes.length) this.buffer.set(bytes, into);
    else this.buffer.set(bytes.subarray(at, at + length), into);
    this.dataLength += length;
    return length;
  }

  /** The last `length` bytes of its data. */
  tail(length: number): Buffer {
    const end = this.dataAt + this.dataLength;
    return this.buffer.subarray(end - length, end);
  }

  /** The complete packet as it is sent to the datanode. The first call computes the checksums. */
  bytes(): Buffer {
    if (this.sealed === undefined) {
      const checksumsLength = chunkCount(this.dataLength, this.bytesPerChecksum) * BYTES_PER_SUM;
      const checksumsAt = this.dataAt - checksumsLength;
      if (this.dataLength > 0) {
        computeChunkCrcs(this.buffer, this.dataAt, this.dataLength, this.bytesPerChecksum, this.buffer, checksumsAt);
      }
      const { seqno, offsetInBlock, dataLength, last, sync } = this;
      const headAt = checksumsAt - MAX_PACKET_HEAD_BYTES + (sync ? 0 : SYNC_FIELD_BYTES);
      writePacketHead(this.buffer, headAt, seqno, offsetInBlock, checksumsLength, dataLength, last, sync);
      this.sealed = this.buffer.subarray(headAt, this.dataAt + dataLength);
    }
    return this.sealed;
  }
}

/** A header with the sync flag is longer by this many bytes. */
const SYNC_FIELD_BYTES = 2;

function dataStart(shape: PacketSize): number {
  return MAX_PACKET_HEAD_BYTES + shape.chunks * BYTES_PER_SUM;
}

/**
 * The packet memory of this thread's closed streams. PERF: new memory for each small file would cause a full garbage collection
 * every 70 files.
 */
const spare = new SendBufferPool();

/** The memory for the packets of one stream. It is reused when they are acknowledged. */
export class OutgoingPacketPool {
  private readonly shape: PacketSize;
  private readonly free: Buffer[] = [];

  constructor(shape: PacketSize) {
    this.shape = shape;
  }

  take(): Buffer {
    const { chunks, bytesPerChecksum } = this.shape;
    return this.free.pop() ?? spare.take(dataStart(this.shape) + chunks * bytesPerChecksum);
  }

  give(packet: OutgoingPacket): void {
    if (!packet.abandoned) this.free.push(packet.buffer);
  }

  /** Leaves the memory of the acknowledged packets to later streams. The others may still be in a socket's queue. */
  release(): void {
    for (const buffer of this.free.splice(0)) spare.give(buffer);
  }
}

/** The packet that shows that this client is alive while there is nothing to write. */
export function createHeartbeatPacket(): Buffer {
  const shape = { bytesPerChecksum: 1, chunks: 0 };
  const packet = new OutgoingPacket(Buffer.alloc(MAX_PACKET_HEAD_BYTES), shape, 0, 0, false);
  packet.seqno = HEARTBEAT_SEQNO;
  return packet.bytes();
}

import { writePacketHead } from '@rfs/protocol/transfer';
import { type ChecksumFormat, checksumBytesForData, type ReadableReplica } from '../../store/index.js';
import type { Readahead } from './readahead.js';
import { checksumBytesToRead, readVerified, readVerifiedSync } from './verified-read.js';

/** The length of a packet's head. Our packets never request a sync, so it is always the same. */
const HEAD_BYTES = 31;
/** The space reserved before the first packet for the response to the request. */
const OPENING_BYTES = 64;
/** Copies to a destination aligned to a cache line are faster. */
const LINE_BYTES = 64;

/**
 * The memory for one packet. Head, checksums and data are in one piece, together with what comes before the first packet
 * and after the last one. So one write sends them without copying.
 */
export class PacketBuffer {
  readonly memory: Buffer;
  /** The number of the write that uses the memory. It is infinite until there is one. */
  usedUntil = 0;
  /** The pending disk read; null if the data is already in the buffer. */
  reading: Promise<void> | null = null;
  position = 0;
  dataLength = 0;
  private readonly format: ChecksumFormat;
  /** Where the data begins. The head and the checksums end there. */
  private readonly dataAt: number;
  private checksumsBytes = 0;

  /**
   * @param maxBytes the most data that it must hold
   * @param take returns memory of this length
   */
  constructor(format: ChecksumFormat, maxBytes: number, take: (bytes: number) => Buffer) {
    this.format = format;
    this.dataAt =
      Math.ceil((OPENING_BYTES + HEAD_BYTES + checksumBytesForData(format, maxBytes)) / LINE_BYTES) * LINE_BYTES;
    this.memory = take(this.dataAt + maxBytes + HEAD_BYTES);
  }

  /** The position in the replica after the data. */
  get endBytes(): number {
    return this.position + this.dataLength;
  }

  /** Reads the data at `position` into the slot and verifies it. Returns false if that would block. */
  readNow(replica: ReadableReplica, position: number, length: number): boolean {
    this.position = position;
    this.dataLength = length;
    this.checksumsBytes = checksumBytesToRead(replica, this.format, length);
    return length === 0 || readVerifiedSync(replica, position, this.data, this.checksums);
  }

  /** Like {@link readNow}, but waits for the disk if necessary. `reading` resolves when the read is done. */
  read(replica: ReadableReplica, position: number, length: number, readahead: Readahead): void {
    this.usedUntil = Number.POSITIVE_INFINITY;
    const isThere = this.readNow(replica, position, length);
    this.reading = isThere ? null : readVerified(replica, position, this.data, this.checksums, readahead);
    // This promise is awaited later. Until then, a failure must not count as an unhandled rejection.
    this.reading?.catch(() => undefined);
  }

  /**
   * The packet, ready to send.
   * @param opening the bytes to send before the packet
   * @param isEnd true when the empty packet that ends a transfer follows
   */
  packet(seqno: number, withChecksums: boolean, opening: Uint8Array, isEnd: boolean): Uint8Array {
    const { memory, dataAt, position, dataLength, endBytes } = this;
    const checksumsBytes = withChecksums ? this.checksumsBytes : 0;
    let start = dataAt;
    if (dataLength > 0) {
      start -= checksumsBytes + HEAD_BYTES;
      writePacketHead(memory, start, seqno, position, checksumsBytes, dataLength, false, false);
    }
    start -= opening.length;
    memory.set(opening, start);
    let end = dataAt + dataLength;
    if (isEnd) end = writePacketHead(memory, end, dataLength > 0 ? seqno + 1 : seqno, endBytes, 0, 0, true, false);
    return memory.subarray(start, end);
  }

  private get data(): Buffer {
    return this.memory.subarray(this.dataAt, this.dataAt + this.dataLength);
  }

  private get checksums(): Buffer {
    return this.memory.subarray(this.dataAt - this.checksumsBytes, this.dataAt);
  }
}

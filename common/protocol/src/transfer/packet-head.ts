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

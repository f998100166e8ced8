import { CRC32_POLYNOMIAL, CRC32C_POLYNOMIAL, CrcCombiner, combineCrcs } from '@rfs/base/checksum';
import { md5OfStream } from '@rfs/client/checksums';
import {
  type BlockChecksumOptionsProto,
  BlockChecksumTypeProto,
  type ChecksumTypeProto,
  type OpBlockChecksumProto,
  type OpBlockChecksumResponseProto,
} from '@rfs/protocol/messages';
import {
  type Block,
  type BlockFile,
  type ChecksumFormat,
  ChecksumType,
  CorruptReplica,
  META_HEADER_BYTES,
  type ReadableReplica,
  readFileRange,
} from '../../store/index.js';
import type { DataTransferDeps } from '../service.js';

/** A typical block has this many chunks. With small chunks, the checksums of a block may take gigabytes. */
const CHUNKS_AT_ONCE = 256 * 1024;
/** An internal block of 1 GiB with the smallest cells has this many. */
const MAX_CELLS = 1024 * 1024;

/**
 * The checksum of a replica, computed from the CRCs of its chunks
 * (BlockChecksumHelper.ReplicatedBlockChecksumComputer). It is either the MD5 of these CRCs, or the CRC of the whole
 * data. Only the data up to the block's length is included.
 */
export async function computeBlockChecksum(
  service: DataTransferDeps,
  block: Block,
  request: OpBlockChecksumProto,
): Promise<OpBlockChecksumResponseProto> {
  const replica = await service.readers.open(block, 0);
  try {
    const { format, view } = replica;
    const lengthBytes = Math.min(block.lengthBytes, replica.steadyBytes);
    const pieces = sumsUpTo(service, replica, lengthBytes);
    return {
      bytesPerCrc: format.bytesPerChecksum,
      crcPerBlock: format.type === ChecksumType.NULL ? 0 : Math.ceil(view.onDiskBytes / format.bytesPerChecksum),
      blockChecksum: await combineChunkChecksums(pieces, lengthBytes, format, request.blockChecksumOptions),
      crcType: format.type as ChecksumTypeProto,
      blockChecksumOptions: request.blockChecksumOptions,
    };
  } finally {
    await replica.close();
  }
}

/** The checksums of the first `lengthBytes` bytes. The last chunk may have more data after these. */
async function* sumsUpTo(
  { files }: DataTransferDeps,
  replica: ReadableReplica,
  lengthBytes: number,
): AsyncGenerator<Buffer> {
  const { format, meta } = replica;
  if (meta === null) return;
  const { bytesPerChecksum } = format;
  for (let chunk = 0; chunk * bytesPerChecksum < lengthBytes; chunk += CHUNKS_AT_ONCE) {
    if (chunk > 0) await new Promise<void>((resolve) => files.endOfIteration(resolve));
    const pieceBytes = Math.min(CHUNKS_AT_ONCE * bytesPerChecksum, lengthBytes - chunk * bytesPerChecksum);
    const checksums = await readExactly(
      meta,
      Math.ceil(pieceBytes / bytesPerChecksum) * 4,
      META_HEADER_BYTES + chunk * 4,
    );
    if (pieceBytes % bytesPerChecksum > 0) {
      const last = await replica.lastChunk(lengthBytes);
      if (last === null) throw new CorruptReplica(`the chunk at the end of ${lengthBytes} bytes is damaged`);
      checksums.writeUInt32BE(last.crc, checksums.length - 4);
    }
    yield checksums;
  }
}

/** The checksum of `lengthBytes` bytes that `options` specifies. `pieces` are the CRCs of their chunks. */
export function combineChunkChecksums(
  pieces: AsyncIterable<Buffer> | Iterable<Buffer>,
  lengthBytes: number,
  format: ChecksumFormat,
  options: BlockChecksumOptionsProto | undefined,
): Promise<Uint8Array> {
  if (options?.blockChecksumType !== BlockChecksumTypeProto.COMPOSITE_CRC) return md5OfStream(pieces);
  return compositeCrcs(pieces, lengthBytes, format, options.stripeLength ?? 0);
}

/**
 * The CRC of the data, combined from the CRCs of its chunks (CrcComposer). With `cellBytes` above 0, there is one CRC
 * for each cell instead.
 */
async function compositeCrcs(
  pieces: AsyncIterable<Buffer> | Iterable<Buffer>,
  lengthBytes: number,
  { type, bytesPerChecksum }: ChecksumFormat,
  cellBytes: number,
): Promise<Uint8Array> {
  if (type === ChecksumType.NULL) throw new Error('the replica has no checksums to combine');
  const partBytes = cellBytes > 0 && cellBytes < lengthBytes ? cellBytes : Math.max(1, lengthBytes);
  if (partBytes < lengthBytes && (partBytes % bytesPerChecksum > 0 || lengthBytes / partBytes > MAX_CELLS)) {
    throw new Error(`${lengthBytes} bytes in chunks of ${bytesPerChecksum} cannot be cut into cells of ${cellBytes}`);
  }
  const polynomial = type === ChecksumType.CRC32 ? CRC32_POLYNOMIAL : CRC32C_POLYNOMIAL;
  const shift = new CrcCombiner(bytesPerChecksum, polynomial);
  const crcs = Buffer.alloc(4 * Math.max(1, Math.ceil(lengthBytes / partBytes)));
  let doneBytes = 0;
  for await (const checksums of pieces) {
    for (let at = 0; at < checksums.length && doneBytes < lengthBytes;) {
      const leftBytes = Math.min(lengthBytes - doneBytes, partBytes - (doneBytes % partBytes));
      const whole = Math.min(Math.floor(leftBytes / bytesPerChecksum), (checksums.length - at) / 4);
      // Only the last chunk of all may be partial.
      const [chunks, bytes] = whole > 0 ? [whole, whole * bytesPerChecksum] : [1, leftBytes];
      const slot = 4 * Math.floor(doneBytes / partBytes);
      const crc = shift.fold(checksums, at, chunks);
      const before = crcs.readUInt32BE(slot);
      crcs.writeUInt32BE(before === 0 ? crc : combineCrcs(before, crc, bytes, polynomial), slot);
      at += 4 * chunks;
      doneBytes += bytes;
    }
  }
  return crcs;
}

async function readExactly(file: BlockFile, length: number, position: number): Promise<Buffer> {
  const bytes = await readFileRange(file, length, position);
  if (bytes.length < length) throw new Error(`the file ends at ${position + bytes.length}`);
  return bytes;
}

import { ByteReader } from '@rfs/base/bytes';
import { crc32c } from '@rfs/base/checksum';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient, DfsOutputStream, FileStatus } from '@rfs/client/dfs';
import { refusalError } from '@rfs/protocol/exceptions';

/** Called for each piece that is read. It may delay the next piece, or throw. */
export type BytesReadCallback = (count: number) => Promise<void>;

/** The bytes of a file from one position up to another. */
export interface FileByteRange {
  readonly client: DfsClient;
  readonly path: string;
  readonly fromBytes: number;
  readonly toBytes: number;
}

/** Writes the range to a stream, and closes that. Returns the CRC32C of the bytes. */
export async function copyRange(
  range: FileByteRange,
  out: DfsOutputStream,
  onBytes: BytesReadCallback,
): Promise<number> {
  try {
    const crc = await readRange(range, onBytes, (piece) => out.write(piece));
    await out.close();
    return crc;
  } finally {
    out.abort();
  }
}

/**
 * The CRC32C of the first bytes of a file, whatever its block size and erasure coding. The file is read only if its
 * datanodes cannot compute the checksum: when it is encrypted, is being written or has another type of checksum.
 */
export async function filePrefixCrc32c(
  client: DfsClient,
  file: FileStatus,
  lengthBytes: number,
  onBytes: BytesReadCallback,
): Promise<number> {
  const { path } = file;
  if (lengthBytes > 0 && !file.isEncrypted) {
    try {
      const { algorithm, bytes } = await client.fileChecksum(path, { lengthBytes, mode: 'COMPOSITE_CRC' });
      if (algorithm === 'COMPOSITE-CRC32C') return new ByteReader(bytes).uint32();
    } catch (error) {
      // Fall back to reading the file. If that fails too, its error is more informative.
      if (!(error instanceof FailureError)) throw error;
    }
  }
  return readRange({ client, path, fromBytes: 0, toBytes: lengthBytes }, onBytes);
}

async function readRange(
  { client, path, fromBytes, toBytes }: FileByteRange,
  onBytes: BytesReadCallback,
  take?: (piece: Uint8Array) => Promise<void>,
): Promise<number> {
  let crc = 0;
  let position = fromBytes;
  if (position === toBytes) return crc;
  for await (const piece of (await client.open(path)).stream(fromBytes, toBytes - fromBytes)) {
    crc = crc32c(piece, crc);
    position += piece.length;
    await take?.(piece);
    await onBytes(piece.length);
  }
  if (position !== toBytes) throw refusalError('IOException', `${path} ends after ${position} of ${toBytes} bytes`);
  return crc;
}

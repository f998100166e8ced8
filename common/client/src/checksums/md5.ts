import { createHash } from 'node:crypto';

/** The length of a new DataOutputBuffer. It doubles until its content fits. */
const MIN_BUFFER_BYTES = 32;

/**
 * The MD5 of the checksums of several blocks, for HDFS's file checksums. It covers Java's whole buffer, including the
 * zero padding after the checksums (FileChecksumHelper, BlockChecksumHelper). MD5 must not be used for security.
 */
export function md5OfChecksums(checksums: readonly Uint8Array[]): Uint8Array {
  const hash = createHash('md5');
  for (const checksum of checksums) hash.update(checksum);
  const usedBytes = checksums.reduce((bytes, checksum) => bytes + checksum.length, 0);
  let bufferBytes = MIN_BUFFER_BYTES;
  while (bufferBytes < usedBytes) bufferBytes *= 2;
  return hash.update(new Uint8Array(bufferBytes - usedBytes)).digest();
}

/** The MD5 of pieces that arrive one after another. */
export async function md5OfStream(pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<Uint8Array> {
  const hash = createHash('md5');
  for await (const piece of pieces) hash.update(piece);
  return hash.digest();
}

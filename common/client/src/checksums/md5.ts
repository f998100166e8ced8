import { createHash } from 'node:crypto';

/** The MD5 of `pieces` one after another, for HDFS's file checksums. It must not be used for security. */
export function md5(pieces: readonly Uint8Array[]): Uint8Array {
  const hash = createHash('md5');
  for (const piece of pieces) hash.update(piece);
  return hash.digest();
}

/** The same for pieces that arrive one after another. */
export async function md5OfStream(pieces: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const hash = createHash('md5');
  for await (const piece of pieces) hash.update(piece);
  return hash.digest();
}

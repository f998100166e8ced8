import { createHash } from 'node:crypto';
import { CHECKSUM_ALGORITHMS, type Checksum, type ChecksumAlgorithm, type ChecksumType } from './algorithms.js';

/** The ETag of a multipart object: the MD5 of the parts' MD5s, and their number. */
export function etagOfParts(etags: readonly string[]): string {
  const md5 = createHash('md5');
  for (const etag of etags) md5.update(Buffer.from(etag, 'hex'));
  return `${md5.digest().toString('hex')}-${etags.length}`;
}

/** The checksum of a multipart object, from the checksums (base64) of its parts. FULL_OBJECT needs a CRC. */
export async function checksumOfParts(
  algorithm: ChecksumAlgorithm,
  type: ChecksumType,
  parts: readonly { readonly value: string; readonly lengthBytes: number }[],
): Promise<Checksum> {
  const { start, bytes, polynomial } = CHECKSUM_ALGORITHMS[algorithm];
  if (type === 'COMPOSITE' || polynomial === undefined) {
    const hasher = await start();
    for (const { value } of parts) hasher.update(Buffer.from(value, 'base64'));
    return { algorithm, value: `${hasher.digest().toString('base64')}-${parts.length}` };
  }
  const field = new CrcField(polynomial, bytes * 8);
  let crc = 0n;
  for (const { value, lengthBytes } of parts) {
    crc = field.shift(crc, lengthBytes) ^ BigInt(`0x${Buffer.from(value, 'base64').toString('hex')}`);
  }
  return { algorithm, value: Buffer.from(crc.toString(16).padStart(bytes * 2, '0'), 'hex').toString('base64') };
}

/**
 * Polynomial arithmetic modulo the generator polynomial of a reflected CRC. Unlike `combineCrcs` of @rfs/base, it works
 * for 64 bits too.
 */
class CrcField {
  private readonly polynomial: bigint;
  private readonly one: bigint;
  /** x to the power of 8 * 2^i. */
  private readonly squares: bigint[];
  /** x to the power of 8 * length, by length. Most parts have the same length. */
  private readonly factors = new Map<number, bigint>();

  constructor(polynomial: bigint, bits: number) {
    this.polynomial = polynomial;
    this.one = 1n << BigInt(bits - 1);
    this.squares = [this.one >> 8n];
  }

  /** The contribution of `crc` to the CRC of data that continues for `lengthBytes` more bytes. */
  shift(crc: bigint, lengthBytes: number): bigint {
    let factor = this.factors.get(lengthBytes);
    if (factor === undefined) {
      factor = this.one;
      for (let rest = lengthBytes, bit = 0; rest > 0; rest = Math.floor(rest / 2), bit++) {
        this.squares[bit] ??= this.times(this.squares[bit - 1]!, this.squares[bit - 1]!);
        if (rest % 2 === 1) factor = this.times(factor, this.squares[bit]!);
      }
      this.factors.set(lengthBytes, factor);
    }
    return this.times(crc, factor);
  }

  private times(a: bigint, b: bigint): bigint {
    let product = 0n;
    for (let bit = this.one, term = b; bit > 0n; bit >>= 1n) {
      if (a & bit) product ^= term;
      term = term & 1n ? (term >> 1n) ^ this.polynomial : term >> 1n;
    }
    return product;
  }
}

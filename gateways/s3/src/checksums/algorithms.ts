import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { CRC32_POLYNOMIAL, CRC32C_POLYNOMIAL, crc32c } from '@rfs/base/checksum';
import type { IHasher } from 'hash-wasm';
import { S3Error } from '../errors/index.js';

/** Reflected (NVM Command Set Specification, "64b CRC"). */
const CRC64_POLYNOMIAL = 0x9a6c9329ac4bc9b5n;

export interface Hasher {
  update(bytes: Uint8Array): unknown;
  digest(): Buffer;
}

interface AlgorithmRow {
  readonly start: () => Hasher | Promise<Hasher>;
  readonly bytes: number;
  /** Set only for CRCs, for which the checksum of a whole object can be computed from the checksums of its parts. */
  readonly polynomial?: bigint;
}

export type ChecksumAlgorithm =
  'CRC32' | 'CRC32C' | 'CRC64NVME' | 'MD5' | 'SHA1' | 'SHA256' | 'SHA512' | 'XXHASH3' | 'XXHASH64' | 'XXHASH128';

/** The algorithms of `x-amz-checksum-*`. */
export const CHECKSUM_ALGORITHMS: Readonly<Record<ChecksumAlgorithm, AlgorithmRow>> = {
  CRC32: { start: () => crcHasher(crc32), bytes: 4, polynomial: BigInt(CRC32_POLYNOMIAL >>> 0) },
  CRC32C: { start: () => crcHasher(crc32c), bytes: 4, polynomial: BigInt(CRC32C_POLYNOMIAL >>> 0) },
  CRC64NVME: {
    start: () => wasmHasher((wasm) => wasm.createCRC64(CRC64_POLYNOMIAL.toString(16))),
    bytes: 8,
    polynomial: CRC64_POLYNOMIAL,
  },
  MD5: { start: () => createHash('md5'), bytes: 16 },
  SHA1: { start: () => createHash('sha1'), bytes: 20 },
  SHA256: { start: () => createHash('sha256'), bytes: 32 },
  SHA512: { start: () => createHash('sha512'), bytes: 64 },
  XXHASH3: { start: () => wasmHasher((wasm) => wasm.createXXHash3()), bytes: 8 },
  XXHASH64: { start: () => wasmHasher((wasm) => wasm.createXXHash64()), bytes: 8 },
  XXHASH128: { start: () => wasmHasher((wasm) => wasm.createXXHash128()), bytes: 16 },
};

export interface Checksum {
  readonly algorithm: ChecksumAlgorithm;
  /** Base64. A composite checksum, which is that of the parts' checksums, ends with `-` and the number of parts. */
  readonly value: string;
}

export type ChecksumType = 'COMPOSITE' | 'FULL_OBJECT';

/** What identifies the content of an object or a part. */
export interface ContentDigest {
  /** Without quotes. */
  readonly etag: string;
  readonly checksum?: Checksum | undefined;
}

export function isChecksumAlgorithm(name: string): name is ChecksumAlgorithm {
  return Object.hasOwn(CHECKSUM_ALGORITHMS, name);
}

/** The algorithm with this name, in any case. Throws InvalidRequest. */
export function parseChecksumAlgorithm(name: string): ChecksumAlgorithm {
  const algorithm = name.toUpperCase();
  if (isChecksumAlgorithm(algorithm)) return algorithm;
  throw new S3Error(
    'InvalidRequest',
    `The checksum algorithm must be one of ${Object.keys(CHECKSUM_ALGORITHMS).join(', ')}.`,
  );
}

/** True when the text is the base64 of a digest of this algorithm. */
export function isWellFormedDigest(algorithm: ChecksumAlgorithm, text: string): boolean {
  const bytes = Buffer.from(text, 'base64');
  return bytes.length === CHECKSUM_ALGORITHMS[algorithm].bytes && bytes.toString('base64') === text;
}

export function checksumTypeOf({ value }: Checksum): ChecksumType {
  return value.includes('-') ? 'COMPOSITE' : 'FULL_OBJECT';
}

export function md5Hex(text: string): string {
  return createHash('md5').update(text).digest('hex');
}

/** Computes the ETag and a checksum of bytes as they pass. */
export class EtagAndChecksumHasher {
  private readonly algorithm: ChecksumAlgorithm | undefined;
  private readonly md5 = createHash('md5');
  private readonly hasher: Hasher | undefined;

  private constructor(algorithm: ChecksumAlgorithm | undefined, hasher: Hasher | undefined) {
    this.algorithm = algorithm;
    this.hasher = hasher;
  }

  static async start(algorithm: ChecksumAlgorithm | undefined): Promise<EtagAndChecksumHasher> {
    return new EtagAndChecksumHasher(algorithm, algorithm && (await CHECKSUM_ALGORITHMS[algorithm].start()));
  }

  update(bytes: Uint8Array): void {
    this.md5.update(bytes);
    this.hasher?.update(bytes);
  }

  digest(): ContentDigest {
    const { algorithm, hasher } = this;
    const checksum = algorithm && hasher && { algorithm, value: hasher.digest().toString('base64') };
    return { etag: this.md5.digest('hex'), checksum };
  }
}

function crcHasher(next: (bytes: Uint8Array, crc: number) => number): Hasher {
  let crc = 0;
  return {
    update: (bytes) => {
      if (bytes.length > 0) crc = next(bytes, crc) >>> 0;
    },
    digest: () => Buffer.from(crc.toString(16).padStart(8, '0'), 'hex'),
  };
}

/** For the algorithms that Node.js lacks. The library is loaded at its first use. */
async function wasmHasher(create: (wasm: typeof import('hash-wasm')) => Promise<IHasher>): Promise<Hasher> {
  // The package is CommonJS, so in the bundle of a worker it has only a default export.
  const hasher = await create((await import('hash-wasm')).default);
  return { update: (bytes) => hasher.update(bytes), digest: () => Buffer.from(hasher.digest('binary')) };
}

import { createCipheriv } from 'node:crypto';

/** OpenSSL's names of Hadoop's cipher suites, for a key of so many bits. */
export const OPENSSL_CIPHERS: ReadonlyMap<string, (bits: number) => string | undefined> = new Map([
  ['AES/CTR/NoPadding', (bits) => ([128, 192, 256].includes(bits) ? `aes-${bits}-ctr` : undefined)],
  ['SM4/CTR/NoPadding', (bits) => (bits === 128 ? 'sm4-ctr' : undefined)],
]);

/** What encrypts and decrypts one file. */
export interface FileEncryptionKey {
  /** A value of `OPENSSL_CIPHERS`. */
  readonly algorithm: string;
  readonly key: Uint8Array;
  /** The 16-byte initial counter value, for the file's first cipher block. */
  readonly iv: Uint8Array;
}

const BLOCK_BYTES = 16;

/**
 * Returns a function that encrypts the bytes of a file from `position` on, piece by piece, into new memory. In counter
 * mode, decrypting is the same. The counter is the IV plus the number of the block, in 128 bits (CryptoCodec.calculateIV).
 */
export function createCipherAtOffset(
  { algorithm, key, iv }: FileEncryptionKey,
  position: number,
): (bytes: Uint8Array) => Uint8Array {
  const first = BigInt(`0x${Buffer.from(iv).toString('hex')}`);
  const counter = BigInt.asUintN(8 * BLOCK_BYTES, first + BigInt(Math.floor(position / BLOCK_BYTES)));
  const cipher = createCipheriv(
    algorithm,
    key,
    Buffer.from(counter.toString(16).padStart(2 * BLOCK_BYTES, '0'), 'hex'),
  );
  cipher.update(new Uint8Array(position % BLOCK_BYTES));
  return (bytes) => cipher.update(bytes);
}

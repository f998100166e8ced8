import { StoreCorruption, type StoreReader } from '@rfs/base/store';
import { appendRowChecksum, ROW_CHECKSUM_BYTES, readRowChecksum, rowChecksum } from './row-checksum.js';

/**
 * The key of the store's digest: the sum of the checksums of all other rows. The sum does not depend on the order of
 * the writes, and each transaction updates it (AdHash; Bellare and Micciancio, 1997).
 */
export const STORE_DIGEST_KEY = Uint8Array.of(0);
/** The rows that the digest covers begin here, and end before `DIGEST_RANGE_END_KEY`. */
export const DIGEST_RANGE_START_KEY = Uint8Array.of(0, 0);
export const DIGEST_RANGE_END_KEY = Uint8Array.of(0xff);
export const MAX_ROW_KEY_BYTES = 511;

const MODULUS = 2 ** (8 * ROW_CHECKSUM_BYTES);

/** Adds a checksum to a digest, or removes a negated one. */
export function addToStoreDigest(digest: number, checksum: number): number {
  const sum = digest + checksum;
  return sum < 0 ? sum + MODULUS : sum >= MODULUS ? sum - MODULUS : sum;
}

/** How far a scrub has come. */
export interface ScrubPosition {
  /** The key of the next row. */
  readonly key: Uint8Array;
  /** The digest of the rows below `key`. Writes keep it current, so a scrub needs no snapshot. */
  digest: number;
}

/** The stored value of the digest's row. It includes the position of a scrub, which is only valid for the same rows. */
export function encodeDigestRow(digest: number, scrub: ScrubPosition | null = null): Buffer {
  const digestAt = scrub === null ? 0 : scrub.key.length + ROW_CHECKSUM_BYTES;
  const value = Buffer.allocUnsafe(digestAt + ROW_CHECKSUM_BYTES);
  if (scrub !== null) {
    value.set(scrub.key);
    value.writeUIntBE(scrub.digest, scrub.key.length, ROW_CHECKSUM_BYTES);
  }
  value.writeUIntBE(digest, digestAt, ROW_CHECKSUM_BYTES);
  return appendRowChecksum(STORE_DIGEST_KEY, value);
}

/** The position that a verified store has recorded; null if no scrub was under way. */
export function readRecordedScrubPosition(store: StoreReader): ScrubPosition | null {
  const value = store.get(STORE_DIGEST_KEY)?.subarray(0, -ROW_CHECKSUM_BYTES);
  if (value === undefined || value.length <= ROW_CHECKSUM_BYTES) return null;
  return { key: Uint8Array.from(value.subarray(0, -ROW_CHECKSUM_BYTES)), digest: readRowChecksum(value) };
}

/** The digest that a verified store has recorded; 0 for an empty one. */
export function readRecordedStoreDigest(store: StoreReader): number {
  const value = store.get(STORE_DIGEST_KEY);
  return value === undefined ? 0 : readRowChecksum(value);
}

/** Computes the digest of any store from its rows, in one synchronous scan. */
export function computeStoreDigest(store: StoreReader): number {
  let digest = 0;
  store.range(DIGEST_RANGE_START_KEY, DIGEST_RANGE_END_KEY, (key, value) => {
    digest = addToStoreDigest(digest, rowChecksum(key, value));
    return true;
  });
  return digest;
}

/** The damage of a store whose rows are intact, but do not add up to its digest. */
export function storeDigestMismatchError(): StoreCorruption {
  return new StoreCorruption('rows are missing or outdated');
}

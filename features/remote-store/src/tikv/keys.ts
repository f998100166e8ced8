import { MalformedBytes } from '@rfs/base/bytes';

/** The first of all keys. As the end of a range it means "no end". */
export const EMPTY_KEY: Uint8Array = new Uint8Array(0);

/** The keys from `start` (included) to `end` (excluded). */
export interface KeyRange {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}

export function isKeyBeforeRangeEnd(key: Uint8Array, end: Uint8Array): boolean {
  return end.length === 0 || Buffer.compare(key, end) < 0;
}

export function rangeContainsKey({ start, end }: KeyRange, key: Uint8Array): boolean {
  return Buffer.compare(start, key) <= 0 && isKeyBeforeRangeEnd(key, end);
}

export function intersectKeyRanges(a: KeyRange, b: KeyRange): KeyRange {
  return {
    start: Buffer.compare(a.start, b.start) > 0 ? a.start : b.start,
    end: a.end.length > 0 && isKeyBeforeRangeEnd(a.end, b.end) ? a.end : b.end,
  };
}

const GROUP_BYTES = 8;

/**
 * The memcomparable format, in which PD has the keys of regions: groups of 8 bytes, each followed by 255 minus the number
 * of zeros that fill it up. The last group has at least one such zero.
 */
export function encodeMemcomparableKey(key: Uint8Array): Uint8Array {
  const groups = Math.floor(key.length / GROUP_BYTES) + 1;
  const encoded = new Uint8Array(groups * (GROUP_BYTES + 1));
  for (let group = 0; group < groups; group++) {
    const bytes = key.subarray(group * GROUP_BYTES, (group + 1) * GROUP_BYTES);
    encoded.set(bytes, group * (GROUP_BYTES + 1));
    encoded[group * (GROUP_BYTES + 1) + GROUP_BYTES] = 255 - (GROUP_BYTES - bytes.length);
  }
  return encoded;
}

/** The reverse of {@link encodeMemcomparableKey}. An empty key stays empty. Throws MalformedBytes. */
export function decodeMemcomparableKey(encoded: Uint8Array = EMPTY_KEY): Uint8Array {
  if (encoded.length === 0) return EMPTY_KEY;
  const padded = encoded.filter((_, at) => at % (GROUP_BYTES + 1) !== GROUP_BYTES);
  const key = padded.subarray(0, padded.length - (255 - encoded.at(-1)!));
  if (Buffer.compare(encodeMemcomparableKey(key), encoded) === 0) return key;
  throw new MalformedBytes('A region of TiKV has a raw key. rfs needs a cluster that is used only with transactions');
}

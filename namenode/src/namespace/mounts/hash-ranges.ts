import type { OwnedRange } from '../../generated/mounts.js';

/** The size of the hash space for names. */
const HASH_COUNT = 1 << 16;

/**
 * The hash that determines the owner of an entry of a shared directory: FNV-1a over UTF-16, mixed as in MurmurHash3.
 * Stored mount tables depend on this function.
 */
function hashOfName(name: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35) >>> 16;
}

/** The range that covers all entries of a directory. */
export function fullHashRange(owner: number): OwnedRange {
  return { first: 0, end: HASH_COUNT, owner };
}

export function isFullHashRange({ first, end }: OwnedRange): boolean {
  return first === 0 && end === HASH_COUNT;
}

export function isNameInHashRange({ first, end }: OwnedRange, name: string): boolean {
  const hash = hashOfName(name);
  return hash >= first && hash < end;
}

export function hashRangesOverlap(a: OwnedRange, b: OwnedRange): boolean {
  return a.first < b.end && b.first < a.end;
}

/** The owner of the entry `name`, by the ranges of its directory. */
export function findOwningNameservice(ranges: readonly OwnedRange[], name: string): number {
  const hash = ranges.length === 1 ? 0 : hashOfName(name);
  return (ranges.find(({ end }) => hash < end) as OwnedRange).owner;
}

/** The ranges of a directory after `given` is assigned to its owner. Adjacent ranges with the same owner are merged. */
export function assignHashRange(ranges: readonly OwnedRange[], given: OwnedRange): OwnedRange[] {
  const before = ranges.map((range) => ({ ...range, end: Math.min(range.end, given.first) }));
  const after = ranges.map((range) => ({ ...range, first: Math.max(range.first, given.end) }));
  const joined: OwnedRange[] = [];
  for (const range of [...before, given, ...after].filter(({ first, end }) => first < end)) {
    const last = joined.at(-1);
    if (last?.owner === range.owner) joined[joined.length - 1] = { ...last, end: range.end };
    else joined.push(range);
  }
  return joined;
}

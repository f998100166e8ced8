import type { Random } from '@rfs/base/env';
import { LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import type { Store } from '@rfs/base/store';
import { seededRandom } from '@rfs/base/system';
import * as fc from 'fast-check';
import { NamespaceImportLoader } from './loading/loader.js';
import { setLastTokenSequenceNumber } from './tokens/delegation-tokens.js';

/** The last number that each counter of a filesystem has issued. */
export interface NamespaceCounters {
  readonly index: number;
  readonly term: number;
  readonly inodeId: number;
  readonly blockId: number;
  readonly stamp: number;
  readonly snapshot: number;
  readonly token: number;
}

/** The counters of an old filesystem. Each is so close to a power of two that a short test crosses it. */
export function drawOldCounters(random: Random): NamespaceCounters {
  const justBelow = (minBits: number, maxBits: number, distance: number): number => {
    // A field of 32 bits overflows at the first two powers, and the last power exceeds every field that is too small.
    const choices = [minBits, minBits + 1, maxBits, minBits + random.below(maxBits - minBits + 1)];
    return 2 ** choices[random.below(choices.length)]! - 1 - random.below(distance);
  };
  return {
    index: justBelow(31, 52, 200),
    term: justBelow(31, 52, 3),
    inodeId: justBelow(31, 52, 30),
    // Block groups are numbered from the last reserved id on, and each takes 2^4 ids.
    blockId: justBelow(31, 48, 10) + random.below(2) * LAST_RESERVED_BLOCK_ID,
    stamp: justBelow(31, 52, 10),
    snapshot: justBelow(15, 27, 4),
    token: justBelow(31, 32, 3) | 0,
  };
}

/** `drawOldCounters` for property tests. */
export const randomOldCounters = fc.noShrink(fc.nat()).map((seed) => drawOldCounters(seededRandom(seed)));

/** Advances the counters in the store of a new filesystem, as a migration does. */
export function advanceCounters(store: Store, counters: NamespaceCounters): void {
  const loader = new NamespaceImportLoader(store);
  loader.transaction(() => {
    loader.advanceTo(counters.index);
    loader.view.state.appliedTerm = counters.term;
    loader.reserve(counters);
    loader.skipSnapshotsTo(counters.snapshot);
    setLastTokenSequenceNumber(loader.view.writer, counters.token);
    loader.startEvents();
  });
}

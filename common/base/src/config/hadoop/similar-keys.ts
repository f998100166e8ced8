import { minOf } from '../../collections/index.js';

/** A key with more differences than this is not a typing mistake. */
const MAX_DIFFERENCES = 2;
/** The minimum key length for suggestions. In shorter keys, two differences are too large a share. */
const SHORTEST = 8;

/** The key in `known` that the user most likely meant by `key`; undefined when none is similar. */
export function findSimilarKey(key: string, known: Iterable<string>): string | undefined {
  if (key.length < SHORTEST) return undefined;
  let best: string | undefined;
  let fewest = MAX_DIFFERENCES + 1;
  for (const candidate of known) {
    if (Math.abs(candidate.length - key.length) >= fewest) continue;
    const count = editDistance(key, candidate, fewest);
    if (count >= fewest) continue;
    best = candidate;
    fewest = count;
  }
  return best;
}

/**
 * The number of letters to add, remove or change (Levenshtein distance). Returns `enough` when there are that many or
 * more.
 */
export function editDistance(a: string, b: string, enough: number): number {
  let before = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const changed = before[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      row.push(Math.min(changed, before[j]! + 1, row[j - 1]! + 1));
    }
    if (minOf(row) >= enough) return enough;
    before = row;
  }
  return before[b.length]!;
}

import type { Random } from '@rfs/base/env';

/** The kinds of faults or jobs that occur in a world. All others are absent (swarm testing, Groce et al. 2012). */
export type Mix<K extends string> = ReadonlyMap<K, { readonly weight: number; readonly isHeavy: boolean }>;

const HEAVY_ONE_IN = 12;

/**
 * Makes each kind absent, ordinary or heavy. A quarter to three quarters of the kinds that are not heavy are absent.
 * @param weights the ordinary weight of each kind
 * @param heavy gives the weight of a heavy kind
 * @param needed these kinds are never absent
 */
export function drawMix<K extends string>(
  random: Random,
  weights: readonly (readonly [K, number])[],
  heavy: (weight: number) => number,
  needed: readonly K[] = [],
): Mix<K> {
  const absentQuarters = 1 + random.below(3);
  return new Map(
    weights.flatMap(([kind, weight]) => {
      // With a fork for each kind, a new kind leaves the others as they are.
      const own = random.fork(kind);
      const isHeavy = own.below(HEAVY_ONE_IN) === 0;
      if (!isHeavy && own.below(4) < absentQuarters && !needed.includes(kind)) return [];
      return [[kind, { weight: isHeavy ? heavy(weight) : weight, isHeavy }] as const];
    }),
  );
}

/** Draws a kind by its weight; undefined if the mix has none. */
export function drawKind<K extends string>(random: Random, mix: Mix<K>): K | undefined {
  let total = 0;
  for (const { weight } of mix.values()) total += weight;
  let left = total > 0 ? random.below(total) : 0;
  for (const [kind, { weight }] of mix) {
    left -= weight;
    if (left < 0) return kind;
  }
  return undefined;
}

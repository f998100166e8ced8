/** A deterministic pseudo-random generator of numbers from 0 to 1. */
export function createSeededRandom(seed: number): () => number {
  // Neighbouring seeds shall not give neighbouring numbers.
  let state = Math.imul(seed, 2_654_435_761) ^ (seed >>> 7);
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

export const TIB = 2 ** 40;
export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

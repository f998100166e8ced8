/** The limits of an exponential backoff. */
export interface Backoff {
  /** The delay after the first failure. It doubles with each further failure. */
  readonly firstMs: number;
  readonly maxMs: number;
}

/** No limit is this many doublings away. A larger power could be infinite, which gives NaN if `firstMs` is 0. */
const MAX_DOUBLINGS = 64;

/** The delay in ms after `failures` consecutive failures; 0 if there were none. */
export function backoffDelayMs({ firstMs, maxMs }: Backoff, failures: number): number {
  return failures < 1 ? 0 : Math.min(maxMs, firstMs * 2 ** Math.min(failures - 1, MAX_DOUBLINGS));
}

import type { Random } from '../env/index.js';
import { type Backoff, backoffDelayMs } from '../failure/index.js';

/** The response of a collector. */
export interface CollectorResponse {
  readonly status: number;
  /** The header Retry-After: seconds, or a date. */
  readonly retryAfter: string | undefined;
  readonly body: Uint8Array;
}

export const MAX_ATTEMPTS = 5;
/** A collector may ask for more, but the queue of spans overflows meanwhile. */
export const MAX_RETRY_DELAY_MS = 60_000;
const BACKOFF: Backoff = { firstMs: 1000, maxMs: MAX_RETRY_DELAY_MS };
/** OTLP forbids a retry after any other status. */
const RETRIABLE_STATUSES = [429, 502, 503, 504];

/**
 * The delay in ms before a batch is sent again, or undefined if it is not (OTLP/HTTP: "Failures" and "Throttling").
 * @param attempts how often the batch was sent
 * @param nowMs since the epoch
 */
export function retryDelayMs(
  response: CollectorResponse | Error,
  attempts: number,
  nowMs: number,
  random: Random,
): number | undefined {
  const { status, retryAfter = '' } = response instanceof Error ? { status: undefined } : response;
  if (attempts >= MAX_ATTEMPTS || (status !== undefined && !RETRIABLE_STATUSES.includes(status))) return undefined;
  const backoffMs = backoffDelayMs(BACKOFF, attempts);
  const askedMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - nowMs;
  return Math.min(Math.max(askedMs || 0, backoffMs) + random.below(backoffMs / 2), MAX_RETRY_DELAY_MS);
}

import type { Failure } from '@rfs/base/failure';
import { parseCounter } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { FastifyRequest } from 'fastify';

/** The range of events that a request asks for. */
export interface ChangeFeedRange {
  readonly below: string;
  /** The index of the first event, by nameservice. A missing index means the oldest retained event. */
  readonly from: readonly number[] | 'now';
  readonly follows: boolean;
}

/**
 * Parses the requested range. The last event id that a reconnecting client sends takes precedence over the query, which
 * stays the same.
 */
export function parseChangeFeedRange(
  { query, headers }: FastifyRequest,
  nameserviceCount: number,
): ChangeFeedRange | Failure {
  const { path = '/', from, after, follow = 'true' } = query as Readonly<Record<string, unknown>>;
  if (typeof path !== 'string' || !path.startsWith('/')) return invalid('path', 'an absolute path');
  if (follow !== 'true' && follow !== 'false') return invalid('follow', 'true or false');
  const first = from === undefined || from === 'now' ? from : indexesIn(from, 1);
  if (first === null) return invalid('from', 'the index of an event, or "now"');
  const last = headers['last-event-id'] || after;
  const seen = last === undefined ? undefined : indexesIn(last, nameserviceCount);
  if (seen === null) return invalid('after', 'the index or the position of an event');
  const below = path.replace(/\/+/g, '/').replace(/\/$/, '');
  return { below, from: seen?.map((index) => index + 1) ?? first ?? [], follows: follow === 'true' };
}

/** Up to `limit` numbers with dots between them; null for anything else. */
function indexesIn(text: unknown, limit: number): number[] | null {
  const words = typeof text === 'string' ? text.split('.') : [''];
  return words.length <= limit && words.every((word) => parseCounter(word) !== undefined) ? words.map(Number) : null;
}

function invalid(name: string, expected: string): Failure {
  return failure('IllegalArgumentException', `Invalid value for ${name}: it must be ${expected}`);
}

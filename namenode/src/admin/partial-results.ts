import { failure } from '@rfs/protocol/exceptions';

/** The refusal of a nameservice to return its partial result, because the ownership of paths has changed. */
export const PATH_OWNERSHIP_CHANGED_REFUSAL = failure(
  'RetriableException',
  'Entries below this path moved to another nameservice during the operation. Try again when "rfs federation status" shows no move',
  'OWNERS_CHANGED',
);

/**
 * Parses a nameservice's partial result, which has one JSON value per line. Yields the values in batches as they
 * arrive.
 */
export async function* parseJsonLines<Line>(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Line[], void> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of bytes) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    if (lines.length > 0) yield lines.map((line) => JSON.parse(line) as Line);
  }
}

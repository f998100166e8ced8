import { withLineFeeds } from './line-ends.js';

/** A line that contains what was searched for. Of a long line, it has only the surroundings of the first match. */
export interface MatchingLine {
  /** The first line is 1. */
  readonly line: number;
  readonly before: string;
  readonly found: string;
  readonly after: string;
}

const CONTEXT_CHARACTERS = 300;

/** Finds the lines that contain a text, in upper or lower case. It needs little memory, however long the lines are. */
export async function* findMatchingLines(chunks: AsyncIterable<string>, wanted: string): AsyncGenerator<MatchingLine> {
  const pattern = new RegExp(wanted.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'), 'i');
  let line = 1;
  let reported = 0;
  /** The end of the line that is not complete yet. */
  let rest = '';
  const matchIn = (text: string): MatchingLine[] => {
    const at = reported === line ? -1 : text.search(pattern);
    if (at < 0) return [];
    reported = line;
    const end = at + wanted.length;
    const before = text.slice(Math.max(0, at - CONTEXT_CHARACTERS), at);
    return [{ line, before, found: text.slice(at, end), after: text.slice(end, end + CONTEXT_CHARACTERS) }];
  };
  const keptCharacters = 2 * CONTEXT_CHARACTERS + wanted.length;
  for await (const chunk of chunks) {
    const joined = rest + chunk;
    // A CR at the end may be the first half of a CRLF.
    const held = joined.endsWith('\r') ? '\r' : '';
    const lines = withLineFeeds(joined.slice(0, joined.length - held.length)).split('\n');
    rest = lines.pop() + held;
    for (const text of lines) {
      for (const match of matchIn(text)) yield match;
      line++;
    }
    if (rest.length > 10 * keptCharacters) {
      yield* matchIn(rest);
      rest = rest.slice(-keptCharacters);
    }
  }
  yield* matchIn(rest.replace(/\r$/, ''));
}

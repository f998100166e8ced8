import Papa from 'papaparse';
import { withLineFeeds } from './line-ends.js';

/** The separators that are recognized, with their names. */
export const SEPARATORS: Readonly<Record<string, string>> = { ',': 'comma', ';': 'semicolon', '\t': 'tab', '|': 'bar' };

/** The line by which Excel states the separator. */
const SEPARATOR_LINE = /^"?sep=(.)"?\n/i;

export interface CsvRows {
  readonly rows: readonly (readonly string[])[];
  readonly separator: string;
  /** What is wrong with the quotes of a row. */
  readonly problem: string | undefined;
}

/**
 * Splits CSV text into rows, and leaves out empty lines.
 * @param isWhole false if the text was cut. Its last row is then left out
 * @param separator by default, the one that the text states or appears to have
 */
export function parseCsvRows(text: string, isWhole: boolean, separator?: string): CsvRows {
  const lines = withLineFeeds(text);
  const [statement = '', stated] = SEPARATOR_LINE.exec(lines) ?? [];
  const body = lines.slice(statement.length);
  const { data, errors, meta } = Papa.parse<string[]>(body, {
    delimiter: separator ?? stated ?? '',
    delimitersToGuess: separatorsInHeader(body),
    newline: '\n',
    skipEmptyLines: true,
  });
  const error = errors.find(({ code }) => code === 'InvalidQuotes' || (code === 'MissingQuotes' && isWhole));
  const problem = error && `Row ${(error.row ?? 0) + 1} of the file: ${error.message}.`;
  return { rows: isWhole ? data : data.slice(0, -1), separator: meta.delimiter, problem };
}

/** The separators in the first line, outside quotes. A comma before a space is punctuation. Without any, all are possible. */
function separatorsInHeader(text: string): string[] {
  const header = (/^("[^"]*"|[^\n])*/.exec(text)?.[0] ?? '').replace(/"[^"]*"|, /g, '');
  const found = Object.keys(SEPARATORS).filter((separator) => header.includes(separator));
  return found.length > 0 ? found : Object.keys(SEPARATORS);
}

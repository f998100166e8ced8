import { compareUtf8 } from '@rfs/base/bytes';
import { parseJsonLines } from '@rfs/namenode/admin';
import { remainingRowCapacity } from '../tables/table.js';
import type { TableWriter } from '../writer.js';
import { type Column, type ColumnDefinition, DictionaryColumn, NumberColumn, TextColumn } from './column.js';
import type { Row } from './partial-export-writer.js';

/** The columns that are summed across nameservices for a shared directory. */
const SUMS: ReadonlySet<string> = new Set(['entries', 'files', 'directories', 'length', 'space']);

/** A cursor over one nameservice's partial result. The first value of each row is the path. */
class Part {
  private readonly lines: AsyncIterator<Row[], void>;
  private rows: Row[] = [];
  private at = 0;

  constructor(bytes: AsyncIterable<Uint8Array>) {
    this.lines = parseJsonLines<Row>(bytes);
  }

  /** Undefined at the end. */
  get row(): Row | undefined {
    return this.rows[this.at];
  }

  /** Goes to the next row. PERF: it returns a promise only if it must wait. */
  advance(): Promise<void> | undefined {
    if (++this.at < this.rows.length) return undefined;
    return this.lines.next().then(({ value }) => {
      this.rows = value ?? [];
      this.at = 0;
    });
  }
}

/**
 * Merges the partial results of several nameservices into one table, in path order. Returns the number of rows.
 * @param wanted the column names; undefined means all. The partial results have these columns and the path.
 */
export async function* mergePartialExports(
  sources: readonly AsyncIterable<Uint8Array>[],
  wanted: readonly string[] | undefined,
  openWriter: (columns: readonly Column[]) => TableWriter,
  tableFacts: Readonly<Record<string, string>>,
): AsyncGenerator<Uint8Array, number> {
  const parts = sources.map((bytes) => new Part(bytes));
  let facts: ColumnDefinition[] = [];
  for (const part of parts) {
    await part.advance();
    facts = part.row as unknown as ColumnDefinition[];
    await part.advance();
  }
  const columns = facts.map(columnFor);
  const writer = openWriter(columns.filter((column) => wanted?.includes(column.facts.name) ?? true));
  const flush = (): Uint8Array => {
    const bytes = writer.group();
    for (const column of columns) column.clear();
    return bytes;
  };
  let rows = 0;
  for (let first = leastOf(parts); first.length > 0; first = leastOf(parts)) {
    const row = first.map((part) => part.row as Row).reduce((some, more) => joined(facts, some, more));
    for (const [at, column] of columns.entries()) add(column, row[at] ?? null);
    for (const part of first) {
      const reading = part.advance();
      if (reading !== undefined) await reading;
    }
    rows++;
    if (remainingRowCapacity(columns, writer.groupTextBytes) <= 0) yield flush();
  }
  if ((columns[0] as Column).rows > 0) yield flush();
  yield writer.end(tableFacts);
  return rows;
}

/** The partial results whose current row has the smallest path. Only a shared directory occurs in several. */
function leastOf(parts: readonly Part[]): Part[] {
  let least: Part[] = [];
  for (const part of parts) {
    if (part.row === undefined) continue;
    const order = least[0] === undefined ? -1 : compareUtf8(part.row[0] as string, least[0].row?.[0] as string);
    if (order < 0) least = [part];
    else if (order === 0) least.push(part);
  }
  return least;
}

function joined(facts: readonly ColumnDefinition[], some: Row, more: Row): Row {
  return facts.map(({ name }, at) => {
    const [a = null, b = null] = [some[at], more[at]];
    if (typeof a !== 'number' || typeof b !== 'number') return a ?? b;
    return SUMS.has(name) ? a + b : Math.max(a, b);
  });
}

function columnFor(facts: ColumnDefinition): Column {
  if (facts.kind === 'text') return new TextColumn(facts);
  return facts.kind === 'word' ? new DictionaryColumn(facts) : new NumberColumn(facts);
}

function add(column: Column, value: Row[number]): void {
  if (column instanceof NumberColumn) column.add((value as number | null) ?? Number.NaN);
  else if (column instanceof DictionaryColumn) column.add(value as string | null);
  else {
    const bytes = Buffer.from(value as string);
    column.add(bytes, 0, bytes.length);
  }
}

import { ByteWriter } from '@rfs/base/bytes';
import { type Column, NO_WORD, NumberColumn, TextColumn, WordColumn } from '../columns/column.js';
import { LINES_GROUP_TEXT_BYTES, type TableWriter } from '../writer.js';

const QUOTE = 0x22;
/** 1 for the bytes that JSON must escape: control characters, the quote and the backslash. */
const ESCAPED = Uint8Array.from({ length: 256 }, (_, byte) => Number(byte < 0x20 || byte === QUOTE || byte === 0x5c));

/** Writes each row as a JSON object in a line of its own. */
export class JsonLinesWriter implements TableWriter {
  readonly groupTextBytes = LINES_GROUP_TEXT_BYTES;
  private readonly columns: readonly Column[];
  private readonly out = new ByteWriter(1 << 20);

  constructor(columns: readonly Column[]) {
    this.columns = columns;
  }

  group(): Uint8Array {
    const { columns, out } = this;
    const keys = columns.map(({ facts }, at) => `${at === 0 ? '{' : ','}${JSON.stringify(facts.name)}:`);
    const rows = (columns[0] as Column).rows;
    for (let row = 0; row < rows; row++) {
      for (const [at, column] of columns.entries()) {
        out.utf8(keys[at] as string);
        if (column instanceof NumberColumn) out.utf8(numberCell(column, row));
        else writeText(out, column, row);
      }
      out.utf8('}\n');
    }
    return out.take();
  }

  end(): Uint8Array {
    return this.out.take(0);
  }
}

/** PERF: an export holds a read transaction, and for long paths most of its time went into `JSON.stringify`. */
function writeText(out: ByteWriter, column: TextColumn | WordColumn, row: number): void {
  const start = out.offset;
  out.uint8(QUOTE);
  if (column instanceof TextColumn) out.bytes(column.bytes.subarray(column.ends[row], column.ends[row + 1]));
  else out.utf8(column.textAt(row) ?? '');
  const { buffer, offset } = out;
  let escaped = column instanceof WordColumn && column.codes[row] === NO_WORD ? 1 : 0;
  for (let at = start + 1; at < offset; at++) escaped |= ESCAPED[buffer[at] as number] as number;
  out.uint8(QUOTE);
  if (escaped === 0) return;
  out.offset = start;
  out.utf8(JSON.stringify(column.textAt(row)));
}

function numberCell(column: NumberColumn, row: number): string {
  const value = column.values[row] as number;
  if (Number.isNaN(value)) return 'null';
  if (column.facts.kind === 'time') return `"${new Date(value).toISOString()}"`;
  return column.facts.kind === 'flag' ? String(value === 1) : String(value);
}

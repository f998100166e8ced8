import { ByteWriter } from '@rfs/base/bytes';
import { MAX_LINE_BATCH_TEXT_BYTES, type TableWriter } from '../writer.js';
import { type Column, DictionaryColumn, NULL_DICTIONARY_CODE, NumberColumn, TextColumn } from './column.js';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SPACE = 0x20;
/** Multiplying a byte by this repeats it in all four bytes of a 32-bit word. */
const EACH_BYTE = 0x01010101;

/** Writes each row as a JSON object in a line of its own. */
export class JsonLinesWriter implements TableWriter {
  readonly groupTextBytes = MAX_LINE_BATCH_TEXT_BYTES;
  private readonly columns: readonly Column[];
  private readonly out = new ByteWriter(1 << 20);

  constructor(columns: readonly Column[]) {
    this.columns = columns;
    for (const column of columns) if (column instanceof DictionaryColumn) column.isDictionary = false;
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
function writeText(out: ByteWriter, column: TextColumn | DictionaryColumn, row: number): void {
  const start = out.offset;
  if (column instanceof TextColumn || column.codes[row] !== NULL_DICTIONARY_CODE) {
    out.uint8(QUOTE);
    if (column instanceof TextColumn) out.bytes(column.bytes.subarray(column.ends[row], column.ends[row + 1]));
    else out.utf8(column.textAt(row) as string);
    const end = out.offset;
    out.int32(SPACE * EACH_BYTE);
    if (!needsEscapes(out.view, start + 1, end)) {
      out.offset = end;
      out.uint8(QUOTE);
      return;
    }
  }
  out.offset = start;
  out.utf8(JSON.stringify(column.textAt(row)));
}

/** True if the bytes have a control character, a quote or a backslash. It reads four at a time, so up to three beyond `end`. */
function needsEscapes(view: DataView, start: number, end: number): boolean {
  const below = (word: number, byte: number): number => (word - byte * EACH_BYTE) & ~word;
  let found = 0;
  for (let at = start; at < end; at += 4) {
    const word = view.getInt32(at, true);
    found |= below(word, SPACE) | below(word ^ (QUOTE * EACH_BYTE), 1) | below(word ^ (BACKSLASH * EACH_BYTE), 1);
  }
  return (found & (0x80 * EACH_BYTE)) !== 0;
}

function numberCell(column: NumberColumn, row: number): string {
  const value = column.values[row] as number;
  if (Number.isNaN(value)) return 'null';
  if (column.facts.kind === 'time') return `"${new Date(value).toISOString()}"`;
  return column.facts.kind === 'flag' ? String(value === 1) : String(value);
}

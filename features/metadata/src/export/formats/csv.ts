import { ByteWriter } from '@rfs/base/bytes';
import { quoteCsvField } from '@rfs/base/text';
import { MAX_LINE_BATCH_TEXT_BYTES, type TableWriter } from '../writer.js';
import { type Column, NumberColumn } from './column.js';

/** Writes rows as comma-separated values, with the names of the columns in the first line. */
export class CsvWriter implements TableWriter {
  readonly groupTextBytes = MAX_LINE_BATCH_TEXT_BYTES;
  private readonly columns: readonly Column[];
  private readonly out = new ByteWriter(1 << 20);

  constructor(columns: readonly Column[]) {
    this.columns = columns;
    this.out.utf8(`${columns.map(({ facts }) => facts.name).join(',')}\n`);
  }

  group(): Uint8Array {
    const { columns, out } = this;
    const rows = (columns[0] as Column).rows;
    for (let row = 0; row < rows; row++) {
      out.utf8(`${columns.map((column) => cell(column, row)).join(',')}\n`);
    }
    return out.take();
  }

  end(): Uint8Array {
    return this.out.take(0);
  }
}

function cell(column: Column, row: number): string {
  if (column instanceof NumberColumn) {
    const value = column.values[row] as number;
    if (Number.isNaN(value)) return '';
    if (column.facts.kind === 'time') return new Date(value).toISOString();
    return column.facts.kind === 'flag' ? String(value === 1) : String(value);
  }
  const text = column.textAt(row);
  return text === null ? '' : quoteCsvField(text);
}

import { ByteWriter } from '@rfs/base/bytes';
import { MAX_LINE_BATCH_TEXT_BYTES, type TableWriter } from '../writer.js';
import { type Column, NumberColumn } from './column.js';

/** The values of a row; null where there is none. Times and flags are numbers. */
export type Row = (string | number | null)[];

/**
 * Writes one nameservice's partial result for `mergePartialExports`, as JSON lines: the column declarations, then each `Row`.
 */
export class PartialExportWriter implements TableWriter {
  readonly groupTextBytes = MAX_LINE_BATCH_TEXT_BYTES;
  private readonly columns: readonly Column[];
  private readonly out = new ByteWriter(1 << 20);

  constructor(columns: readonly Column[]) {
    this.columns = columns;
    this.out.utf8(`${JSON.stringify(columns.map(({ facts }) => facts))}\n`);
  }

  group(): Uint8Array {
    const { columns, out } = this;
    const { rows } = columns[0] as Column;
    for (let row = 0; row < rows; row++) {
      // JSON has null for NaN.
      const cells = columns.map((column) => (column instanceof NumberColumn ? column.values[row] : column.textAt(row)));
      out.utf8(`${JSON.stringify(cells)}\n`);
    }
    return out.take();
  }

  end(): Uint8Array {
    return this.out.take();
  }
}

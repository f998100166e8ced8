import type { ComponentChildren } from 'preact';
import { isNumericColumn } from './numeric-column.js';

interface DataTableProps {
  readonly label: string;
  readonly columns: readonly string[];
  /** A cell that is null is shown as such, unlike an empty text. */
  readonly rows: readonly (readonly ComponentChildren[])[];
}

/** A scrollable table with a fixed header. Numbers are right-aligned. */
export function DataTable({ label, columns, rows }: DataTableProps) {
  const classes = columns.map((_, at) => (isNumericColumn(rows.map((row) => row[at])) ? 'number' : undefined));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard
    <section class="data-table" tabIndex={0} aria-label={label}>
      <table>
        <thead>
          <tr>
            {columns.map((column, index) => (
              <th key={index} scope="col" class={classes[index]}>
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={index}>
              {row.map((value, column) => (
                <td key={column} class={classes[column]} title={typeof value === 'string' ? value : undefined}>
                  {value === null ? <i class="muted">null</i> : value}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

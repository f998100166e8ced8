import { maxOf } from '@rfs/base/collections';

/** Rows as lines whose columns are aligned on the left. A cell without a value shows a dash. */
export function formatTableLines(rows: readonly (readonly (string | number | null | undefined)[])[]): string[] {
  const texts = rows.map((row) => row.map((cell) => String(cell ?? '-')));
  const widths = (texts[0] ?? []).map((_title, column) => maxOf(texts.map((row) => row[column]?.length ?? 0)));
  return texts.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

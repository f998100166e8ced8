import { maxOf } from '@rfs/base/collections';
import { hasControlChars, quoteCsvField } from '@rfs/base/text';
import { trustedLines } from '@rfs/cli/terminal';
import { displayWidthOf, formatWithBinaryPrefix } from '@rfs/cli/text';
import { isByteSizeColumn, type SqlResult } from '../sql/index.js';

const BAR_WIDTH = 24;
const EIGHTHS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'];

/** The response as aligned text. Bytes have a unit, and other numbers are plain. The numbers of the column `bars` are also drawn. */
export function formatResultAsTable({ columns, rows }: SqlResult, bars?: string): string[] {
  const cells = rows.map((row) => row.map((value, at) => cellText(value, columns[at]?.name ?? '')));
  const names = columns.map(({ name }) => oneLine(name));
  const widths = names.map((name, at) => maxOf([name, ...cells.map((row) => row[at] as string)].map(displayWidthOf)));
  const drawn = columns.findIndex(({ name }) => name === bars);
  const numbers = rows.map((row) => Math.max(0, Number(row[drawn] ?? 0)));
  const most = maxOf([0, ...numbers]);
  const line = (row: readonly string[], bar: string): string => {
    const padded = row.map((text, at) => {
      const gap = ' '.repeat((widths[at] as number) - displayWidthOf(text));
      return columns[at]?.isNumber ? gap + text : text + gap;
    });
    return `${[...padded, bar].join('  ').trimEnd()}\n`;
  };
  const rules = widths.map((width) => '-'.repeat(width));
  return [line(names, ''), line(rules, ''), ...cells.map((row, at) => line(row, barOf(numbers[at] as number, most)))];
}

/** The response as an array of objects, one in each line. */
export function formatResultAsJson({ columns, rows }: SqlResult): string[] {
  const objects = rows.map((row) => JSON.stringify(Object.fromEntries(columns.map(({ name }, at) => [name, row[at]]))));
  return trustedLines(`[${objects.join(',\n')}]\n`);
}

export function formatResultAsCsv({ columns, rows }: SqlResult): string[] {
  const head = columns.map(({ name }) => quoteCsvField(name));
  const body = rows.map((row) => row.map((value, at) => csvCell(value, columns[at]?.isNumber ?? false)));
  return [head, ...body].map((cells) => `${cells.join(',')}\n`);
}

function csvCell(value: unknown, isNumber: boolean): string {
  if (value === null) return '';
  if (typeof value === 'object') return quoteCsvField(JSON.stringify(value));
  return isNumber ? String(value) : quoteCsvField(String(value));
}

function cellText(value: unknown, column: string): string {
  if (value === null) return '';
  if (typeof value === 'object') return JSON.stringify(value);
  if (typeof value !== 'number') return oneLine(String(value));
  if (!isByteSizeColumn(column)) return String(value);
  return value < 0 ? `-${formatWithBinaryPrefix(-value, '', 1)}` : formatWithBinaryPrefix(value, '', 1);
}

/** Names of files may contain line ends. */
function oneLine(text: string): string {
  return hasControlChars(text) ? JSON.stringify(text) : text;
}

function barOf(value: number, most: number): string {
  if (most === 0) return '';
  const eighths = Math.round((value / most) * BAR_WIDTH * 8);
  return '█'.repeat(eighths >> 3) + EIGHTHS[eighths & 7];
}

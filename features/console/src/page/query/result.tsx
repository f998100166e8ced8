import { quoteCsvField } from '@rfs/base/text';
import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { DataTable, FileLink, formatBytes, formatCountWithNoun } from '../shared/index.js';
import { saveBlob } from '../transfers/index.js';
import type { QueryResult, QueryResultColumn } from './run.js';

interface ResultProps {
  readonly result: QueryResult;
  readonly tookMs: number;
  /** The column that is drawn as bars at first. */
  readonly bars: string | undefined;
}

/** The response to a query as a table, with one of its columns as a bar chart. */
export function QueryResultTable({ result, tookMs, bars }: ResultProps) {
  const { columns, rows, truncated } = result;
  const [chosen, choose] = useState(bars ?? '');
  const numeric = columns.filter(({ kind }) => kind !== 'other');
  const drawn = columns.findIndex(({ name, kind }) => name === chosen && kind !== 'other');
  const max = rows.reduce((most, row) => Math.max(most, Math.abs(Number(row[drawn]) || 0)), 0);
  const heads = columns.map(({ name }) => name);
  const cells = rows.map((row) => row.map((value, at) => cellOf(value, columns[at] as QueryResultColumn)));
  return (
    <>
      <div class="toolbar">
        <span role="status">
          {truncated ? 'The first ' : ''}
          {formatCountWithNoun(rows.length, 'row')} <span class="muted">in {(tookMs / 1000).toFixed(1)} s</span>
        </span>
        {numeric.length > 0 && (
          <select aria-label="Chart" value={chosen} onChange={(event) => choose(event.currentTarget.value)}>
            <option value="">No chart</option>
            {numeric.map(({ name }) => (
              <option key={name} value={name}>
                Chart of {name}
              </option>
            ))}
          </select>
        )}
        <button type="button" onClick={() => save(result)}>
          <Download size={16} /> CSV
        </button>
      </div>
      {truncated && (
        <p class="muted">
          The result is truncated. <code>rfs meta query</code> returns all rows.
        </p>
      )}
      <DataTable
        label="Result"
        columns={drawn < 0 ? heads : [...heads, `chart of ${chosen}`]}
        rows={drawn < 0 ? cells : cells.map((row, at) => [...row, barOf(Number(rows[at]?.[drawn]) / max || 0)])}
      />
    </>
  );
}

/** @param share -1 to 1 */
function barOf(share: number) {
  return (
    <span class={share < 0 ? 'chart-bar negative' : 'chart-bar'}>
      <i style={{ width: `${100 * Math.abs(share)}%` }} />
    </span>
  );
}

function cellOf(value: unknown, { kind }: QueryResultColumn) {
  if (value === null) return null;
  if (typeof value === 'number' && kind === 'bytes') return `${value < 0 ? '-' : ''}${formatBytes(Math.abs(value))}`;
  return typeof value === 'string' && value.startsWith('/') ? <FileLink path={value} /> : plainText(value);
}

function plainText(value: unknown): string {
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

function save({ columns, rows }: QueryResult): void {
  const fieldOf = (value: unknown, at: number): string => {
    if (value === null) return '';
    return columns[at]?.kind === 'other' ? quoteCsvField(plainText(value)) : plainText(value);
  };
  const csv = [columns.map(({ name }) => quoteCsvField(name)), ...rows.map((row) => row.map(fieldOf))].join('\n');
  saveBlob(new Blob([`${csv}\n`], { type: 'text/csv;charset=utf-8' }), 'result.csv');
}

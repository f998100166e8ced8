import { useMemo, useState } from 'preact/hooks';
import { DataTable, formatCountWithNoun } from '../shared/index.js';
import { parseCsvRows, SEPARATORS } from './csv-rows.js';
import { decodeFileStart } from './file-text.js';
import type { TextPreviewProps } from './props.js';

const SHOWN_ROWS = 500;

/** The first rows of a CSV or TSV file, which may be compressed. */
export function CsvPreview({ path, start, encoding }: TextPreviewProps) {
  const [chosen, choose] = useState(/\.tsv(\.\w+)?$/i.test(path) ? '\t' : undefined);
  const { rows, separator, problem } = useMemo(
    () => parseCsvRows(decodeFileStart(start, encoding), start.isWhole, chosen),
    [start, encoding, chosen],
  );
  const [head = [], ...shown] = rows.slice(0, 1 + SHOWN_ROWS);
  const width = shown.reduce((widest, row) => Math.max(widest, row.length), head.length);
  const isWhole = start.isWhole && rows.length <= 1 + SHOWN_ROWS;
  return (
    <>
      <div class="preview-bar">
        <span class="muted">
          {isWhole ? '' : 'The first '}
          {formatCountWithNoun(shown.length, 'row')}
        </span>
        <select aria-label="Separator" value={separator} onChange={(event) => choose(event.currentTarget.value)}>
          {Object.entries({ [separator]: separator, ...SEPARATORS }).map(([mark, name]) => (
            <option key={mark} value={mark}>
              Separator: {name}
            </option>
          ))}
        </select>
        {problem !== undefined && <span class="failure">{problem}</span>}
      </div>
      <DataTable label="Rows" columns={Array.from({ length: width }, (_, at) => head[at] ?? '')} rows={shown} />
    </>
  );
}

import { dsvFormat } from 'd3-dsv';
import { DataTable, formatCountWithNoun, useRequest } from '../shared/index.js';
import { readFileTextPrefix } from './file-text.js';
import type { PreviewProps } from './props.js';

const READ_CHARACTERS = 250_000;
const SHOWN_ROWS = 500;

/** The first rows of a CSV or TSV file, which may be compressed. */
export function CsvPreview({ path }: PreviewProps) {
  const found = useRequest(async () => {
    const { text, isWhole } = await readFileTextPrefix(path, READ_CHARACTERS);
    const rows = dsvFormat(separatorOf(path, text)).parseRows(text);
    // The last row may have been cut.
    return { rows: isWhole ? rows : rows.slice(0, -1), isWhole };
  }, [path]);
  if (found.failure !== undefined) return <p class="failure">{found.failure}</p>;
  if (found.value === undefined) return <p class="empty">Loading…</p>;
  const [head = [], ...rows] = found.value.rows;
  const shown = rows.slice(0, SHOWN_ROWS);
  const whole = found.value.isWhole && rows.length <= SHOWN_ROWS;
  return (
    <>
      <p class="preview-note">{whole ? formatCountWithNoun(shown.length, 'row') : `The first ${shown.length} rows`}</p>
      <DataTable label="Rows" columns={head} rows={shown} />
    </>
  );
}

/** Tabs, semicolons or commas: whichever the first line has most of. */
function separatorOf(path: string, text: string): string {
  if (/\.tsv(\.\w+)?$/.test(path)) return '\t';
  const [line = ''] = text.split('\n', 1);
  const counts = [',', ';', '\t', '|'].map((mark) => [line.split(mark).length, mark] as const);
  return counts.reduce((best, each) => (each[0] > best[0] ? each : best))[1];
}

import { readFileBytes } from '../api/index.js';
import { useRequest } from '../shared/index.js';
import { CompressedPreview } from './compressed.jsx';
import { CsvPreview } from './csv.jsx';
import { HexDumpPreview } from './hex-dump.jsx';
import { ImagePreview } from './image.jsx';
import { JsonPreview } from './json.jsx';
import { detectPreviewKind } from './kind.js';
import { ParquetPreview } from './parquet/index.js';
import type { PreviewProps } from './props.js';
import { FileContentSearch } from './search.jsx';
import { TextPreview } from './text.jsx';

const SNIFF_BYTES = 4096;

const PREVIEWS = {
  parquet: ParquetPreview,
  image: ImagePreview,
  json: JsonPreview,
  table: CsvPreview,
  text: TextPreview,
  compressed: CompressedPreview,
  bytes: HexDumpPreview,
};

const SEARCHABLE = ['text', 'compressed', 'table', 'json'];

/** The beginning of a file, in the form that suits it. */
export function Preview(props: PreviewProps) {
  const { path } = props;
  const start = useRequest(
    async () => new Uint8Array(await (await readFileBytes(path, { length: SNIFF_BYTES })).arrayBuffer()),
    [path],
  );
  if (start.failure !== undefined) return <p class="failure">{start.failure}</p>;
  if (start.value === undefined) return <p class="empty">Loading…</p>;
  const kind = detectPreviewKind(path, start.value);
  const Shown = PREVIEWS[kind];
  if (!SEARCHABLE.includes(kind)) return <Shown {...props} />;
  return (
    <FileContentSearch {...props}>
      <Shown {...props} />
    </FileContentSearch>
  );
}

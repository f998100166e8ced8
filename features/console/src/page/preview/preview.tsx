import { readBytes } from '../api/index.js';
import { useAnswer } from '../parts/index.js';
import { BytesPreview } from './bytes.jsx';
import { CompressedPreview } from './compressed.jsx';
import { ImagePreview } from './image.jsx';
import { JsonPreview } from './json.jsx';
import { kindOf } from './kind.js';
import { ParquetPreview } from './parquet/index.js';
import type { PreviewProps } from './props.js';
import { Searchable } from './search.jsx';
import { TablePreview } from './table.jsx';
import { TextPreview } from './text.jsx';

const LOOKED_AT_BYTES = 4096;

const PREVIEWS = {
  parquet: ParquetPreview,
  image: ImagePreview,
  json: JsonPreview,
  table: TablePreview,
  text: TextPreview,
  compressed: CompressedPreview,
  bytes: BytesPreview,
};

const SEARCHABLE = ['text', 'compressed', 'table', 'json'];

/** The beginning of a file, in the form that suits it. */
export function Preview(props: PreviewProps) {
  const { path } = props;
  const start = useAnswer(
    async () => new Uint8Array(await (await readBytes(path, { length: LOOKED_AT_BYTES })).arrayBuffer()),
    [path],
  );
  if (start.failure !== undefined) return <p class="failure">{start.failure}</p>;
  if (start.value === undefined) return <p class="empty">Loading…</p>;
  const kind = kindOf(path, start.value);
  const Shown = PREVIEWS[kind];
  if (!SEARCHABLE.includes(kind)) return <Shown {...props} />;
  return (
    <Searchable {...props}>
      <Shown {...props} />
    </Searchable>
  );
}

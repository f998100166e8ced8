import { useMemo, useState } from 'preact/hooks';
import { useRequest } from '../shared/index.js';
import { CompressedPreview } from './compressed.jsx';
import { CsvPreview } from './csv.jsx';
import { detectEncoding, ENCODINGS, undecodableNotice } from './encoding.js';
import { decodeFileStart, type FileStart, readFileStart } from './file-text.js';
import { HexDumpPreview } from './hex-dump.jsx';
import { ImagePreview } from './image.jsx';
import { JsonPreview } from './json.jsx';
import { detectPreviewKind } from './kind.js';
import { ParquetPreview } from './parquet/index.js';
import type { PreviewProps } from './props.js';
import { FileContentSearch } from './search.jsx';
import { TextPreview } from './text.jsx';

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
  const { value, failure } = useRequest(() => readFileStart(props.path), [props.path]);
  if (failure !== undefined) return <p class="failure">{failure}</p>;
  return value === undefined ? <p class="empty">Loading…</p> : <Content {...props} start={value} />;
}

function Content(props: PreviewProps & { readonly start: FileStart }) {
  const { path, start } = props;
  const [encoding, setEncoding] = useState(() => detectEncoding(start.bytes));
  // The kind stays when the user chooses another encoding, so that the choice can be undone.
  const [kind] = useState(() => detectPreviewKind(path, decodeFileStart(start, encoding)));
  const notice = useMemo(
    () => start.failure ?? undecodableNotice(decodeFileStart(start, encoding), encoding),
    [start, encoding],
  );
  const Shown = PREVIEWS[kind];
  if (!SEARCHABLE.includes(kind)) return <Shown {...props} encoding={encoding} />;
  const choice = (
    <select aria-label="Encoding" value={encoding} onChange={(event) => setEncoding(event.currentTarget.value)}>
      {ENCODINGS.map((name) => (
        <option key={name} value={name}>
          Encoding: {name}
        </option>
      ))}
    </select>
  );
  return (
    <FileContentSearch {...props} encoding={encoding} controls={choice}>
      {notice !== undefined && <p class="failure">{notice}</p>}
      <Shown {...props} encoding={encoding} />
    </FileContentSearch>
  );
}

import { type AsyncBuffer, type FileMetaData, parquetMetadataAsync } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { useState } from 'preact/hooks';
import { readFileBytes } from '../../api/index.js';
import {
  CollapsibleSection,
  DataTable,
  formatBytes,
  formatCount,
  formatCountWithNoun,
  useRequest,
} from '../../shared/index.js';
import { columnsWithinByteLimit, parquetColumnsOf } from './column-summary.js';
import { losslessParquetParsers, readParquetRows } from './values.js';

export interface ParquetPreviewProps {
  readonly path: string;
  readonly status: { readonly length: number };
}

const SHOWN_ROWS = 50;
const SHOWN_GROUPS = 200;
/** The byte budget that limits how many columns of a wide file are read initially. */
const READ_BYTES = 16 * 1024 * 1024;

/** Schema, statistics, row groups and first rows, of which only the needed ranges are read. */
export function ParquetPreview({ path, status }: ParquetPreviewProps) {
  const file: AsyncBuffer = {
    byteLength: status.length,
    async slice(start, end = status.length) {
      return (await readFileBytes(path, { offset: start, length: end - start })).arrayBuffer();
    },
  };
  const found = useRequest(() => parquetMetadataAsync(file, { parsers: losslessParquetParsers }), [path]);
  if (found.failure !== undefined) return <p class="failure">{found.failure}</p>;
  if (found.value === undefined) return <p class="empty">Reading the schema…</p>;
  const metadata = found.value;
  return (
    <div class="parquet">
      <p class="preview-note">
        {formatCountWithNoun(Number(metadata.num_rows), 'row')} in{' '}
        {formatCountWithNoun(metadata.row_groups.length, 'row group')}
        {metadata.created_by === undefined ? '' : `, written by ${metadata.created_by}`}
      </p>
      {metadata.num_rows > 0 && <Rows path={path} file={file} metadata={metadata} />}
      <Schema metadata={metadata} />
      <RowGroups metadata={metadata} />
    </div>
  );
}

interface RowsProps {
  readonly path: string;
  readonly file: AsyncBuffer;
  readonly metadata: FileMetaData;
}

function Rows({ path, file, metadata }: RowsProps) {
  const [start, setStart] = useState(0);
  const [all, setAll] = useState(false);
  const names = metadata.row_groups[0]?.columns.map(({ meta_data }) => meta_data?.path_in_schema[0] ?? '') ?? [];
  const every = [...new Set(names)];
  const columns = all ? every : columnsWithinByteLimit(metadata, READ_BYTES);
  const total = Number(metadata.num_rows);
  const rowEnd = Math.min(total, start + SHOWN_ROWS);
  const found = useRequest(
    () => readParquetRows(metadata, columns, { file, compressors, rowStart: start, rowEnd, useOffsetIndex: true }),
    [path, start, all],
  );
  return (
    <CollapsibleSection title="Rows" summary={`${formatCount(start + 1)} to ${formatCount(rowEnd)}`} open>
      <div class="preview-bar">
        <button type="button" disabled={start === 0} onClick={() => setStart(Math.max(0, start - SHOWN_ROWS))}>
          Previous
        </button>
        <button type="button" disabled={rowEnd === total} onClick={() => setStart(rowEnd)}>
          Next
        </button>
        {columns.length < every.length && (
          <button type="button" onClick={() => setAll(true)}>
            Read all {every.length} columns
          </button>
        )}
      </div>
      {found.failure !== undefined && <p class="failure">{found.failure}</p>}
      <DataTable label="Rows" columns={columns} rows={found.value ?? []} />
    </CollapsibleSection>
  );
}

function Schema({ metadata }: { readonly metadata: FileMetaData }) {
  const columns = parquetColumnsOf(metadata);
  const rows = columns.map((column) => [
    column.name,
    column.type + (column.optional ? '?' : ''),
    column.nulls === undefined ? '' : formatCount(column.nulls),
    column.min,
    column.max,
    formatBytes(column.compressedBytes),
    formatBytes(column.uncompressedBytes),
    column.codec,
  ]);
  const heads = ['Column', 'Type', 'Nulls', 'Min', 'Max', 'Size', 'Uncompressed', 'Codec'];
  return (
    <CollapsibleSection title="Columns" summary={formatCount(columns.length)} open>
      <DataTable label="Columns" columns={heads} rows={rows} />
    </CollapsibleSection>
  );
}

function RowGroups({ metadata }: { readonly metadata: FileMetaData }) {
  const rows = metadata.row_groups
    .slice(0, SHOWN_GROUPS)
    .map((group, index) => [
      formatCount(index + 1),
      formatCount(Number(group.num_rows)),
      formatBytes(group.columns.reduce((sum, { meta_data }) => sum + Number(meta_data?.total_compressed_size ?? 0), 0)),
      formatBytes(Number(group.total_byte_size)),
    ]);
  return (
    <CollapsibleSection title="Row groups" summary={formatCount(metadata.row_groups.length)}>
      <DataTable label="Row groups" columns={['Group', 'Rows', 'Size', 'Uncompressed']} rows={rows} />
    </CollapsibleSection>
  );
}

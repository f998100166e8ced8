import type { ColumnMetaData, FileMetaData, SchemaElement } from 'hyparquet';
import { formatColumnStatistic } from './values.js';

/** What a Parquet file's footer says of one column, over all row groups. */
export interface ParquetColumnSummary {
  readonly name: string;
  readonly type: string;
  readonly optional: boolean;
  readonly codec: string;
  readonly compressedBytes: number;
  readonly uncompressedBytes: number;
  /** Undefined where a row group has no statistics. */
  readonly nulls: number | undefined;
  /** Empty where a row group has no statistics. */
  readonly min: string;
  readonly max: string;
}

/** The columns of a file, in the order of its schema. */
export function parquetColumnsOf(metadata: FileMetaData): readonly ParquetColumnSummary[] {
  const leaves = metadata.schema.filter((element) => element.type !== undefined);
  return leaves.map((element, index) => {
    const chunks = metadata.row_groups.flatMap(({ columns }) => columns[index]?.meta_data ?? []);
    const sum = (of: (chunk: ColumnMetaData) => bigint) =>
      chunks.reduce((total, chunk) => total + Number(of(chunk)), 0);
    const known = chunks.every((chunk) => chunk.statistics?.null_count !== undefined);
    const minima = chunks.map(({ statistics }) => statistics?.min_value ?? statistics?.min);
    const maxima = chunks.map(({ statistics }) => statistics?.max_value ?? statistics?.max);
    return {
      name: chunks[0]?.path_in_schema.join('.') ?? element.name,
      type: typeOf(element),
      optional: element.repetition_type === 'OPTIONAL',
      codec: (chunks[0]?.codec ?? '').toLowerCase(),
      compressedBytes: sum((chunk) => chunk.total_compressed_size),
      uncompressedBytes: sum((chunk) => chunk.total_uncompressed_size),
      nulls: known ? sum((chunk) => chunk.statistics?.null_count ?? 0n) : undefined,
      min: formatColumnStatistic(
        extreme(minima, (a, b) => a < b),
        element,
      ),
      max: formatColumnStatistic(
        extreme(maxima, (a, b) => a > b),
        element,
      ),
    };
  });
}

/** The minimum or maximum of the values; undefined if any value is missing. */
function extreme(values: readonly unknown[], isMoreExtreme: (a: never, b: never) => boolean): unknown {
  if (values.length === 0 || values.includes(undefined)) return undefined;
  return values.reduce((best, value) => (isMoreExtreme(value as never, best as never) ? value : best));
}

function typeOf({ type, logical_type: logical, converted_type: converted, precision, scale }: SchemaElement): string {
  const name = logical?.type ?? converted ?? type ?? '';
  const detail = name === 'DECIMAL' ? `(${precision}, ${scale})` : '';
  return name === 'STRING' || name === 'UTF8' ? 'string' : name.toLowerCase() + detail;
}

/**
 * The columns of which rows can be shown without reading more than `maxBytes`: a column is read a row group at a time.
 */
export function columnsWithinByteLimit(metadata: FileMetaData, maxBytes: number): readonly string[] {
  const found: string[] = [];
  let bytes = 0;
  for (const { meta_data: chunk } of metadata.row_groups[0]?.columns ?? []) {
    const name = chunk?.path_in_schema[0];
    if (chunk === undefined || name === undefined) continue;
    bytes += Number(chunk.total_compressed_size);
    if (bytes > maxBytes && found.length > 0) break;
    if (!found.includes(name)) found.push(name);
  }
  return found;
}

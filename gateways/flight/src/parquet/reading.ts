import { assert } from '@rfs/base/assert';
import { Table, tableFromIPC, tableToIPC } from 'apache-arrow';
import type { RowGroup } from 'hyparquet';
import { ParquetFile, type RecordBatch } from 'parquet-wasm';
import { type ArrowMessage, readIpcMessages } from '../arrow/index.js';
import { MemoryByteSource } from '../byte-source.js';
import { invalidRequestRefusal } from '../errors.js';
import type { ReadableDataFile } from '../tables/index.js';
import { coerceInt96, type ParquetFooter, patchParquetFooter, readParquetFooter } from './footer.js';
import { WasmPanicGuard } from './panic-guard.js';

/** The part of a Parquet file to read. */
export interface ParquetReadSelection {
  /** The numbers of the row groups; undefined means all. */
  readonly range: { readonly from: number; readonly to: number } | undefined;
  /** undefined means all. Names that the file does not have are ignored, and other columns may come too. */
  readonly columns: readonly string[] | undefined;
}

/** The size of a record batch. The footer does not tell how long values from a dictionary are, so rows are limited too. */
const BATCH_BYTES = 8 * 1024 * 1024;
const MAX_BATCH_ROWS = 4096;

/**
 * The rows of a Parquet file as Arrow messages. The first one is the schema. Throws INVALID_ARGUMENT for a damaged file,
 * and the error of the file system if it cannot be read.
 */
export async function* readParquet(
  file: ReadableDataFile,
  { range, columns }: ParquetReadSelection,
): AsyncGenerator<ArrowMessage, void> {
  const footer = await readParquetFooter(file);
  const all = footer.metadata.row_groups;
  const { from, to } = range ?? { from: 0, to: all.length };
  if (to > all.length) throw invalidRequestRefusal('The file has fewer row groups than the ticket says');
  const groups = all.slice(from, to);
  const guard = new WasmPanicGuard('The Parquet file is damaged, or its encoding is not supported');
  try {
    const parquet = await open(file, footer, guard);
    const stored = await guard.run(() => parquet.schema());
    const projection = columns && { columns: columns.filter((name) => hasColumn(stored, name)) };
    // Not `stored`: the decoder gives string views as plain strings.
    const empty = await guard.run(async () => (await parquet.read({ ...projection, rowGroups: [] })).intoIPCStream());
    const { value: schema } = await readIpcMessages(new MemoryByteSource(empty)).next();
    yield schema!;
    const rowGroups = groups.map((_, index) => from + index);
    const batches = await guard.run(() => parquet.stream({ ...projection, rowGroups, batchSize: batchRows(groups) }));
    let rowCount = 0;
    for await (const batch of guard.iterate(batches as AsyncIterable<RecordBatch>)) {
      rowCount += batch.numRows;
      for await (const message of readIpcMessages(new MemoryByteSource(await guard.run(() => batch.intoIPCStream())))) {
        if (message.kind !== 'schema') yield message;
        else
          assert(Buffer.compare(message.metadata, schema!.metadata) === 0, 'a record batch has the schema of its file');
      }
    }
    if (rowCount !== rowsIn(groups)) {
      throw invalidRequestRefusal(`The Parquet file has ${rowCount} rows where its footer promises ${rowsIn(groups)}`);
    }
  } finally {
    guard.close();
  }
}

/** Where the row groups of a file begin. */
export async function rowGroupOffsets(file: ReadableDataFile): Promise<readonly number[]> {
  const { metadata } = await readParquetFooter(file);
  return metadata.row_groups.map(({ columns: [first] }) =>
    Number(first?.meta_data?.dictionary_page_offset || first?.meta_data?.data_page_offset || 0),
  );
}

/**
 * Opens a file with the decoder. The decoder takes no options but obeys the footer, so it gets an amended footer where
 * needed.
 */
async function open(file: ReadableDataFile, footer: ParquetFooter, guard: WasmPanicGuard): Promise<ParquetFile> {
  const openWith = (bytes: Uint8Array): Promise<ParquetFile> =>
    guard.run(() => ParquetFile.fromFile(blobOf(file, { ...footer, bytes }, guard)));
  const parquet = await openWith(footer.bytes);
  const rowCount = rowsIn(footer.metadata.row_groups);
  const hasInt96 = footer.metadata.schema.some(({ type }) => type === 'INT96');
  // Early writers left the number of rows in the footer at 0.
  if (!hasInt96 && Number(footer.metadata.num_rows) === rowCount) return parquet;
  const { schema } = tableFromIPC(await guard.run(() => parquet.schema().intoIPCStream()));
  parquet.free();
  coerceInt96(schema, footer);
  return openWith(patchParquetFooter(footer, rowCount, tableToIPC(new Table(schema), 'stream')));
}

/** The file with this footer, as the part of a Blob that parquet-wasm uses. It reads only the ranges that it needs. */
function blobOf(file: ReadableDataFile, { offset, bytes }: ParquetFooter, guard: WasmPanicGuard): Blob {
  const size = offset + bytes.length;
  const read = async (from: number, to: number): Promise<ArrayBuffer> => {
    if (from < 0 || from > to || to > size)
      throw invalidRequestRefusal('The Parquet file refers to bytes beyond its end');
    const range = new Uint8Array(to - from);
    const storedBytes = Math.max(0, Math.min(to, offset) - from);
    await file.read(from, range.subarray(0, storedBytes));
    if (to > offset) range.set(bytes.subarray(from + storedBytes - offset, to - offset), storedBytes);
    return range.buffer;
  };
  const slice = (from: number, to: number) => ({
    arrayBuffer: () => read(from, to).catch((error) => guard.fail(error)),
  });
  return { size, slice } as unknown as Blob;
}

function hasColumn(schema: { indexOf(name: string): number }, name: string): boolean {
  try {
    return schema.indexOf(name) >= 0;
  } catch {
    // The library reports a missing column by throwing.
    return false;
  }
}

function rowsIn(groups: readonly RowGroup[]): number {
  return groups.reduce((sum, group) => sum + Number(group.num_rows), 0);
}

function batchRows(groups: readonly RowGroup[]): number {
  const rowBytes = groups.reduce(
    (max, group) => Math.max(max, Number(group.total_byte_size) / Number(group.num_rows || 1)),
    1,
  );
  return Math.min(MAX_BATCH_ROWS, Math.ceil(BATCH_BYTES / rowBytes));
}

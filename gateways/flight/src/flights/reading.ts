import { type ArrowMessage, readArrowFile } from '../arrow/index.js';
import { FlightRefusal, invalidRequestRefusal } from '../errors.js';
import { readParquet } from '../parquet/index.js';
import type { ColumnAndRowSelection, FilePartRequest, TableRequest } from '../requests/index.js';
import { type FilterEngine, neededColumns, pruneFilesByPartition, RowSelector } from '../selection/index.js';
import {
  checkFileUnchanged,
  type DataFileFormat,
  detectFileFormat,
  type FileVersion,
  listTableFiles,
  type PartitionValue,
  type ReadableDataFile,
  type TableFile,
  type UserDfsClient,
} from '../tables/index.js';

export interface TableReadContext {
  readonly files: UserDfsClient;
  readonly engine: FilterEngine;
}

/** The files of a table. */
export interface ResolvedTable {
  /** The first file. Its schema is the schema of the table, as in Spark and pyarrow. */
  readonly first: TableFile;
  /**
   * The files whose partition columns match the filter. If none matches, the first file, because clients expect an
   * endpoint.
   */
  readonly wanted: readonly TableFile[];
}

/** Lists the files of a table. Throws as `listTableFiles` does. */
export async function findTable({ files, engine }: TableReadContext, request: TableRequest): Promise<ResolvedTable> {
  const all = await listTableFiles(files, request.path);
  const matching = await pruneFilesByPartition(all, request, engine);
  return { first: all[0]!, wanted: matching.length > 0 ? matching : all.slice(0, 1) };
}

/**
 * The rows of a part of a file. The first message is the schema. The data of a message is valid until the next one is
 * requested.
 */
export async function* readFilePart(
  context: TableReadContext,
  part: FilePartRequest,
): AsyncGenerator<ArrowMessage, void> {
  const selector = await selectorOf(context, part.schemaFile, part.partitions, part);
  yield selector.schemaMessage;
  yield* selectFrom(context.files, selector, part);
}

/** All rows of a table in one stream. The data is valid as long as with `readFilePart`. */
export async function* readTable(context: TableReadContext, request: TableRequest): AsyncGenerator<ArrowMessage, void> {
  const { first, wanted } = await findTable(context, request);
  const selector = await selectorOf(context, first, first.partitions, request);
  yield selector.schemaMessage;
  for (const file of wanted) {
    yield* selectFrom(context.files, selector, { ...request, file, partitions: file.partitions, range: undefined });
  }
}

/** The schema of a table after a selection, as the metadata of a message. */
export async function readSelectedSchema(
  context: TableReadContext,
  first: TableFile,
  selection: ColumnAndRowSelection,
): Promise<Uint8Array> {
  return (await selectorOf(context, first, first.partitions, selection)).schemaMessage.metadata;
}

/** Opens this version of a file. Throws if it has changed, or is neither Parquet nor Arrow. */
export async function openFileVersion(
  files: UserDfsClient,
  file: FileVersion,
): Promise<{ readonly stored: ReadableDataFile; readonly format: DataFileFormat }> {
  const stored = await files.open(file.path);
  await checkFileUnchanged(files, file);
  const format = await detectFileFormat(stored);
  if (format === undefined) throw invalidRequestRefusal('This is not a Parquet or Arrow file');
  return { stored, format };
}

/** Adds the path of the file to an error that the file caused. File system errors already include the path. */
export function addPathToError({ path }: FileVersion, error: unknown): unknown {
  return error instanceof FlightRefusal ? new FlightRefusal(error.code, `${path}: ${error.message}`) : error;
}

async function selectorOf(
  { files, engine }: TableReadContext,
  file: FileVersion,
  partitions: readonly PartitionValue[],
  selection: ColumnAndRowSelection,
): Promise<RowSelector> {
  try {
    for await (const schema of messagesOf(files, file, undefined, undefined)) {
      return await RowSelector.create(schema, partitions, selection, engine);
    }
    throw invalidRequestRefusal('The file has no schema');
  } catch (error) {
    throw addPathToError(file, error);
  }
}

async function* selectFrom(
  files: UserDfsClient,
  selector: RowSelector,
  part: Omit<FilePartRequest, 'schemaFile'>,
): AsyncGenerator<ArrowMessage, void> {
  const messages = messagesOf(files, part.file, part.range, neededColumns(part));
  try {
    const { value: schema } = await messages.next();
    if (schema?.kind !== 'schema') throw invalidRequestRefusal('The file has no schema');
    yield* selector.select(schema, messages, part.partitions);
  } catch (error) {
    throw addPathToError(part.file, error);
  } finally {
    await messages.return();
  }
}

async function* messagesOf(
  files: UserDfsClient,
  file: FileVersion,
  range: FilePartRequest['range'],
  columns: readonly string[] | undefined,
): AsyncGenerator<ArrowMessage, void> {
  const { stored, format } = await openFileVersion(files, file);
  yield* format === 'arrow' ? readArrowFile(stored, range, true) : readParquet(stored, { range, columns });
}

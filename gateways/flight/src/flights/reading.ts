import { type ArrowMessage, readStored } from '../arrow/index.js';
import { FlightRefusal, invalid } from '../errors.js';
import { readParquet } from '../parquet/index.js';
import type { PartRequest, Selection, TableRequest } from '../requests/index.js';
import { type FilterEngine, matchingFiles, neededColumns, Selector } from '../selection/index.js';
import {
  checkUnchanged,
  type FileVersion,
  type Format,
  filesOf,
  formatOf,
  type PartitionValue,
  type StoredFile,
  type TableFile,
  type UserFiles,
} from '../tables/index.js';

export interface ReadingContext {
  readonly files: UserFiles;
  readonly engine: FilterEngine;
}

/** The files of a table. */
export interface FoundTable {
  /** The first file. Its schema is the schema of the table, as in Spark and pyarrow. */
  readonly first: TableFile;
  /**
   * The files whose partition columns match the filter. If none matches, the first file, because clients expect an
   * endpoint.
   */
  readonly wanted: readonly TableFile[];
}

/** Lists the files of a table. Throws as `filesOf` does. */
export async function findTable({ files, engine }: ReadingContext, request: TableRequest): Promise<FoundTable> {
  const all = await filesOf(files, request.path);
  const matching = await matchingFiles(all, request, engine);
  return { first: all[0]!, wanted: matching.length > 0 ? matching : all.slice(0, 1) };
}

/**
 * The rows of a part of a file. The first message is the schema. The data of message n is valid until message n + 2 is
 * requested.
 */
export async function* readPart(context: ReadingContext, part: PartRequest): AsyncGenerator<ArrowMessage, void> {
  const selector = await selectorOf(context, part.schemaFile, part.partitions, part);
  yield selector.schemaMessage;
  yield* selectFrom(context.files, selector, part);
}

/** All rows of a table in one stream. The data is valid as long as with `readPart`. */
export async function* readTable(context: ReadingContext, request: TableRequest): AsyncGenerator<ArrowMessage, void> {
  const { first, wanted } = await findTable(context, request);
  const selector = await selectorOf(context, first, first.partitions, request);
  yield selector.schemaMessage;
  for (const file of wanted) {
    yield* selectFrom(context.files, selector, { ...request, file, partitions: file.partitions, range: undefined });
  }
}

/** The schema of a table after a selection, as the metadata of a message. */
export async function schemaOf(context: ReadingContext, first: TableFile, selection: Selection): Promise<Uint8Array> {
  return (await selectorOf(context, first, first.partitions, selection)).schemaMessage.metadata;
}

/** Opens this version of a file. Throws if it has changed, or is neither Parquet nor Arrow. */
export async function openData(
  files: UserFiles,
  file: FileVersion,
): Promise<{ readonly stored: StoredFile; readonly format: Format }> {
  const stored = await files.open(file.path);
  await checkUnchanged(files, file);
  const format = await formatOf(stored);
  if (format === undefined) throw invalid('This is not a Parquet or Arrow file');
  return { stored, format };
}

/** Adds the path of the file to an error that the file caused. File system errors already include the path. */
export function naming({ path }: FileVersion, error: unknown): unknown {
  return error instanceof FlightRefusal ? new FlightRefusal(error.code, `${path}: ${error.message}`) : error;
}

async function selectorOf(
  { files, engine }: ReadingContext,
  file: FileVersion,
  partitions: readonly PartitionValue[],
  selection: Selection,
): Promise<Selector> {
  try {
    for await (const schema of messagesOf(files, file, undefined, undefined)) {
      return await Selector.create(schema, partitions, selection, engine);
    }
    throw invalid('The file has no schema');
  } catch (error) {
    throw naming(file, error);
  }
}

async function* selectFrom(
  files: UserFiles,
  selector: Selector,
  part: Omit<PartRequest, 'schemaFile'>,
): AsyncGenerator<ArrowMessage, void> {
  const messages = messagesOf(files, part.file, part.range, neededColumns(part));
  try {
    const { value: schema } = await messages.next();
    if (schema?.kind !== 'schema') throw invalid('The file has no schema');
    yield* selector.select(schema, messages, part.partitions);
    // Blocks are looked up by path, so some bytes may have come from a file that replaced this one during the read.
    await checkUnchanged(files, part.file);
  } catch (error) {
    throw naming(part.file, error);
  } finally {
    await messages.return();
  }
}

async function* messagesOf(
  files: UserFiles,
  file: FileVersion,
  range: PartRequest['range'],
  columns: readonly string[] | undefined,
): AsyncGenerator<ArrowMessage, void> {
  const { stored, format } = await openData(files, file);
  yield* format === 'arrow' ? readStored(stored, range, true) : readParquet(stored, { range, columns });
}

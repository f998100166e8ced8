import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Data, DataType, Dictionary, Field, makeData, RecordBatch, Schema, Struct } from 'apache-arrow';
import { Compression, EnabledStatistics, Table, WriterPropertiesBuilder, writeParquet } from 'parquet-wasm';
import { type ArrowMessage, encodeBatches, toIpcStream } from '../arrow/index.js';
import { invalidRequestRefusal, unsupportedRequestRefusal } from '../errors.js';
import type { SqlPredicate } from './predicate.js';

/** The part of DuckDB's package that is used here. The package is optional, so its own types may be missing. */
interface DuckDbPackage {
  readonly DuckDBInstance: {
    create(path: string, settings: Readonly<Record<string, string>>): Promise<{ connect(): Promise<Connection> }>;
  };
}

interface Connection {
  run(sql: string): Promise<unknown>;
  runAndReadAll(sql: string, values: readonly string[]): Promise<{ getColumns(): readonly (readonly number[])[] }>;
}

const SETTINGS = { threads: '1', autoinstall_known_extensions: 'false', temp_directory: '' };

/**
 * Evaluates filters with DuckDB, which is loaded for the first one. Its package for Node.js cannot take Arrow data, so
 * the compared columns go through a temporary Parquet file.
 */
export class FilterEngine {
  private readonly directory: string;
  private connection: Promise<Connection> | undefined;
  private fileCount = 0;

  /** @param directory for the temporary files. Nothing else may use the directory. */
  constructor(directory: string) {
    this.directory = directory;
  }

  /**
   * The rows that meet a predicate. Throws UNIMPLEMENTED if DuckDB is not installed.
   * @param batches for each record batch, the column of each condition
   * @returns for each record batch, the numbers of its rows in ascending order
   */
  async matchingRows(
    { sql, parameters, types }: SqlPredicate,
    batches: readonly (readonly Data[])[],
  ): Promise<Int32Array[]> {
    this.connection ??= connect();
    const connection = await this.connection;
    const file = join(this.directory, `${this.fileCount++}.parquet`);
    const schema = new Schema(types.map((type, index) => new Field(`c${index}`, withOwnId(type, index), true)));
    await writeFile(file, await parquetOf(schema, batches));
    const query = `select file_row_number::integer from read_parquet($${parameters.length + 1}, file_row_number = true, hive_partitioning = false) where ${sql} order by 1`;
    const result = await connection
      .runAndReadAll(query, [...parameters, file])
      .catch((error: Error) =>
        Promise.reject(invalidRequestRefusal(`The filter cannot be evaluated: ${error.message.split('\n', 1)[0]}`)),
      )
      .finally(() => rm(file));
    const rows = Int32Array.from(result.getColumns()[0] ?? []);
    let [start, next] = [0, 0];
    return batches.map(([column]) => {
      const [first, offset] = [next, start];
      start += column!.length;
      while (next < rows.length && rows[next]! < start) next++;
      return rows.subarray(first, next).map((row) => row - offset);
    });
  }
}

async function connect(): Promise<Connection> {
  let found: DuckDbPackage;
  try {
    // The cast to `string` stops the compiler from resolving the types of this optional package.
    found = ((await import('@duckdb/node-api' as string)) as { readonly default: DuckDbPackage }).default;
  } catch (error) {
    const reason = (error as Error).message.split('\n', 1)[0];
    throw unsupportedRequestRefusal(
      `Filters need the package @duckdb/node-api, which cannot be loaded on this server: ${reason}`,
    );
  }
  const connection = await (await found.DuckDBInstance.create(':memory:', SETTINGS)).connect();
  // Each file is read once.
  await connection.run('set enable_external_file_cache = false');
  return connection;
}

/** Two conditions may name the same column, and the dictionaries of a schema need different ids. */
function withOwnId(type: DataType, id: number): DataType {
  return DataType.isDictionary(type) ? new Dictionary(type.dictionary, type.indices, id) : type;
}

async function parquetOf(schema: Schema, batches: readonly (readonly Data[])[]): Promise<Uint8Array> {
  const messages: ArrowMessage[] = [];
  for (const columns of batches) {
    const children = columns.map((column, index) => column.clone(schema.fields[index]!.type));
    const data = makeData({ type: new Struct(schema.fields), length: columns[0]!.length, nullCount: 0, children });
    for await (const message of encodeBatches(schema, [new RecordBatch(schema, data)])) {
      if (message.kind !== 'schema' || messages.length === 0) messages.push(message);
    }
  }
  const properties = new WriterPropertiesBuilder()
    .setCompression(Compression.UNCOMPRESSED)
    .setDictionaryEnabled(false)
    .setStatisticsEnabled(EnabledStatistics.None);
  try {
    return writeParquet(Table.fromIPCStream(toIpcStream(messages)), properties.build());
  } catch (error) {
    throw invalidRequestRefusal(`The columns of the filter are damaged: ${error}`);
  }
}

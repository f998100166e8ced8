import { type Data, DataType, Field, makeData, RecordBatch, Schema, Struct, Type } from 'apache-arrow';
import { type ArrowMessage, decodeBatches, decodeSchema, encodeBatches } from '../arrow/index.js';
import { invalidRequestRefusal } from '../errors.js';
import type { ColumnAndRowSelection } from '../requests/index.js';
import type { PartitionValue, TableFile } from '../tables/index.js';
import { constantColumn, nullColumn, partitionColumn } from './constant-columns.js';
import type { FilterEngine } from './filter-engine.js';
import { type SqlPredicate, toSqlPredicate } from './predicate.js';
import { takeRows } from './take-rows.js';

/** Record batches are grouped into one call of the filter engine, up to this many rows or bytes. */
const GROUP_ROWS = 131_072;
const GROUP_BYTES = 16 * 1024 * 1024;
/**
 * After this many record batches without a matching row, an empty one is sent. It shows that the scan is making
 * progress.
 */
const MAX_SKIPPED_BATCHES = 256;

/** The names of the columns that a selection reads; undefined means all. */
export function neededColumns({ columns, filter }: ColumnAndRowSelection): readonly string[] | undefined {
  return columns && [...new Set([...columns, ...filter.map(({ column }) => column)])];
}

/** The files whose partition columns meet the filter. All files must have the same partition columns. */
export async function pruneFilesByPartition(
  files: readonly TableFile[],
  { filter }: ColumnAndRowSelection,
  engine: FilterEngine,
): Promise<readonly TableFile[]> {
  const fields = files[0]!.partitions.map(partitionField);
  const conditions = filter.filter(({ column }) => fields.some(({ name }) => name === column));
  if (conditions.length === 0) return files;
  const indexes = conditions.map(({ column }) => fields.findIndex(({ name }) => name === column));
  const predicate = toSqlPredicate(
    conditions,
    indexes.map((index) => fields[index]!),
  );
  const columns = indexes.map((index) => partitionColumn(files.map(({ partitions }) => partitions[index]!)));
  const [rows] = await engine.matchingRows(predicate, [columns]);
  return Array.from(rows!, (row) => files[row]!);
}

/** What is needed to change the record batches of a table. */
interface Plan {
  readonly schema: Schema;
  /** The column that each filter condition compares. */
  readonly compared: readonly Field[];
  readonly predicate: SqlPredicate;
}

/** Gives the rows of a table's files in one schema, with the partition columns, and applies a selection. */
export class RowSelector {
  /** The schema of the result. */
  readonly schemaMessage: ArrowMessage;
  private readonly engine: FilterEngine;
  /** Undefined while files can be sent as they are, which also works for types that we cannot decode. */
  private readonly plan: Plan | undefined;
  private skippedBatches = 0;

  private constructor(schemaMessage: ArrowMessage, plan: Plan | undefined, engine: FilterEngine) {
    this.schemaMessage = schemaMessage;
    this.plan = plan;
    this.engine = engine;
  }

  /**
   * Throws INVALID_ARGUMENT if the selection does not fit the columns of the table.
   * @param stored the schema of the table's first file
   * @param partitions the partition values of any file of the table
   */
  static async create(
    stored: ArrowMessage,
    partitions: readonly PartitionValue[],
    selection: ColumnAndRowSelection,
    engine: FilterEngine,
  ): Promise<RowSelector> {
    const isWhole = selection.columns === undefined && selection.filter.length === 0 && partitions.length === 0;
    if (isWhole) return new RowSelector(stored, undefined, engine);
    const plan = planOf(stored, partitions, selection);
    const { value: message } = await encodeBatches(plan.schema, []).next();
    return new RowSelector(message!, plan, engine);
  }

  /**
   * The selected rows of one file, without a schema. Columns are matched by name, as in Spark and pyarrow: those that
   * the file lacks are null, and those that the table lacks are left out. Throws INVALID_ARGUMENT if a type differs.
   * @param schema the first message of the file
   * @param messages the remaining messages of the file
   */
  async *select(
    schema: ArrowMessage,
    messages: AsyncIterable<ArrowMessage>,
    partitions: readonly PartitionValue[],
  ): AsyncGenerator<ArrowMessage, void> {
    if (this.plan === undefined && Buffer.compare(schema.metadata, this.schemaMessage.metadata) === 0) {
      return yield* messages;
    }
    const plan = this.plan ?? planOf(this.schemaMessage, [], { columns: undefined, filter: [] });
    const stored = fieldsOf(decodeSchema(schema.metadata));
    const readers = plan.schema.fields.map((field) => columnReader(field, stored, partitions));
    const compared = plan.compared.map((field) => columnReader(field, stored, partitions));
    for await (const batches of grouped(decodeBatches(schema, messages))) {
      const columns = batches.map((batch) => compared.map((read) => read(batch)));
      const matches = compared.length === 0 ? undefined : await this.engine.matchingRows(plan.predicate, columns);
      for (const [index, batch] of batches.entries()) {
        const rows = matches?.[index];
        const length = rows?.length ?? batch.numRows;
        if (length === 0 && ++this.skippedBatches % MAX_SKIPPED_BATCHES !== 0) continue;
        const children = readers.map((read) => (length === batch.numRows ? read(batch) : takeRows(read(batch), rows!)));
        const data = makeData({ type: new Struct(plan.schema.fields), length, nullCount: 0, children });
        for await (const message of encodeBatches(plan.schema, [new RecordBatch(plan.schema, data)])) {
          if (message.kind !== 'schema') yield message;
        }
      }
    }
  }
}

function planOf(
  stored: ArrowMessage,
  partitions: readonly PartitionValue[],
  { columns, filter }: ColumnAndRowSelection,
): Plan {
  const schema = decodeSchema(stored.metadata);
  // If a file also has a partition column, the value from the directory name takes precedence, as in Spark.
  const own = fieldsOf(schema).filter(({ name }) => !partitions.some((partition) => partition.name === name));
  const fields = new Map([...own, ...partitions.map(partitionField)].map((field) => [field.name, field]));
  const named = (name: string): Field => {
    const field = fields.get(name);
    if (field === undefined)
      throw invalidRequestRefusal(`The table has no column "${name}". It has ${[...fields.keys()].join(', ')}`);
    return field;
  };
  const compared = filter.map(({ column }) => named(column));
  const selected = columns?.map(named) ?? [...fields.values()];
  return { schema: new Schema(selected, schema.metadata), compared, predicate: toSqlPredicate(filter, compared) };
}

function fieldsOf({ fields }: Schema): readonly Field[] {
  if (new Set(fields.map(({ name }) => name)).size < fields.length)
    throw invalidRequestRefusal('Two columns have the same name');
  return fields;
}

function partitionField(partition: PartitionValue): Field {
  return new Field(partition.name, constantColumn(partition, 0).type, true);
}

/** How to get a column of the table from the record batches of a file. */
function columnReader(
  { name, type, nullable }: Field,
  stored: readonly Field[],
  partitions: readonly PartitionValue[],
): (batch: RecordBatch) => Data {
  const partition = partitions.find((each) => each.name === name);
  if (partition !== undefined) return ({ numRows }) => constantColumn(partition, numRows);
  const index = stored.findIndex((field) => field.name === name);
  const own: DataType | undefined = stored[index]?.type;
  const isMissing = own === undefined || own.typeId === Type.Null;
  if (!isMissing && layoutOf(own) !== layoutOf(type)) {
    throw invalidRequestRefusal(`The column "${name}" has the type ${own}, but ${type} in the first file of the table`);
  }
  return ({ numRows, data }) => {
    const column = isMissing ? nullColumn(type, numRows) : data.children[index]!;
    if (column.length !== numRows)
      throw invalidRequestRefusal(`The column "${name}" does not have a value for each row`);
    if (!nullable && column.nullCount > 0) {
      throw invalidRequestRefusal(
        `The column "${name}" is missing or has nulls, but is required in the first file of the table`,
      );
    }
    return column;
  };
}

/**
 * A string that is equal for types with the same values and memory layout. Writers differ in how they name the elements
 * of lists and maps.
 */
function layoutOf(type: DataType, hasNames = true): string {
  if (DataType.isDictionary(type)) return `Dictionary<${type.indices}, ${layoutOf(type.dictionary)}>`;
  if (!type.children || DataType.isUnion(type)) return `${type}${DataType.isDecimal(type) ? type.bitWidth : ''}`;
  const isNamed = hasNames && DataType.isStruct(type);
  const children = type.children.map((child) => [isNamed && child.name, layoutOf(child.type, !DataType.isMap(type))]);
  return `${type.typeId}/${DataType.isFixedSizeList(type) && type.listSize}<${children}>`;
}

async function* grouped(batches: AsyncIterable<RecordBatch>): AsyncGenerator<RecordBatch[], void> {
  let group: RecordBatch[] = [];
  let [rows, bytes] = [0, 0];
  for await (const batch of batches) {
    if (batch.numRows === 0) continue;
    group.push(batch);
    rows += batch.numRows;
    bytes += batch.data.byteLength;
    if (rows < GROUP_ROWS && bytes < GROUP_BYTES) continue;
    yield group;
    [group, rows, bytes] = [[], 0, 0];
  }
  if (group.length > 0) yield group;
}

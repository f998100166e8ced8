import { ByteWriter } from '@rfs/base/bytes';
import {
  type Column,
  type ColumnDefinition,
  type ColumnKind,
  DictionaryColumn,
  TextColumn,
} from '../formats/column.js';
import { MAX_ROW_GROUP_TEXT_BYTES, type TableWriter } from '../writer.js';
import { ThriftType, ThriftWriter } from './thrift.js';
import {
  type ColumnWriteResult,
  ParquetEncoding,
  ParquetType,
  writeDefinitionLevels,
  writeDeltaByteArray,
  writeDictionaryIndexes,
  writeDictionaryPage,
  writeNumberColumn,
} from './values.js';

const MAGIC = Buffer.from('PAR1');
const DATA_PAGE = 0;
const DICTIONARY_PAGE = 2;
const OPTIONAL = 1;
/** Longer bounds are left out of the statistics. */
const MAX_BOUND_BYTES = 1024;

const TYPES: Readonly<Record<ColumnKind, number>> = {
  text: ParquetType.BYTE_ARRAY,
  word: ParquetType.BYTE_ARRAY,
  integer: ParquetType.INT32,
  long: ParquetType.INT64,
  time: ParquetType.INT64,
  flag: ParquetType.BOOLEAN,
};

/** A column chunk, with its position in the file. */
interface Chunk extends ColumnWriteResult {
  readonly facts: ColumnDefinition;
  readonly rows: number;
  /** The offset of the dictionary page; undefined if there is none. */
  readonly wordsAt: number | undefined;
  readonly valuesAt: number;
  readonly start: number;
  readonly bytes: number;
}

/**
 * Writes a Parquet file incrementally (https://parquet.apache.org/docs/file-format/). Only the row group metadata stays
 * in memory until the end. If the first column is `path`, it must be sorted.
 */
export class ParquetWriter implements TableWriter {
  readonly groupTextBytes = MAX_ROW_GROUP_TEXT_BYTES;
  private readonly columns: readonly Column[];
  private readonly groups: { readonly rows: number; readonly chunks: readonly Chunk[] }[] = [];
  private readonly page = new ByteWriter(1 << 20);
  private readonly out = new ByteWriter(1 << 20);
  private writtenBytes = 0;

  constructor(columns: readonly Column[]) {
    this.columns = columns;
    this.out.bytes(MAGIC);
  }

  /** Encodes the buffered rows as a row group. */
  group(): Uint8Array {
    const rows = (this.columns[0] as Column).rows;
    if (rows > 0) this.groups.push({ rows, chunks: this.columns.map((column) => this.chunk(column)) });
    return this.take();
  }

  /** Encodes the footer, with `facts` as the file's key-value metadata. */
  end(facts: Readonly<Record<string, string>>): Uint8Array {
    const footer = footerOf(this.columns, this.groups, facts);
    this.out.bytes(footer);
    this.out.fixed32(footer.length);
    this.out.bytes(MAGIC);
    return this.take();
  }

  private take(): Uint8Array {
    const bytes = this.out.take();
    this.writtenBytes += bytes.length;
    return bytes;
  }

  private get position(): number {
    return this.writtenBytes + this.out.offset;
  }

  private chunk(column: Column): Chunk {
    const { page } = this;
    const start = this.position;
    let wordsAt: number | undefined;
    let bounds: ColumnWriteResult['bounds'];
    if (column instanceof DictionaryColumn) {
      page.reset();
      bounds = writeDictionaryPage(page, column.words);
      wordsAt = start;
      this.putPage(DICTIONARY_PAGE, column.words.length, ParquetEncoding.PLAIN);
    }
    page.reset();
    const nulls = writeDefinitionLevels(page, column);
    let written: ColumnWriteResult;
    if (column instanceof TextColumn) written = writeDeltaByteArray(page, column);
    else if (column instanceof DictionaryColumn) {
      writeDictionaryIndexes(page, column, nulls);
      written = { encoding: ParquetEncoding.RLE_DICTIONARY, nulls, bounds };
    } else written = writeNumberColumn(page, column, nulls);
    const valuesAt = this.position;
    this.putPage(DATA_PAGE, column.rows, written.encoding);
    const bytes = this.position - start;
    return { ...written, facts: column.facts, rows: column.rows, wordsAt, valuesAt, start, bytes };
  }

  /** Writes the page with its header. */
  private putPage(type: number, values: number, encoding: number): void {
    const bytes = this.page.written();
    const header = new ThriftWriter();
    header.begin();
    header.int32(1, type);
    header.int32(2, bytes.length);
    header.int32(3, bytes.length);
    header.begin(type === DATA_PAGE ? 5 : 7);
    header.int32(1, values);
    header.int32(2, encoding);
    if (type === DATA_PAGE) {
      header.int32(3, ParquetEncoding.RLE);
      header.int32(4, ParquetEncoding.RLE);
    }
    header.end();
    header.end();
    this.out.bytes(header.out.written());
    this.out.bytes(bytes);
  }
}

function footerOf(
  columns: readonly Column[],
  groups: readonly { readonly rows: number; readonly chunks: readonly Chunk[] }[],
  facts: Readonly<Record<string, string>>,
): Uint8Array {
  const thrift = new ThriftWriter();
  thrift.begin();
  thrift.int32(1, 2);
  thrift.list(2, ThriftType.STRUCT, columns.length + 1);
  thrift.begin();
  thrift.text(4, 'schema');
  thrift.int32(5, columns.length);
  thrift.end();
  for (const column of columns) writeSchema(thrift, column.facts);
  const rows = groups.reduce((sum, group) => sum + group.rows, 0);
  thrift.int64(3, rows);
  thrift.list(4, ThriftType.STRUCT, groups.length);
  for (const group of groups) {
    const bytes = group.chunks.reduce((sum, chunk) => sum + chunk.bytes, 0);
    thrift.begin();
    thrift.list(1, ThriftType.STRUCT, group.chunks.length);
    for (const chunk of group.chunks) writeChunk(thrift, chunk);
    thrift.int64(2, bytes);
    thrift.int64(3, group.rows);
    if (columns[0]?.facts.name === 'path') {
      // The rows are sorted by the first column, in ascending order.
      thrift.list(4, ThriftType.STRUCT, 1);
      thrift.begin();
      thrift.int32(1, 0);
      thrift.flag(2, false);
      thrift.flag(3, false);
      thrift.end();
    }
    thrift.int64(6, bytes);
    thrift.end();
  }
  const entries = Object.entries(facts);
  thrift.list(5, ThriftType.STRUCT, entries.length);
  for (const [key, value] of entries) {
    thrift.begin();
    thrift.text(1, key);
    thrift.text(2, value);
    thrift.end();
  }
  thrift.text(6, 'rfs');
  // The bounds in the statistics follow the usual order of each type.
  thrift.list(7, ThriftType.STRUCT, columns.length);
  for (const _ of columns) {
    thrift.begin();
    thrift.begin(1);
    thrift.end();
    thrift.end();
  }
  thrift.end();
  return thrift.out.written();
}

/** ConvertedType and LogicalType say the same in an old and a new form. Old readers only know the first. */
function writeSchema(thrift: ThriftWriter, { name, kind, optional }: ColumnDefinition): void {
  thrift.begin();
  thrift.int32(1, TYPES[kind]);
  thrift.int32(3, optional ? OPTIONAL : 0);
  thrift.text(4, name);
  if (kind === 'text' || kind === 'word') {
    thrift.int32(6, 0);
    thrift.begin(10);
    thrift.begin(1);
    thrift.end();
    thrift.end();
  } else if (kind === 'time') {
    thrift.int32(6, 9);
    thrift.begin(10);
    thrift.begin(8);
    thrift.flag(1, true);
    thrift.begin(2);
    thrift.begin(1);
    thrift.end();
    thrift.end();
    thrift.end();
    thrift.end();
  }
  thrift.end();
}

function writeChunk(thrift: ThriftWriter, chunk: Chunk): void {
  const { facts, bounds, wordsAt } = chunk;
  thrift.begin();
  thrift.int64(2, 0);
  thrift.begin(3);
  thrift.int32(1, TYPES[facts.kind]);
  const encodings = [
    ...new Set([chunk.encoding, ParquetEncoding.RLE, ...(wordsAt === undefined ? [] : [ParquetEncoding.PLAIN])]),
  ];
  thrift.list(2, ThriftType.INT32, encodings.length);
  for (const encoding of encodings) thrift.out.zigzag32(encoding);
  thrift.list(3, ThriftType.BINARY, 1);
  thrift.out.string(facts.name);
  thrift.int32(4, 0);
  thrift.int64(5, chunk.rows);
  thrift.int64(6, chunk.bytes);
  thrift.int64(7, chunk.bytes);
  thrift.int64(9, chunk.valuesAt);
  if (wordsAt !== undefined) thrift.int64(11, wordsAt);
  thrift.begin(12);
  thrift.int64(3, chunk.nulls);
  if (bounds !== undefined && Math.max(bounds.least.length, bounds.most.length) <= MAX_BOUND_BYTES) {
    thrift.bytes(5, bounds.most);
    thrift.bytes(6, bounds.least);
  }
  thrift.end();
  thrift.end();
  thrift.end();
}

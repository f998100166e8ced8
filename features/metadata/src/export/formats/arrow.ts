import { ByteWriter } from '@rfs/base/bytes';
import { MetadataVersion } from 'apache-arrow/enum';
import { FileBlock, Footer } from 'apache-arrow/ipc/metadata/file';
import { BufferRegion, FieldNode, Message, RecordBatch } from 'apache-arrow/ipc/metadata/message';
import { Field, Schema } from 'apache-arrow/schema';
import { Bool, type DataType, Int32, Int64, TimestampMillisecond, Utf8 } from 'apache-arrow/type';
import { packBits } from '../parquet/packing.js';
import { MAX_ROW_GROUP_TEXT_BYTES, type TableWriter } from '../writer.js';
import {
  type Column,
  type ColumnKind,
  type DictionaryColumn,
  NULL_DICTIONARY_CODE,
  NumberColumn,
  TextColumn,
} from './column.js';

const MAGIC = 'ARROW1';
/** The marks before each message, and before the end of the messages. */
const CONTINUES = 0xffffffff;

const TYPES: Readonly<Record<ColumnKind, DataType>> = {
  text: new Utf8(),
  word: new Utf8(),
  integer: new Int32(),
  long: new Int64(),
  time: new TimestampMillisecond('UTC'),
  flag: new Bool(),
};

/**
 * Writes a file in Arrow's IPC format (https://arrow.apache.org/docs/format/Columnar.html), which is also Feather 2.
 * `word` columns are written as plain text, because not all readers know Arrow's dictionaries.
 */
export class ArrowWriter implements TableWriter {
  readonly groupTextBytes = MAX_ROW_GROUP_TEXT_BYTES;
  private readonly columns: readonly Column[];
  private readonly out = new ByteWriter(1 << 20);
  private readonly body = new ByteWriter(1 << 20);
  private writtenBytes = 0;
  private readonly blocks: FileBlock[] = [];

  constructor(columns: readonly Column[]) {
    this.columns = columns;
    this.out.utf8(MAGIC);
    pad(this.out);
    this.message(schemaOf(columns, {}), 0);
  }

  group(): Uint8Array {
    const rows = (this.columns[0] as Column).rows;
    if (rows > 0) this.records(rows);
    return this.take();
  }

  end(facts: Readonly<Record<string, string>>): Uint8Array {
    const { out, blocks } = this;
    out.fixed32(CONTINUES);
    out.fixed32(0);
    const footer = Footer.encode(new Footer(schemaOf(this.columns, facts), MetadataVersion.V5, blocks, []));
    out.bytes(footer);
    out.fixed32(footer.length);
    out.utf8(MAGIC);
    return this.take();
  }

  private take(): Uint8Array {
    const bytes = this.out.take();
    this.writtenBytes += bytes.length;
    return bytes;
  }

  private records(rows: number): void {
    const { body, out } = this;
    const nodes: FieldNode[] = [];
    const buffers: BufferRegion[] = [];
    body.reset();
    const write = (write: () => void): void => {
      const start = body.offset;
      write();
      buffers.push(new BufferRegion(start, body.offset - start));
      pad(body);
    };
    for (const column of this.columns) {
      const present = presenceOf(column);
      const nulls = present === undefined ? 0 : present.reduce((sum, bit) => sum - bit, rows);
      nodes.push(new FieldNode(rows, nulls));
      write(() => {
        if (present !== undefined && nulls > 0) packBits(body, present, 0, rows, 1);
      });
      if (column instanceof NumberColumn) write(() => writeNumbers(body, column));
      else {
        write(() => writeEnds(body, column));
        write(() => writeTexts(body, column));
      }
    }
    const at = this.writtenBytes + out.offset;
    const headerBytes = this.message(new RecordBatch(rows, nodes, buffers, null), body.offset);
    out.bytes(body.written());
    this.blocks.push(new FileBlock(headerBytes, body.offset, at));
  }

  /** Writes the metadata of a message. Returns its length. */
  private message(header: Schema | RecordBatch, bodyBytes: number): number {
    const { out } = this;
    const start = out.offset;
    const bytes = Message.encode(Message.from(header, bodyBytes));
    out.fixed32(CONTINUES);
    out.fixed32(Math.ceil(bytes.length / 8) * 8);
    out.bytes(bytes);
    pad(out);
    return out.offset - start;
  }
}

function schemaOf(columns: readonly Column[], facts: Readonly<Record<string, string>>): Schema {
  const fields = columns.map(({ facts: { name, kind, optional } }) => new Field(name, TYPES[kind], optional));
  return new Schema(fields, new Map(Object.entries(facts)));
}

/** For each row, 1 if it has a value. Undefined for columns in which all rows have one. */
function presenceOf(column: Column): Uint8Array | undefined {
  if (!column.facts.optional || column instanceof TextColumn) return undefined;
  const { rows } = column;
  const present = new Uint8Array(rows);
  for (let row = 0; row < rows; row++) {
    const isNull =
      column instanceof NumberColumn ? Number.isNaN(column.values[row]) : column.codes[row] === NULL_DICTIONARY_CODE;
    present[row] = isNull ? 0 : 1;
  }
  return present;
}

function writeNumbers(out: ByteWriter, { facts, values, rows }: NumberColumn): void {
  if (facts.kind === 'flag') {
    packBits(out, values, 0, rows, 1);
    return;
  }
  for (let row = 0; row < rows; row++) {
    const value = values[row] as number;
    if (facts.kind === 'integer') out.fixed32(value);
    else out.fixed64(Number.isNaN(value) ? 0 : value);
  }
}

/** Writes the offsets buffer of a text column: 0, then the end offset of each value. */
function writeEnds(out: ByteWriter, column: TextColumn | DictionaryColumn): void {
  const lengths = column instanceof TextColumn ? undefined : column.words.map((word) => Buffer.byteLength(word));
  let end = 0;
  out.fixed32(0);
  for (let row = 0; row < column.rows; row++) {
    if (column instanceof TextColumn) end = column.ends[row + 1] as number;
    else end += lengths?.[column.codes[row] as number] ?? 0;
    out.fixed32(end);
  }
}

function writeTexts(out: ByteWriter, column: TextColumn | DictionaryColumn): void {
  if (column instanceof TextColumn) {
    out.bytes(column.bytes.subarray(0, column.ends[column.rows]));
    return;
  }
  const words = column.words.map((word) => Buffer.from(word));
  for (let row = 0; row < column.rows; row++) {
    const word = words[column.codes[row] as number];
    if (word !== undefined) out.copyFrom(word, 0, word.length);
  }
}

/** Pads the output, because Arrow aligns data and metadata to eight bytes. */
function pad(out: ByteWriter): void {
  while (out.offset % 8 !== 0) out.uint8(0);
}

import { ByteWriter } from '@rfs/base/bytes';
import { packBits } from '../parquet/packing.js';
import { COLUMNAR_GROUP_TEXT_BYTES, type TableWriter } from '../writer.js';
import { type Column, type ColumnKind, NO_WORD, NumberColumn, TextColumn, type WordColumn } from './column.js';
import { encodeFlat, type Flat, int8, int16, int32, int64 } from './flatbuffer.js';

const MAGIC = 'ARROW1';
/** MetadataVersion.V5 */
const VERSION = int16(4);
/** The kinds of messages. */
const SCHEMA = 1;
const RECORDS = 3;
/** The marks before each message, and before the end of the messages. */
const CONTINUES = 0xffffffff;

/** The number of each type in Arrow's union of types, and its properties. */
const TYPES: Readonly<Record<ColumnKind, readonly [type: number, Flat]>> = {
  text: [5, { table: [] }],
  word: [5, { table: [] }],
  integer: [2, { table: [int32(32), int8(1)] }],
  long: [2, { table: [int32(64), int8(1)] }],
  time: [10, { table: [int16(1), { text: 'UTC' }] }],
  flag: [6, { table: [] }],
};

/**
 * Writes a file in Arrow's IPC format (https://arrow.apache.org/docs/format/Columnar.html), which is also Feather 2.
 * `word` columns are written as plain text, because not all readers know Arrow's dictionaries.
 */
export class ArrowWriter implements TableWriter {
  readonly groupTextBytes = COLUMNAR_GROUP_TEXT_BYTES;
  private readonly columns: readonly Column[];
  private readonly out = new ByteWriter(1 << 20);
  private readonly body = new ByteWriter(1 << 20);
  private writtenBytes = 0;
  /** For each record batch: the position, the length of the metadata, and the length of the data. */
  private readonly blocks: number[] = [];

  constructor(columns: readonly Column[]) {
    this.columns = columns;
    this.out.utf8(MAGIC);
    pad(this.out);
    this.message(SCHEMA, schemaOf(columns, {}), 0);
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
    const none: Flat = { structs: [], size: 3 };
    const footer = encodeFlat({ table: [VERSION, schemaOf(this.columns, facts), none, { structs: blocks, size: 3 }] });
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
    const nodes: number[] = [];
    const buffers: number[] = [];
    body.reset();
    const write = (write: () => void): void => {
      const start = body.offset;
      write();
      buffers.push(start, body.offset - start);
      pad(body);
    };
    for (const column of this.columns) {
      const present = presenceOf(column);
      const nulls = present === undefined ? 0 : present.reduce((sum, bit) => sum - bit, rows);
      nodes.push(rows, nulls);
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
    const header: Flat = { table: [int64(rows), { structs: nodes, size: 2 }, { structs: buffers, size: 2 }] };
    const headerBytes = this.message(RECORDS, header, body.offset);
    out.bytes(body.written());
    this.blocks.push(at, headerBytes, body.offset);
  }

  /** Writes the metadata of a message. Returns its length. */
  private message(kind: number, header: Flat, bodyBytes: number): number {
    const bytes = encodeFlat({ table: [VERSION, int8(kind), header, int64(bodyBytes)] });
    this.out.fixed32(CONTINUES);
    this.out.fixed32(bytes.length);
    this.out.bytes(bytes);
    return bytes.length + 8;
  }
}

function schemaOf(columns: readonly Column[], facts: Readonly<Record<string, string>>): Flat {
  const fields = columns.map(({ facts: { name, kind, optional } }): Flat => {
    const [type, properties] = TYPES[kind];
    return { table: [{ text: name }, int8(optional ? 1 : 0), int8(type), properties, undefined, { vector: [] }] };
  });
  const pairs = Object.entries(facts).map(([key, value]): Flat => ({ table: [{ text: key }, { text: value }] }));
  return { table: [int16(0), { vector: fields }, { vector: pairs }] };
}

/** For each row, 1 if it has a value. Undefined for columns in which all rows have one. */
function presenceOf(column: Column): Uint8Array | undefined {
  if (!column.facts.optional || column instanceof TextColumn) return undefined;
  const { rows } = column;
  const present = new Uint8Array(rows);
  for (let row = 0; row < rows; row++) {
    const isNull = column instanceof NumberColumn ? Number.isNaN(column.values[row]) : column.codes[row] === NO_WORD;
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
function writeEnds(out: ByteWriter, column: TextColumn | WordColumn): void {
  const lengths = column instanceof TextColumn ? undefined : column.words.map((word) => Buffer.byteLength(word));
  let end = 0;
  out.fixed32(0);
  for (let row = 0; row < column.rows; row++) {
    if (column instanceof TextColumn) end = column.ends[row + 1] as number;
    else end += lengths?.[column.codes[row] as number] ?? 0;
    out.fixed32(end);
  }
}

function writeTexts(out: ByteWriter, column: TextColumn | WordColumn): void {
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

import type { ByteWriter } from '@rfs/base/bytes';
import {
  type Column,
  DictionaryColumn,
  NULL_DICTIONARY_CODE,
  type NumberColumn,
  type TextColumn,
} from '../formats/column.js';
import { bitWidthOf, MAX_DELTA_ENCODING_RANGE, packBits, writeDeltaBinaryPacked, writeRleHybrid } from './packing.js';

/** Parquet's numbers for its physical types. */
export const ParquetType = { BOOLEAN: 0, INT32: 1, INT64: 2, BYTE_ARRAY: 6 } as const;
/** Parquet's numbers for its encodings. */
export const ParquetEncoding = {
  PLAIN: 0,
  RLE: 3,
  DELTA_BINARY_PACKED: 5,
  DELTA_BYTE_ARRAY: 7,
  RLE_DICTIONARY: 8,
} as const;

/** The lowest and highest value of a column in a row group, in Parquet's plain encoding. */
export interface ColumnMinMax {
  readonly least: Uint8Array;
  readonly most: Uint8Array;
}

/** The result of writing the values of a column. */
export interface ColumnWriteResult {
  readonly encoding: number;
  readonly nulls: number;
  /** Undefined when all rows are without a value. */
  readonly bounds: ColumnMinMax | undefined;
}

/** Writes the definition levels. Returns the number of nulls. */
export function writeDefinitionLevels(out: ByteWriter, column: Column): number {
  if (!column.facts.optional) return 0;
  const present = new Uint8Array(column.rows);
  let nulls = 0;
  for (let row = 0; row < column.rows; row++) {
    const isNull =
      column instanceof DictionaryColumn
        ? column.codes[row] === NULL_DICTIONARY_CODE
        : Number.isNaN(numberAt(column, row));
    if (isNull) nulls++;
    else present[row] = 1;
  }
  const lengthAt = out.offset;
  out.fixed32(0);
  writeRleHybrid(out, present, present.length, 1);
  out.buffer.writeUInt32LE(out.offset - lengthAt - 4, lengthAt);
  return nulls;
}

function numberAt(column: Column, row: number): number {
  return (column as NumberColumn).values[row] as number;
}

/** Writes texts so that each one repeats only what differs from the one before (DELTA_BYTE_ARRAY). */
export function writeDeltaByteArray(out: ByteWriter, { bytes, ends, rows }: TextColumn): ColumnWriteResult {
  const prefixes = new Int32Array(rows);
  const suffixes = new Int32Array(rows);
  let least = 0;
  let most = 0;
  for (let row = 0; row < rows; row++) {
    const start = ends[row] as number;
    const end = ends[row + 1] as number;
    let shared = 0;
    if (row > 0) {
      const before = ends[row - 1] as number;
      const longest = Math.min(start - before, end - start);
      while (shared < longest && bytes[before + shared] === bytes[start + shared]) shared++;
      // PERF: most columns have sorted runs, in which a comparison with the previous value is enough.
      const isAfter =
        shared === start - before ||
        (shared < end - start && (bytes[before + shared] as number) < (bytes[start + shared] as number));
      if (!isAfter) least = lesserOf(bytes, ends, least, row);
      else if (most === row - 1 || lesserOf(bytes, ends, most, row) === most) most = row;
    }
    prefixes[row] = shared;
    suffixes[row] = end - start - shared;
  }
  writeDeltaBinaryPacked(out, prefixes, rows);
  writeDeltaBinaryPacked(out, suffixes, rows);
  for (let row = 0; row < rows; row++) {
    out.copyFrom(bytes, (ends[row] as number) + (prefixes[row] as number), suffixes[row] as number);
  }
  // The column is used again for the next rows, so these bytes are copied.
  const at = (row: number): Uint8Array => Buffer.from(bytes.subarray(ends[row], ends[row + 1]));
  return { encoding: ParquetEncoding.DELTA_BYTE_ARRAY, nulls: 0, bounds: { least: at(least), most: at(most) } };
}

/** The row with the lesser text. */
function lesserOf(bytes: Buffer, ends: Int32Array, a: number, b: number): number {
  return bytes.compare(bytes, ends[b], ends[b + 1], ends[a], ends[a + 1]) <= 0 ? a : b;
}

/** Writes the dictionary page. Returns the minimum and maximum values. */
export function writeDictionaryPage(out: ByteWriter, words: readonly string[]): ColumnMinMax | undefined {
  let least: Buffer | undefined;
  let most: Buffer | undefined;
  for (const word of words) {
    const bytes = Buffer.from(word);
    out.fixed32(bytes.length);
    out.bytes(bytes);
    if (least === undefined || Buffer.compare(bytes, least) < 0) least = bytes;
    if (most === undefined || Buffer.compare(bytes, most) > 0) most = bytes;
  }
  return least === undefined || most === undefined ? undefined : { least, most };
}

/** Writes the dictionary indexes of the rows. */
export function writeDictionaryIndexes(out: ByteWriter, { codes, rows, words }: DictionaryColumn, nulls: number): void {
  const width = Math.max(1, bitWidthOf(words.length - 1));
  const used = nulls === 0 ? codes : codes.subarray(0, rows).filter((code) => code !== NULL_DICTIONARY_CODE);
  out.uint8(width);
  writeRleHybrid(out, used, rows - nulls, width);
}

/** Writes numbers, times or flags. */
export function writeNumberColumn(
  out: ByteWriter,
  { facts, values, rows }: NumberColumn,
  nulls: number,
): ColumnWriteResult {
  const count = rows - nulls;
  const used = nulls === 0 ? values : values.subarray(0, rows).filter((value) => !Number.isNaN(value));
  let least = Number.POSITIVE_INFINITY;
  let most = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < count; i++) {
    const value = used[i] as number;
    if (value < least) least = value;
    if (value > most) most = value;
  }
  const bounds =
    count === 0 ? undefined : { least: plainNumber(facts.kind, least), most: plainNumber(facts.kind, most) };
  if (facts.kind === 'flag') {
    packBits(out, used, 0, count, 1);
    return { encoding: ParquetEncoding.PLAIN, nulls, bounds };
  }
  if (facts.kind === 'integer' || count === 0 || most - least < MAX_DELTA_ENCODING_RANGE) {
    writeDeltaBinaryPacked(out, used, count);
    return { encoding: ParquetEncoding.DELTA_BINARY_PACKED, nulls, bounds };
  }
  for (let i = 0; i < count; i++) out.bytes(plainNumber('long', used[i] as number));
  return { encoding: ParquetEncoding.PLAIN, nulls, bounds };
}

function plainNumber(kind: string, value: number): Uint8Array {
  if (kind === 'flag') return Uint8Array.of(value);
  const bytes = Buffer.alloc(kind === 'integer' ? 4 : 8);
  if (kind === 'integer') bytes.writeInt32LE(value);
  else bytes.writeBigInt64LE(BigInt.asIntN(64, BigInt(Math.min(value, MAX_LONG))));
  return bytes;
}

/** The largest number below 2^63. */
const MAX_LONG = 2 ** 63 - 1024;

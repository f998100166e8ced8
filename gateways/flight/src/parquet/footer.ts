import { ByteWriter } from '@rfs/base/bytes';
import { DataType, type Schema, TimeUnit } from 'apache-arrow';
import { type FileMetaData, parquetMetadata } from 'hyparquet';
import { invalidRequestRefusal, unsupportedRequestRefusal } from '../errors.js';
import type { ReadableDataFile } from '../tables/index.js';

/** A file ends with the length of its footer, and "PAR1". */
const TAIL_BYTES = 8;
const MAX_FOOTER_BYTES = 64 * 1024 * 1024;
/** In Thrift's compact protocol: the type of a field of FileMetaData, and its number in zigzag encoding. */
const NUM_ROWS_FIELD = [6, 2 * 3];
const KEY_VALUE_FIELD = [9, 2 * 5];
const LIST_OF_ONE_STRUCT = 0x1c;
const NEXT_STRING_FIELD = 0x18;
const STOP = 0;

/** The end of a Parquet file (parquet-format, `FileMetaData` in parquet.thrift). */
export interface ParquetFooter {
  readonly offset: number;
  /** From `offset` to the end of the file. */
  readonly bytes: Uint8Array;
  readonly metadata: FileMetaData;
}

/** Throws INVALID_ARGUMENT if the file has no footer that can be read. */
export async function readParquetFooter(file: ReadableDataFile): Promise<ParquetFooter> {
  const tail = Buffer.alloc(TAIL_BYTES);
  await file.read(file.lengthBytes - TAIL_BYTES, tail);
  const length = tail.readUInt32LE() + TAIL_BYTES;
  if (tail.toString('latin1', 4) !== 'PAR1' || length > file.lengthBytes)
    throw invalidRequestRefusal('The Parquet file has no footer');
  if (length > MAX_FOOTER_BYTES)
    throw unsupportedRequestRefusal(`The footer has ${length} bytes; the limit is ${MAX_FOOTER_BYTES}`);
  const bytes = new Uint8Array(length);
  const offset = file.lengthBytes - length;
  await file.read(offset, bytes);
  try {
    return { offset, bytes, metadata: parquetMetadata(bytes.buffer, { geoparquet: false }) };
  } catch (error) {
    throw invalidRequestRefusal(`The footer of the Parquet file is damaged: ${(error as Error).message}`);
  }
}

/**
 * The bytes of a footer with other values for two fields. They are appended: in Thrift, the last value of a field counts.
 * @param rowCount the number of rows in the file
 * @param arrowSchema the types in which the decoder is to give the columns, as an IPC stream
 */
export function patchParquetFooter({ bytes }: ParquetFooter, rowCount: number, arrowSchema: Uint8Array): Uint8Array {
  const writer = new ByteWriter(bytes.length);
  writer.bytes(bytes.subarray(0, bytes.length - TAIL_BYTES - 1));
  writer.bytes(Uint8Array.from(NUM_ROWS_FIELD));
  writer.varint64(2 * rowCount);
  writer.bytes(Uint8Array.from(KEY_VALUE_FIELD));
  writer.uint8(LIST_OF_ONE_STRUCT);
  for (const text of ['ARROW:schema', Buffer.from(arrowSchema).toString('base64')]) {
    writer.uint8(NEXT_STRING_FIELD);
    writer.delimited(Buffer.from(text));
  }
  // Terminates the key-value struct and the FileMetaData struct.
  writer.bytes(Uint8Array.of(STOP, STOP));
  const tail = Buffer.from(bytes.subarray(-TAIL_BYTES));
  tail.writeUInt32LE(writer.offset);
  writer.bytes(tail);
  return writer.written();
}

/**
 * Gives the INT96 columns of `schema` the unit microseconds, as Spark and DuckDB read them. Nanoseconds end in the year
 * 2262, and warehouses write 9999-12-31 for "no end".
 */
export function coerceInt96(schema: Schema, { metadata }: ParquetFooter): void {
  const leaves = metadata.schema.slice(1).filter((element) => !element.num_children && element.type !== undefined);
  let next = 0;
  const visit = (type: DataType): void => {
    if (DataType.isDictionary(type)) visit(type.dictionary);
    else if (type.children) for (const child of type.children) visit(child.type);
    else if (leaves[next++]?.type === 'INT96') Object.assign(type, { unit: TimeUnit.MICROSECOND });
  };
  for (const { type } of schema.fields) visit(type);
}

import { ByteWriter } from '@rfs/base/bytes';

/**
 * A value in FlatBuffers' format. The fields of a table are in the order of their declaration; undefined means absent.
 * `structs` are 64-bit numbers: the members of all structures in a vector, with `size` of them in each.
 */
export type Flat =
  | { readonly table: readonly (Flat | undefined)[] }
  | { readonly vector: readonly Flat[] }
  | { readonly structs: readonly number[]; readonly size: number }
  | { readonly text: string }
  | { readonly int: number; readonly bytes: 1 | 2 | 4 | 8 };

export const int8 = (int: number): Flat => ({ int, bytes: 1 });
export const int16 = (int: number): Flat => ({ int, bytes: 2 });
export const int32 = (int: number): Flat => ({ int, bytes: 4 });
export const int64 = (int: number): Flat => ({ int, bytes: 8 });

/** A placeholder for the offset of a value that is written later. */
interface Gap {
  readonly at: number;
  readonly value: Flat;
}

/** Encodes a table with everything that it refers to. The length is a multiple of eight. */
export function encodeFlat(root: Flat): Uint8Array {
  const out = new ByteWriter(4096);
  out.fixed32(0);
  const gaps: Gap[] = [{ at: 0, value: root }];
  for (const { at, value } of gaps) {
    const start = writeValue(out, value, gaps);
    out.buffer.writeUInt32LE(start - at, at);
  }
  align(out, 8, 0);
  return out.written();
}

/** Writes a value that is referred to. Returns where it starts. Its own references are added to `gaps`. */
function writeValue(out: ByteWriter, value: Flat, gaps: Gap[]): number {
  if ('table' in value) return writeTable(out, value.table, gaps);
  if ('text' in value) {
    align(out, 4, 0);
    const start = out.offset;
    out.fixed32(Buffer.byteLength(value.text));
    out.utf8(value.text);
    out.uint8(0);
    return start;
  }
  // The elements start at a multiple of eight.
  align(out, 8, 4);
  const start = out.offset;
  if ('structs' in value) {
    out.fixed32(value.structs.length / value.size);
    for (const member of value.structs) out.fixed64(member);
  } else if ('vector' in value) {
    out.fixed32(value.vector.length);
    for (const element of value.vector) refer(out, element, gaps);
  }
  return start;
}

/** Writes a table's vtable (the field offsets), followed by the table itself. */
function writeTable(out: ByteWriter, fields: readonly (Flat | undefined)[], gaps: Gap[]): number {
  const places: number[] = [];
  let size = 4;
  for (const field of fields) {
    const bytes = field === undefined ? 0 : 'int' in field ? field.bytes : 4;
    if (bytes > 0) size = Math.ceil(size / bytes) * bytes;
    places.push(bytes === 0 ? 0 : size);
    size += bytes;
  }
  const listBytes = 4 + 2 * fields.length;
  align(out, 8, (8 - (listBytes % 8)) % 8);
  for (const value of [listBytes, size, ...places]) littleInt(out, value, 2);
  const start = out.offset;
  out.fixed32(listBytes);
  for (const [at, field] of fields.entries()) {
    if (field === undefined) continue;
    while (out.offset < start + (places[at] as number)) out.uint8(0);
    if ('int' in field) littleInt(out, field.int, field.bytes);
    else refer(out, field, gaps);
  }
  return start;
}

function refer(out: ByteWriter, value: Flat, gaps: Gap[]): void {
  gaps.push({ at: out.offset, value });
  out.fixed32(0);
}

function littleInt(out: ByteWriter, value: number, bytes: 1 | 2 | 4 | 8): void {
  if (bytes === 8) out.fixed64(value);
  else for (let at = 0; at < bytes; at++) out.uint8((value >> (8 * at)) & 255);
}

/** Writes zeros until the position is `rest` more than a multiple of `unit`. */
function align(out: ByteWriter, unit: number, rest: number): void {
  while (out.offset % unit !== rest) out.uint8(0);
}

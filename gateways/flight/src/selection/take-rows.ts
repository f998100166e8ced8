import { BufferType, Data, type DataType, Type } from 'apache-arrow';
import type { Buffers } from 'apache-arrow/data';
import { unsupportedRequestRefusal } from '../errors.js';

type Offsets = Int32Array | BigInt64Array;
/** All arrays of fixed-width values have these methods. */
type Values = Int32Array;

/**
 * Copies some rows of a column, without making a JavaScript value of each. `rows` are row numbers. The column
 * must come directly from a message, so it has no offset.
 */
export function takeRows(data: Data, rows: Int32Array): Data {
  const { type, values, nullBitmap, dictionary, variadicBuffers } = data;
  if (type.typeId === Type.Null) return new Data(type, 0, rows.length, rows.length);
  const nulls = data.nullCount > 0 ? takeBits(nullBitmap, rows) : undefined;
  const make = (buffers: Partial<Buffers<DataType>>, children: Data[] = []): Data => {
    const all = nulls === undefined ? buffers : { ...buffers, [BufferType.VALIDITY]: nulls };
    return new Data(type, 0, rows.length, nulls === undefined ? 0 : -1, all, children, dictionary, variadicBuffers);
  };
  switch (type.typeId) {
    case Type.Bool:
      return make({ [BufferType.DATA]: takeBits(values as Uint8Array, rows) });
    case Type.Utf8:
    case Type.Binary:
    case Type.LargeUtf8:
    case Type.LargeBinary: {
      const { offsets, ranges } = takeOffsets(data.valueOffsets as Offsets, rows);
      return make({ [BufferType.OFFSET]: offsets, [BufferType.DATA]: takeRanges(values as Uint8Array, ranges) });
    }
    case Type.List:
    case Type.LargeList:
    case Type.Map: {
      const { offsets, ranges } = takeOffsets(data.valueOffsets as Offsets, rows);
      return make({ [BufferType.OFFSET]: offsets }, [takeRows(data.children[0]!, rowsOf(ranges))]);
    }
    case Type.FixedSizeList: {
      const size = (type as DataType & { readonly listSize: number }).listSize;
      const inner = new Int32Array(rows.length * size);
      for (let at = 0; at < inner.length; at++) inner[at] = rows[Math.floor(at / size)]! * size + (at % size);
      return make({}, [takeRows(data.children[0]!, inner)]);
    }
    case Type.Struct:
      return make(
        {},
        data.children.map((child) => takeRows(child, rows)),
      );
    case Type.Union:
      throw unsupportedRequestRefusal(`A table with a column of type ${type} cannot be filtered`);
    default:
      return make({ [BufferType.DATA]: takeFixed(values as Values, data.stride, rows) });
  }
}

function takeBits(bits: Uint8Array, rows: Int32Array): Uint8Array {
  const taken = new Uint8Array((rows.length + 7) >> 3);
  for (let at = 0; at < rows.length; at++) {
    const row = rows[at]!;
    if (bits[row >> 3]! & (1 << (row & 7))) taken[at >> 3]! |= 1 << (at & 7);
  }
  return taken;
}

function takeFixed(values: Values, stride: number, rows: Int32Array): Values {
  const taken = new (values.constructor as Int32ArrayConstructor)(rows.length * stride);
  for (let at = 0; at < rows.length; at++) {
    const from = rows[at]! * stride;
    for (let part = 0; part < stride; part++) taken[at * stride + part] = values[from + part]!;
  }
  return taken;
}

/** The new offsets of variable-length values, and pairs of the old start and end of each value. */
function takeOffsets(offsets: Offsets, rows: Int32Array): { readonly offsets: Offsets; readonly ranges: Float64Array } {
  const ranges = new Float64Array(rows.length * 2);
  const taken = offsets instanceof BigInt64Array ? new BigInt64Array(rows.length + 1) : new Int32Array(rows.length + 1);
  let end = 0;
  for (let at = 0; at < rows.length; at++) {
    const row = rows[at]!;
    ranges[2 * at] = Number(offsets[row]);
    ranges[2 * at + 1] = Number(offsets[row + 1]);
    end += ranges[2 * at + 1]! - ranges[2 * at]!;
    if (taken instanceof BigInt64Array) taken[at + 1] = BigInt(end);
    else taken[at + 1] = end;
  }
  return { offsets: taken, ranges };
}

function takeRanges(values: Uint8Array, ranges: Float64Array): Uint8Array {
  const taken = new Uint8Array(lengthOf(ranges));
  let end = 0;
  for (let at = 0; at < ranges.length; at += 2) {
    taken.set(values.subarray(ranges[at], ranges[at + 1]), end);
    end += ranges[at + 1]! - ranges[at]!;
  }
  return taken;
}

function rowsOf(ranges: Float64Array): Int32Array {
  const rows = new Int32Array(lengthOf(ranges));
  let count = 0;
  for (let at = 0; at < ranges.length; at += 2) {
    for (let row = ranges[at]!; row < ranges[at + 1]!; row++) rows[count++] = row;
  }
  return rows;
}

function lengthOf(ranges: Float64Array): number {
  let length = 0;
  for (let at = 0; at < ranges.length; at += 2) length += ranges[at + 1]! - ranges[at]!;
  return length;
}

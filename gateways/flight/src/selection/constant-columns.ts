import {
  type Data,
  DataType,
  DateDay,
  Float64,
  Int32,
  Int64,
  makeData,
  Utf8,
  Vector,
  vectorFromArray,
} from 'apache-arrow';
import { strideForType } from 'apache-arrow/type';
import { unsupportedRequestRefusal } from '../errors.js';
import type { PartitionValue } from '../tables/index.js';
import { takeRows } from './take-rows.js';

/** The Arrow type of each kind of partition column, and how its builder takes a value. */
const PARTITION_COLUMNS: Readonly<Record<PartitionValue['type'], readonly [DataType, (text: string) => unknown]>> = {
  int32: [new Int32(), Number],
  int64: [new Int64(), BigInt],
  double: [new Float64(), Number],
  date: [new DateDay(), Date.parse],
  string: [new Utf8(), String],
};

/** A column with one row for each value. There must be at least one, and all have the same type. */
export function partitionColumn(values: readonly PartitionValue[]): Data {
  const [type, parse] = PARTITION_COLUMNS[values[0]!.type];
  return vectorFromArray(
    values.map(({ value }) => (value === null ? null : parse(value))),
    type,
  ).data[0]!;
}

/** A column with the same value in all rows. */
export function constantColumn(value: PartitionValue, length: number): Data {
  return takeRows(partitionColumn([value]), new Int32Array(length));
}

/** A column of any type that is null in all rows. */
export function nullColumn(type: DataType, length: number): Data {
  if (DataType.isUnion(type))
    throw unsupportedRequestRefusal(`A column of type ${type} must be in all files of the table`);
  const stride = strideForType(type);
  const childLength = DataType.isStruct(type) || DataType.isFixedSizeList(type) ? length * stride : 0;
  const isDictionary = DataType.isDictionary(type);
  const children = isDictionary ? [] : (type.children ?? []).map((child) => nullColumn(child.type, childLength));
  // Each type takes the buffers that it needs.
  return makeData({
    type,
    length,
    nullCount: length,
    nullBitmap: new Uint8Array((length + 7) >> 3),
    valueOffsets: new type.OffsetArrayType(length + 1),
    data: new (isDictionary ? type.indices : type).ArrayType(length * stride),
    views: new Uint8Array(length * stride),
    children,
    child: children[0],
    dictionary: isDictionary ? new Vector([nullColumn(type.dictionary, 0)]) : undefined,
  } as never);
}

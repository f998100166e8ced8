import { MalformedBytes } from '@rfs/base/bytes';
import avro from 'avsc';
import { formatJavaDouble, formatJavaFloat } from '../format/java-number.js';

/** A long type without loss of precision. The library's own long is a double. */
const EXACT_LONG = avro.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: (value: unknown) => typeof value === 'bigint',
  compare: (a: bigint, b: bigint) => Math.sign(Number(a - b)),
});

/** Throws MalformedBytes for an invalid schema. */
export function parseAvroSchema(schema: string): avro.Type {
  const typeHook = (each: unknown): avro.Type | undefined =>
    each === 'long' || (each as { type?: unknown } | null)?.type === 'long' ? EXACT_LONG : undefined;
  try {
    return avro.Type.forSchema(JSON.parse(schema), { wrapUnions: true, typeHook });
  } catch (error) {
    throw new MalformedBytes(`not an Avro schema: ${(error as Error).message}`);
  }
}

/** The first `count` records of a block, each as Java's JsonEncoder writes it. Throws MalformedBytes. */
export function* avroRecordsAsJson(type: avro.Type, block: Uint8Array, count: number): Generator<string, void> {
  const bytes = Buffer.from(block.buffer, block.byteOffset, block.length);
  for (let left = count, at = 0; left > 0; left--) {
    let found: { readonly value: unknown; readonly offset: number };
    try {
      found = type.decode(bytes, at);
    } catch (error) {
      throw new MalformedBytes(`an Avro record is corrupt: ${(error as Error).message}`);
    }
    if (found.offset < 0) throw new MalformedBytes('an Avro block ends within a record');
    at = found.offset;
    yield jsonOf(type, found.value);
  }
}

function jsonOf(type: avro.Type, value: unknown): string {
  if (value === null) return 'null';
  const fields = value as Record<string, unknown>;
  const member = (name: string, inner: avro.Type): string => `${quoted(name)}:${jsonOf(inner, fields[name])}`;
  if (type instanceof avro.types.RecordType) return `{${type.fields.map((field) => member(field.name, field.type))}}`;
  if (type instanceof avro.types.MapType) return `{${Object.keys(fields).map((key) => member(key, type.valuesType))}}`;
  if (type instanceof avro.types.ArrayType)
    return `[${(value as unknown[]).map((item) => jsonOf(type.itemsType, item))}]`;
  if (type instanceof avro.types.WrappedUnionType) {
    const [name] = Object.keys(fields) as [string];
    return `{${member(name, type.types.find(({ branchName }) => branchName === name)!)}}`;
  }
  if (type.typeName === 'float') return finite(formatJavaFloat(value as number));
  if (type.typeName === 'double') return finite(formatJavaDouble(value as number));
  if (Buffer.isBuffer(value)) return quoted(value.toString('latin1'));
  return typeof value === 'string' ? quoted(value) : String(value);
}

/** JSON cannot represent NaN and infinity, so they become strings. */
function finite(number: string): string {
  return /[a-z]/.test(number) ? quoted(number) : number;
}

/** Java uses upper-case digits in the escapes of control characters. */
function quoted(text: string): string {
  return JSON.stringify(text).replace(/\\(?:u00(..)|.)/g, (found, digits?: string) =>
    digits === undefined ? found : `\\u00${digits.toUpperCase()}`,
  );
}

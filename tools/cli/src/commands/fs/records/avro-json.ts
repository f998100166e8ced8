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

/** A schema in its JSON form, as far as it determines the encoding. */
type Schema = string | readonly Schema[] | ComplexSchema;

interface ComplexSchema {
  readonly type: string;
  readonly name?: string;
  readonly namespace?: string | null;
  readonly fields?: readonly { readonly name: string; readonly type: Schema }[];
  readonly symbols?: readonly string[];
  readonly items?: Schema;
  readonly values?: Schema;
  readonly size?: number;
}

const COMPLEX_TYPES = ['record', 'error', 'enum', 'array', 'map', 'fixed'];

/** Throws MalformedBytes for an invalid schema. */
export function parseAvroSchema(schema: string): avro.Type {
  const typeHook = (each: unknown): avro.Type | undefined => (each === 'long' ? EXACT_LONG : undefined);
  try {
    return avro.Type.forSchema(lenient(JSON.parse(schema)) as avro.Schema, { wrapUnions: true, typeHook });
  } catch (error) {
    throw new MalformedBytes(`not an Avro schema: ${(error as Error).message}`);
  }
}

/**
 * Java checks neither the names nor the defaults of a file's schema (DataFileStream.initialize), but the library does. So
 * the names are escaped, and everything that a reader does not need is left out.
 */
function lenient(schema: Schema): unknown {
  if (typeof schema === 'string') return escapedFullName(schema);
  if (!('type' in schema)) return schema.map(lenient);
  const { type, name, namespace, fields, symbols, items, values, size } = schema;
  if (!COMPLEX_TYPES.includes(type)) return lenient(type);
  return {
    type,
    size,
    name: name && escapedFullName(name),
    namespace: namespace ? escapedFullName(namespace) : (namespace ?? undefined),
    fields: fields?.map((field) => ({ name: escapedName(field.name), type: lenient(field.type) })),
    symbols: symbols?.map(escapedName),
    items: items && lenient(items),
    values: values && lenient(values),
  };
}

/** Replaces each character that a name may not have, and `_`, with its code: `a-b` becomes `a_2d00_b`, and no name `__`. */
function escapedName(name: string): string {
  return name.replace(/^\d|^$|[^A-Za-z\d]/g, (found) => `_${Buffer.from(found, 'utf16le').toString('hex')}_`);
}

function escapedFullName(name: string): string {
  return name.replace(/[^.]+/g, escapedName);
}

function originalName(name: string): string {
  return name.replace(/_([\da-f]*)_/g, (_, code: string) => Buffer.from(code, 'hex').toString('utf16le'));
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
  const member = (key: string, inner: avro.Type, name = originalName(key)): string =>
    `${quoted(name)}:${jsonOf(inner, fields[key])}`;
  if (type instanceof avro.types.RecordType) return `{${type.fields.map((field) => member(field.name, field.type))}}`;
  if (type instanceof avro.types.MapType)
    return `{${Object.keys(fields).map((key) => member(key, type.valuesType, key))}}`;
  if (type instanceof avro.types.EnumType) return quoted(originalName(value as string));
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

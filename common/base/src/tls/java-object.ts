// The subset of Java's object serialization in which a JCEKS keystore has its secret keys.
import type { ByteReader } from '../bytes/index.js';

const STREAM_HEADER = 0xaced0005;
const FIRST_HANDLE = 0x7e0000;
const Tag = { NULL: 0x70, REFERENCE: 0x71, CLASS: 0x72, OBJECT: 0x73, STRING: 0x74, ARRAY: 0x75 } as const;
/** The serialVersionUID and the flags of a class. */
const CLASS_HEADER_BYTES = 9;

/** DataInput.readUTF */
export function readUtf(reader: ByteReader): string {
  return reader.utf8(readUint16(reader));
}

/** Reads a stream with one object whose fields are strings and byte arrays. Returns the fields by name. */
export function readJavaObject(reader: ByteReader): Record<string, unknown> {
  if (reader.uint32() !== STREAM_HEADER) throw new Error('an entry is not a Java object');
  const handles: unknown[] = [];
  const register = <T>(value: T): T => {
    handles.push(value);
    return value;
  };
  /** A class is represented by the names of its fields, inherited ones first. */
  const readClass = (): string[] => {
    const names = register<string[]>([]);
    readUtf(reader);
    reader.skip(CLASS_HEADER_BYTES);
    for (let left = readUint16(reader); left > 0; left--) {
      reader.skip(1); // the type code
      names.push(readUtf(reader));
      read(); // the type name
    }
    reader.skip(1); // the end of the annotations
    for (const inherited of ((read() ?? []) as string[]).toReversed()) names.unshift(inherited);
    return names;
  };
  const read = (): unknown => {
    switch (reader.uint8()) {
      case Tag.NULL:
        return undefined;
      case Tag.REFERENCE:
        return handles[reader.uint32() - FIRST_HANDLE];
      case Tag.CLASS:
        return readClass();
      case Tag.STRING:
        return register(readUtf(reader));
      case Tag.ARRAY:
        read(); // the class byte[]
        return register(Buffer.from(reader.bytesCopy(reader.uint32())));
      case Tag.OBJECT: {
        const names = read() as string[];
        return Object.assign(register({}), Object.fromEntries(names.map((name) => [name, read()])));
      }
      default:
        throw new Error('an entry has an unknown structure');
    }
  };
  return read() as Record<string, unknown>;
}

function readUint16(reader: ByteReader): number {
  return reader.uint8() * 256 + reader.uint8();
}

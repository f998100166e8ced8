import type { ByteReader } from './reader.js';
import { ByteWriter } from './writer.js';

/** How one kind of message is written and read. `decode` reads exactly up to `end`, or throws MalformedBytes. */
export interface Codec<T> {
  readonly name: string;
  encode(writer: ByteWriter, message: T): void;
  decode(reader: ByteReader, end: number): T;
}

/** The bytes of a single message, in memory of their own. PERF: reuse a ByteWriter where there are many messages. */
export function encodeToBytes<T>(codec: Codec<T>, message: T): Buffer {
  const writer = new ByteWriter(256);
  codec.encode(writer, message);
  return writer.copy();
}

import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { failure, type HdfsFailure } from '../exceptions/index.js';
import type { TokenProto } from '../messages/index.js';
import { readSized, readText, writeSized, writeText } from './writable.js';

/** Token.write */
export function writeTokenFields(writer: ByteWriter, { identifier, password, kind, service }: TokenProto): void {
  writeSized(writer, identifier);
  writeSized(writer, password);
  writeText(writer, kind);
  writeText(writer, service);
}

/** Token.readFields. Throws MalformedBytes. */
export function readTokenFields(reader: ByteReader): TokenProto {
  return {
    identifier: readSized(reader),
    password: readSized(reader),
    kind: readText(reader),
    service: readText(reader),
  };
}

/** Token.encodeToUrlString: the fields in base64 for URLs. */
export function tokenUrlString(token: TokenProto): string {
  const writer = new ByteWriter(64);
  writeTokenFields(writer, token);
  return Buffer.from(writer.copy()).toString('base64url');
}

/** Token.decodeFromUrlString */
export function tokenFromUrlString(text: string): TokenProto | HdfsFailure {
  return readToken(Buffer.from(text, 'base64url'), readTokenFields);
}

/** Returns what `read` finds in the bytes. If they end too early, returns the same error as Java. */
export function readToken<T>(bytes: Uint8Array, read: (reader: ByteReader) => T): T | HdfsFailure {
  try {
    return read(new ByteReader(bytes));
  } catch (error) {
    if (error instanceof MalformedBytes) return failure('EOFException', 'java.io.EOFException');
    throw error;
  }
}

import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { failure, type HdfsFailure } from '../exceptions/index.js';
import type { TokenProto } from '../messages/index.js';
import { readHadoopText, readLengthPrefixed, writeHadoopText, writeLengthPrefixed } from './writable.js';

/** Token.write */
export function writeTokenFields(writer: ByteWriter, { identifier, password, kind, service }: TokenProto): void {
  writeLengthPrefixed(writer, identifier);
  writeLengthPrefixed(writer, password);
  writeHadoopText(writer, kind);
  writeHadoopText(writer, service);
}

/** Token.readFields. Throws MalformedBytes. */
export function readTokenFields(reader: ByteReader): TokenProto {
  return {
    identifier: readLengthPrefixed(reader),
    password: readLengthPrefixed(reader),
    kind: readHadoopText(reader),
    service: readHadoopText(reader),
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
  return decodeOrEofFailure(Buffer.from(text, 'base64url'), readTokenFields);
}

/** Returns what `read` finds in the bytes. If they end too early, returns the same error as Java. */
export function decodeOrEofFailure<T>(bytes: Uint8Array, read: (reader: ByteReader) => T): T | HdfsFailure {
  try {
    return read(new ByteReader(bytes));
  } catch (error) {
    if (error instanceof MalformedBytes) return failure('EOFException', 'java.io.EOFException');
    throw error;
  }
}

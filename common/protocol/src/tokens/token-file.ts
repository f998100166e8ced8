import { readFileSync } from 'node:fs';
import { type ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { writePrivateFile } from '@rfs/base/disk';
import { isFailure } from '@rfs/base/failure';
import { failure, type HdfsFailure } from '../exceptions/index.js';
import { decodeCredentialsProto, type TokenProto } from '../messages/index.js';
import { decodeOrEofFailure, readTokenFields, writeTokenFields } from './token.js';
import { readLengthPrefixed, readVariableLong, writeHadoopText, writeVariableLong } from './writable.js';

/** "HDTS" */
const MAGIC = 0x48445453;
const WRITABLE = 0;
const PROTOBUF = 1;

/**
 * Reads the tokens of a file such as HADOOP_TOKEN_FILE_LOCATION names, in either format
 * (Credentials.readTokenStorageFile). Fails with IOException.
 */
export function readTokenFile(path: string): TokenProto[] | HdfsFailure {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    return failure('IOException', `The token file ${path} cannot be read: ${(error as Error).message}`);
  }
  const tokens = decodeOrEofFailure(bytes, readCredentials);
  return isFailure(tokens) ? failure('IOException', `${path} is not a token file of Hadoop`) : tokens;
}

/** Writes a file that only its owner can read, in the format that all versions of Hadoop know. Throws when that fails. */
export function writeTokenFile(path: string, tokens: readonly TokenProto[]): void {
  const writer = new ByteWriter(256);
  writer.uint32(MAGIC);
  writer.uint8(WRITABLE);
  writeVariableLong(writer, tokens.length);
  for (const [i, token] of tokens.entries()) {
    // The alias only has to be unique. Clients choose a token by its kind and its service.
    const isFirst = tokens.findIndex(({ service }) => service === token.service) === i;
    writeHadoopText(writer, isFirst ? token.service : `${token.service} ${token.kind}`);
    writeTokenFields(writer, token);
  }
  // No secret keys follow.
  writeVariableLong(writer, 0);
  writePrivateFile(path, writer.written());
}

function readCredentials(reader: ByteReader): TokenProto[] {
  const format = reader.uint32() === MAGIC ? reader.uint8() : undefined;
  if (format === PROTOBUF) {
    return decodeCredentialsProto(reader, reader.delimitedEnd()).tokens.flatMap(({ token }) => token ?? []);
  }
  if (format !== WRITABLE) throw new MalformedBytes('an unknown format');
  const tokens: TokenProto[] = [];
  for (let left = readVariableLong(reader); left > 0; left--) {
    readLengthPrefixed(reader);
    tokens.push(readTokenFields(reader));
  }
  return tokens;
}

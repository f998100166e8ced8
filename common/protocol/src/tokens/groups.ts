import { type ByteReader, ByteWriter } from '@rfs/base/bytes';
import { readVariableLong, writeHadoopText, writeVariableLong } from './writable.js';

// The groups in a token's identifier, after their count. A name is a Text. A negative length -N instead announces N
// UUIDs of 16 bytes each, which is how Entra ID names groups. Releases without that form refuse such a token.

/** The room for groups. With the other fields, and as base64, they must fit into a SASL message of 8 KiB. */
export const MAX_TOKEN_GROUP_BYTES = 4800;
/** Groups of up to this size are written as names, so that every 1.x release can read them. */
const MAX_UNPACKED_BYTES = 2500;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;
const UUID_BYTES = 16;

/** The bytes of the groups in a token's identifier. */
export function encodeTokenGroups(groups: readonly string[]): Uint8Array {
  const writer = new ByteWriter(128);
  const packs = Buffer.byteLength(groups.join()) > MAX_UNPACKED_BYTES;
  const uuids: string[] = [];
  const flush = (): void => {
    if (uuids.length === 0) return;
    writeVariableLong(writer, -uuids.length);
    writer.bytes(Buffer.from(uuids.splice(0).join('').replaceAll('-', ''), 'hex'));
  };
  for (const group of groups) {
    if (packs && UUID.test(group)) {
      uuids.push(group);
      continue;
    }
    flush();
    writeHadoopText(writer, group);
  }
  flush();
  return writer.copy();
}

/** Reads what `encodeTokenGroups` has written for `count` groups. Throws MalformedBytes. */
export function readTokenGroups(reader: ByteReader, count: number): string[] {
  const groups: string[] = [];
  while (groups.length < count) {
    const length = readVariableLong(reader);
    if (length >= 0) groups.push(Buffer.from(reader.bytes(length)).toString('utf8'));
    for (let read = 0; read < -length; read++) {
      const digits = Buffer.from(reader.bytes(UUID_BYTES)).toString('hex');
      groups.push(digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'));
    }
  }
  return groups;
}

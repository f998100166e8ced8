// The values that ops are made of (FSImageSerialization). Each function throws MalformedBytes.
import { type ByteReader, type Codec, MalformedBytes, numberOfLong } from '@rfs/base/bytes';
import {
  type AclEntryProto,
  type CacheDirectiveInfoProto,
  type CachePoolInfoProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { readHadoopText, readVariableLong } from '@rfs/protocol/tokens';
import type { EditOpBlock, PermissionStatus, RetryCacheIds } from './ops.js';

/** In the order of Java's enum StorageType, whose ordinals the edits have. */
const STORAGE_TYPES = [
  StorageTypeProto.RAM_DISK,
  StorageTypeProto.SSD,
  StorageTypeProto.DISK,
  StorageTypeProto.ARCHIVE,
  StorageTypeProto.PROVIDED,
  StorageTypeProto.NVDIMM,
];

/** Hadoop's class UTF8 writes each half of a surrogate pair as three bytes (CESU-8), which is not UTF-8. */
const SURROGATE = /\xed[\xa0-\xbf][\x80-\xbf]/g;

/** A string with a length of 16 bits. */
export function readShortString(reader: ByteReader): string {
  const length = reader.uint16();
  const text = reader.utf8(length);
  if (!text.includes('\ufffd')) return text;
  const bytes = reader.buffer.subarray(reader.offset - length, reader.offset);
  let decoded = '';
  let at = 0;
  for (const { index } of bytes.toString('latin1').matchAll(SURROGATE)) {
    const unit = 0xd000 | ((bytes.readUInt8(index + 1) & 0x3f) << 6) | (bytes.readUInt8(index + 2) & 0x3f);
    decoded += bytes.toString('utf8', at, index) + String.fromCharCode(unit);
    at = index + 3;
  }
  return decoded + bytes.toString('utf8', at);
}

/** A quota or another limit, which may be Long.MAX_VALUE. */
export function readQuotaOrLimit(reader: ByteReader): number {
  return numberOfLong(exactLong(reader));
}

function exactLong(reader: ByteReader): bigint {
  reader.skip(8);
  return reader.buffer.readBigInt64BE(reader.offset - 8);
}

/** `count` items, each of at least one byte. */
export function readList<Item>(reader: ByteReader, count: number, item: (reader: ByteReader) => Item): Item[] {
  if (count < 0 || count > reader.remaining) throw new MalformedBytes(`a list of ${count} items does not fit into it`);
  return Array.from({ length: count }, () => item(reader));
}

/** A protobuf message with its length before it. Its byte fields are copies. */
export function readDelimitedMessage<Message>(reader: ByteReader, codec: Codec<Message>): Message {
  return codec.decode(reader, reader.delimitedEnd());
}

export function readRetryCacheIds(reader: ByteReader): RetryCacheIds {
  return { clientId: reader.bytesCopy(reader.uint16()), callId: reader.int32() };
}

export function readPermissionStatus(reader: ByteReader): PermissionStatus {
  return { owner: readHadoopText(reader), group: readHadoopText(reader), mode: reader.uint16() };
}

export function readBlockArray(reader: ByteReader): EditOpBlock[] {
  return readList(reader, reader.int32(), () => ({
    id: reader.id64(),
    lengthBytes: reader.int64(),
    stamp: reader.int64(),
  }));
}

/** Each length and stamp is the difference to that of the block before (readCompactBlockArray). */
export function readCompactBlockArray(reader: ByteReader): EditOpBlock[] {
  let lengthBytes = 0;
  let stamp = 0;
  return readList(reader, readVariableLong(reader), () => {
    const id = reader.id64();
    lengthBytes += readVariableLong(reader);
    stamp += readVariableLong(reader);
    return { id, lengthBytes, stamp };
  });
}

/** AclEditLogUtil.read. The ordinals of Java's enums are the numbers of the protobuf enums. */
export function readAclEntries(reader: ByteReader): AclEntryProto[] {
  return readList(reader, reader.int32(), () => {
    const bits = reader.uint8();
    const name = bits & 0x40 ? readShortString(reader) : undefined;
    return { type: (bits >> 3) & 3, scope: (bits >> 5) & 1, permissions: bits & 7, name } as AclEntryProto;
  });
}

export function readStorageType(reader: ByteReader): StorageTypeProto {
  const ordinal = reader.int32();
  const type = STORAGE_TYPES[ordinal];
  if (type === undefined) throw new MalformedBytes(`storage type ${ordinal} is unknown`);
  return type;
}

export function readCacheDirective(reader: ByteReader): CacheDirectiveInfoProto {
  const id = reader.int64();
  const next = optionalFields(reader, 4);
  return {
    id,
    path: next(readShortString),
    replication: next(() => reader.uint16()),
    pool: next(readShortString),
    expiration: next(() => ({ millis: exactLong(reader), isRelative: false })),
  };
}

export function readCachePool(reader: ByteReader): CachePoolInfoProto {
  const poolName = readShortString(reader);
  const next = optionalFields(reader, 6);
  return {
    poolName,
    ownerName: next(readShortString),
    groupName: next(readShortString),
    mode: next(() => reader.uint16()),
    limit: next(readQuotaOrLimit),
    maxRelativeExpiry: next(exactLong),
    defaultReplication: next(() => reader.uint16()),
  };
}

/** Reads a word with one bit for each of `count` fields. The result reads the next field if its bit is set. */
function optionalFields(reader: ByteReader, count: number) {
  const flags = reader.uint32();
  if (flags >>> count !== 0) throw new MalformedBytes(`the flags ${flags} name unknown fields`);
  let bit = 0;
  return <Value>(read: (reader: ByteReader) => Value): Value | undefined =>
    flags & (1 << bit++) ? read(reader) : undefined;
}

import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { idFromHalves, idHigh, idLow } from '@rfs/base/ids';
import { AccessModeProto, BlockTokenSecretProto, enumName, StorageTypeProto } from '../messages/index.js';
import { parseQop, type Qop } from '../sasl/index.js';
import { type BlockGrant, decodeBlockGrant, encodeBlockGrant } from './block-grant.js';
import type { BlockTokenFormat } from './block-token-format.js';
import {
  readLengthPrefixed,
  readVariableLong,
  writeHadoopText,
  writeLengthPrefixed,
  writeVariableLong,
} from './writable.js';

/** What a block token allows (BlockTokenIdentifier). */
export interface BlockTokenIdentifier {
  /** In ms since 1970. */
  readonly expiryMs: number;
  readonly keyId: number;
  readonly user: string;
  readonly poolId: string;
  readonly blockId: number;
  readonly modes: readonly AccessModeProto[];
  /** The storages that may be written to. Empty lists allow all. */
  readonly storageTypes: readonly StorageTypeProto[];
  readonly storageIds: readonly string[];
  /**
   * The protection that the client uses at the data port (handshakeMsg). Without it, the datanode's settings decide.
   */
  readonly qop?: Qop | undefined;
  /** Narrows the modes. It comes after all fields that Hadoop knows. */
  readonly grant?: BlockGrant | undefined;
}

type Names<Value> = Readonly<Record<string, Value>>;

/** The name of an access mode in HDFS. */
export const accessModeName = (mode: AccessModeProto): string => enumName(AccessModeProto, mode);

/** PERF: memory of its own for each token would cost as much as its signature. */
const identifierWriter = new ByteWriter(256);

/** Writes the fields that the format has, byte for byte as Hadoop does. */
export function encodeBlockTokenIdentifier(
  id: BlockTokenIdentifier,
  { encoding, fields = 'all' }: BlockTokenFormat,
): Uint8Array {
  const modes = [...id.modes].sort((a, b) => a - b);
  const grant = fields === 'all' ? id.grant : undefined;
  const writer = identifierWriter;
  writer.reset();
  if (encoding === 'protobuf') {
    BlockTokenSecretProto.encode(writer, {
      expiryDate: id.expiryMs,
      keyId: id.keyId >>> 0,
      userId: id.user,
      blockPoolId: id.poolId,
      blockId: id.blockId,
      modes,
      storageTypes: [...id.storageTypes],
      storageIds: [...id.storageIds],
      handshakeSecret: id.qop && Buffer.from(id.qop),
      rfsGrant: grant && encodeBlockGrant(grant),
    });
    return Buffer.from(writer.written());
  }
  writeVariableLong(writer, id.expiryMs);
  writeVariableLong(writer, id.keyId);
  writeString(writer, id.user);
  writeString(writer, id.poolId);
  writeBlockId(writer, id.blockId);
  writeEnums(writer, AccessModeProto, modes);
  if (fields === 'hadoop-2') return Buffer.from(writer.written());
  writeEnums(writer, StorageTypeProto, id.storageTypes);
  writeVariableLong(writer, id.storageIds.length);
  for (const storageId of id.storageIds) writeString(writer, storageId);
  if (id.qop !== undefined || grant !== undefined) writeHadoopText(writer, id.qop ?? '');
  if (grant !== undefined) writeLengthPrefixed(writer, encodeBlockGrant(grant));
  return Buffer.from(writer.written());
}

/** Reads either format, and checks no signature. Undefined when the bytes are malformed. */
export function decodeBlockTokenIdentifier(bytes: Uint8Array): BlockTokenIdentifier | undefined {
  const reader = new ByteReader(bytes);
  try {
    // The legacy format begins with the length of the expiry date, which is a negative byte.
    const first = bytes[0] ?? 0;
    return first > 0 && first < 0x80 ? readProtobuf(reader) : readLegacy(reader);
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

function readProtobuf(reader: ByteReader): BlockTokenIdentifier {
  const proto = BlockTokenSecretProto.decode(reader, reader.remaining);
  const {
    expiryDate = 0,
    keyId = 0,
    userId = '',
    blockPoolId = '',
    blockId = 0,
    handshakeSecret,
    rfsGrant,
    ...lists
  } = proto;
  return {
    expiryMs: expiryDate,
    keyId: keyId | 0,
    user: userId,
    poolId: blockPoolId,
    blockId,
    ...lists,
    ...readQop(handshakeSecret),
    ...(rfsGrant && { grant: decodeBlockGrant(rfsGrant) }),
  };
}

function readLegacy(reader: ByteReader): BlockTokenIdentifier {
  return {
    expiryMs: readVariableLong(reader),
    keyId: readVariableLong(reader),
    user: readString(reader),
    poolId: readString(reader),
    blockId: readBlockId(reader),
    modes: readList(reader, () => readEnum(reader, AccessModeProto)),
    // Hadoop 2 ends here.
    storageTypes: reader.remaining === 0 ? [] : readList(reader, () => readEnum(reader, StorageTypeProto)),
    storageIds: reader.remaining === 0 ? [] : readList(reader, () => readString(reader)),
    ...readQop(reader.remaining === 0 ? undefined : readLengthPrefixed(reader)),
    ...(reader.remaining > 0 && { grant: decodeBlockGrant(readLengthPrefixed(reader)) }),
  };
}

/** Older namenodes of Apache encrypt the message. Such a token names no quality. */
function readQop(handshakeMessage: Uint8Array | undefined): { qop?: Qop } {
  const qop = parseQop(handshakeMessage);
  return qop === undefined ? {} : { qop };
}

/** The first byte of a variable long that is negative and takes eight more bytes. They hold its complement. */
const LONGEST_NEGATIVE = 0x80;

/** The id of an internal block or block group is near -2^63 on the wire, which no number can hold. */
function writeBlockId(writer: ByteWriter, id: number): void {
  if (id >= 0) {
    writeVariableLong(writer, id);
    return;
  }
  writer.uint8(LONGEST_NEGATIVE);
  writer.int32(~idHigh(id));
  writer.int32(~idLow(id));
}

function readBlockId(reader: ByteReader): number {
  if (reader.buffer[reader.offset] !== LONGEST_NEGATIVE) return readVariableLong(reader);
  reader.uint8();
  return idFromHalves(~reader.int32() >>> 0, ~reader.int32() >>> 0);
}

/** WritableUtils.writeString */
function writeString(writer: ByteWriter, text: string): void {
  writer.int32(Buffer.byteLength(text));
  writer.utf8(text);
}

/** Java's null, which has the length -1, becomes an empty text. */
function readString(reader: ByteReader): string {
  const length = reader.int32();
  if (length < -1 || length > reader.remaining) throw new MalformedBytes(`a string of ${length} bytes`);
  return length <= 0 ? '' : reader.utf8(length);
}

function writeEnums(writer: ByteWriter, names: Names<number>, values: readonly number[]): void {
  writeVariableLong(writer, values.length);
  for (const value of values) {
    const name = enumName(names, value);
    writeVariableLong(writer, name.length);
    writer.utf8(name);
  }
}

function readEnum<Value>(reader: ByteReader, names: Names<Value>): Value {
  const name = Buffer.from(readLengthPrefixed(reader)).toString('latin1');
  if (!Object.hasOwn(names, name)) throw new MalformedBytes('an unknown name');
  return names[name] as Value;
}

function readList<Item>(reader: ByteReader, readItem: () => Item): Item[] {
  const count = readVariableLong(reader);
  if (count < 0 || count > reader.remaining) throw new MalformedBytes(`a list of ${count} items`);
  return Array.from({ length: count }, readItem);
}

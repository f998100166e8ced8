import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { decodeSnapshotSpans, encodeSnapshotSpans, type SnapshotSpan } from '../inodes/snapshot-spans.js';
import { RowKeyBuilder, TablePrefix, tableKeyBounds } from '../rows/keys.js';

/** An old row. It is valid for the snapshot with `number`, and for the earlier ones that are in `seen`. */
export interface SnapshotRowVersion {
  readonly number: number;
  readonly seen: readonly SnapshotSpan[];
  /** Undefined means that there was no row. */
  readonly value: Uint8Array | undefined;
  /** Whether quotas count the entry in the row; see SnapshotQuotaMark. */
  readonly mark: number;
}

/** After the row's own key come a byte 0 and the number. */
const TAIL_BYTES = 5;
const HEAD_BYTES = 1;
/** In the key of an entry, the name follows the table and the id of the directory. */
const NAME_AT = 9;
const MAX_KEY_BYTES = 511;
const MARK = Uint8Array.of(1);

const keyBuffers = [Buffer.alloc(MAX_KEY_BYTES), Buffer.alloc(MAX_KEY_BYTES), Buffer.alloc(MAX_KEY_BYTES)] as const;
const keys = new RowKeyBuilder();
const reader = new ByteReader(new Uint8Array(0));
const writer = new ByteWriter(1024);

/**
 * The key under which the row `key` is kept for a snapshot. There are three buffers, so that a range can have two
 * bounds.
 */
function keptKey(key: Uint8Array, number: number, buffer: 0 | 1 | 2 = 0): Uint8Array {
  const made = keyBuffers[buffer];
  made[0] = TablePrefix.VERSIONS;
  made.set(key, HEAD_BYTES);
  shiftName(made, HEAD_BYTES, key.length, 1);
  made[HEAD_BYTES + key.length] = 0;
  made.writeUInt32BE(number, HEAD_BYTES + key.length + 1);
  return made.subarray(0, HEAD_BYTES + key.length + TAIL_BYTES);
}

/** The lower bound of the row versions for keys from `key` on. */
export function rowVersionKey(key: Uint8Array): Uint8Array {
  const made = Buffer.alloc(HEAD_BYTES + key.length);
  made[0] = TablePrefix.VERSIONS;
  made.set(key, HEAD_BYTES);
  shiftName(made, HEAD_BYTES, key.length, 1);
  return made;
}

/** The lowest key after all versions of the row `key`. */
export function keyAfterRowVersions(key: Uint8Array): Uint8Array {
  const after = Buffer.alloc(HEAD_BYTES + key.length + 1, 1);
  after.set(rowVersionKey(key));
  return after;
}

/** The row's own key, from the key under which it is kept. */
export function rowKeyOfVersion(kept: Uint8Array): Uint8Array {
  const key = Uint8Array.prototype.slice.call(kept, HEAD_BYTES, kept.length - TAIL_BYTES);
  shiftName(key, 0, key.length, -1);
  return key;
}

/**
 * Adds to each byte of the name in the key of an entry. Row versions must sort as their own keys do, so the byte 0
 * after a name must be less than all bytes of a longer name or bound. UTF-8 has no byte 255 that would overflow.
 */
function shiftName(bytes: Uint8Array, keyStart: number, keyLength: number, by: 1 | -1): void {
  if (bytes[keyStart] !== TablePrefix.ENTRIES) return;
  for (let at = keyStart + NAME_AT; at < keyStart + keyLength; at++) bytes[at]! += by;
}

export function snapshotNumberOfRowVersion(kept: Uint8Array): number {
  return Buffer.from(kept.buffer, kept.byteOffset, kept.length).readUInt32BE(kept.length - 4);
}

/**
 * The key for a row in the table that lists the row versions of each snapshot. Without `key`, the lower bound for the
 * snapshot.
 */
export function rowVersionBySnapshotKey(number: number, key: Uint8Array = new Uint8Array(0)): Uint8Array {
  const made = keyBuffers[2];
  made[0] = TablePrefix.VERSIONS_BY_SNAPSHOT;
  made.writeUInt32BE(number, 1);
  made.set(key, 5);
  return made.subarray(0, 5 + key.length);
}

/** The number of the snapshot in a key of the VERSIONS_BY_SNAPSHOT or SNAPSHOT_XATTR_BYTES table. */
export function snapshotNumberInKey(key: Uint8Array): number {
  return Buffer.from(key.buffer, key.byteOffset, key.length).readUInt32BE(1);
}

export function decodeRowVersion(number: number, bytes: Uint8Array): SnapshotRowVersion {
  reader.reset(bytes);
  const seen = decodeSnapshotSpans(reader);
  const kind = reader.uint8();
  if (kind === 0) return { number, seen, value: undefined, mark: 0 };
  return { number, seen, value: Uint8Array.from(reader.bytes(reader.remaining)), mark: kind - 1 };
}

/**
 * The row as the snapshot with the number `from` sees it: the oldest version that is kept for a number from `from` to
 * `upTo`.
 */
export function oldestRowVersion(
  store: StoreReader,
  key: Uint8Array,
  from: number,
  upTo = 0xffffffff,
  newestInstead = false,
): SnapshotRowVersion | undefined {
  // A client may ask for a name that is too long to exist.
  if (HEAD_BYTES + key.length + TAIL_BYTES > MAX_KEY_BYTES) return undefined;
  let found: SnapshotRowVersion | undefined;
  const end = keptKey(key, upTo, 1);
  const after = Buffer.alloc(end.length + 1);
  after.set(end);
  store.range(
    keptKey(key, from),
    after,
    (at, value) => {
      found = decodeRowVersion(snapshotNumberOfRowVersion(at), value);
      return false;
    },
    newestInstead,
  );
  return found;
}

/** The version of a row that is kept for exactly this snapshot. */
export function rowVersionForSnapshot(
  store: StoreReader,
  key: Uint8Array,
  number: number,
): SnapshotRowVersion | undefined {
  const value = store.get(keptKey(key, number));
  return value === undefined ? undefined : decodeRowVersion(number, value);
}

/** The newest row version of a row, for snapshots up to `upTo`. */
export function newestRowVersion(
  store: StoreReader,
  key: Uint8Array,
  upTo = 0xffffffff,
): SnapshotRowVersion | undefined {
  return oldestRowVersion(store, key, 0, upTo, true);
}

export function putRowVersion(
  store: StoreWriter,
  key: Uint8Array,
  { number, seen, value, mark }: SnapshotRowVersion,
): void {
  countXAttrBytes(store, key, number, value);
  writer.reset();
  encodeSnapshotSpans(writer, seen);
  writer.uint8(value === undefined ? 0 : 1 + mark);
  if (value !== undefined) writer.bytes(value);
  store.put(keptKey(key, number), writer.written());
  store.put(rowVersionBySnapshotKey(number, key), MARK);
}

export function deleteRowVersion(store: StoreWriter, key: Uint8Array, number: number): void {
  countXAttrBytes(store, key, number, undefined);
  store.delete(keptKey(key, number));
  store.delete(rowVersionBySnapshotKey(number, key));
}

/**
 * Updates the SNAPSHOT_XATTR_BYTES table for a row version that is about to get this value. An ACL counts as an extended
 * attribute, because it can be as large.
 */
function countXAttrBytes(store: StoreWriter, key: Uint8Array, number: number, value: Uint8Array | undefined): void {
  if (key[0] !== TablePrefix.XATTRS && key[0] !== TablePrefix.ACLS) return;
  const addedBytes = (value?.length ?? 0) - (rowVersionForSnapshot(store, key, number)?.value?.length ?? 0);
  const counter = keys.small(TablePrefix.SNAPSHOT_XATTR_BYTES, number);
  const bytes = decodeByteCount(store.get(counter)) + addedBytes;
  if (bytes > 0) {
    writer.reset();
    writer.varint64(bytes);
    store.put(counter, writer.written());
  } else store.delete(counter);
}

/** The size of the replaced and deleted extended attributes and ACLs that the snapshots with these numbers keep. */
export function keptXAttrBytes(store: StoreReader, numbers: ReadonlySet<number>): number {
  let bytes = 0;
  store.range(...tableKeyBounds(TablePrefix.SNAPSHOT_XATTR_BYTES), (key, value) => {
    if (numbers.has(snapshotNumberInKey(key))) bytes += decodeByteCount(value);
    return true;
  });
  return bytes;
}

function decodeByteCount(value: Uint8Array | undefined): number {
  if (value === undefined) return 0;
  reader.reset(value);
  return reader.varint64();
}

/** The id of the block in a row of the BLOCKS table; undefined when there is no row. */
export function blockIdInRow(value: Uint8Array | undefined): number | undefined {
  if (value === undefined) return undefined;
  reader.reset(value);
  return reader.id64();
}

/** True if the newest row version of `key` contains the block. */
export function isBlockInRowVersion(store: StoreReader, key: Uint8Array, block: number): boolean {
  return blockIdInRow(newestRowVersion(store, key)?.value) === block;
}

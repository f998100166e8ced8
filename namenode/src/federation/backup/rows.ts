import { ByteReader, ByteWriter, MalformedBytes, ScratchBuffer } from '@rfs/base/bytes';
import type { StoreReader } from '@rfs/base/store';
import type { BackupPageProto } from '../../generated/backup.js';
import { TablePrefix } from '../../namespace/index.js';
import {
  addToStoreDigest,
  DIGEST_RANGE_END_KEY,
  DIGEST_RANGE_START_KEY,
  MAX_ROW_KEY_BYTES,
  rowChecksum,
} from '../../store/index.js';

/**
 * Encodes rows, starting at the key `from`, until the page reaches `pageBytes`. The page does not share the store's
 * memory. `digest` covers all rows that were read.
 */
export function encodeBackupPage(
  store: StoreReader,
  from: Uint8Array | undefined,
  pageBytes: number,
): BackupPageProto & { readonly digest: number } {
  let digest = 0;
  const writer = new ByteWriter(pageBytes);
  let next: Uint8Array | undefined;
  store.range(from ?? DIGEST_RANGE_START_KEY, DIGEST_RANGE_END_KEY, (key, value) => {
    if (writer.offset >= pageBytes) {
      next = Uint8Array.from(key);
      return false;
    }
    digest = addToStoreDigest(digest, rowChecksum(key, value));
    // Omit the master keys, with which a reader of the backup could compute the passwords of its tokens.
    if (key[0] === TablePrefix.MASTER_KEYS) return true;
    writer.delimited(key);
    writer.delimited(value);
    return true;
  });
  return { rows: new Uint8Array(writer.written()), next, digest };
}

/** Counts the rows in a page. Throws MalformedBytes if any row is not valid for a store. */
export function countBackupPageRows(page: Uint8Array): number {
  let count = 0;
  for (const reader = new ByteReader(page); reader.remaining > 0; count++) {
    const keyBytes = reader.varint32();
    if (keyBytes < 1 || keyBytes > MAX_ROW_KEY_BYTES || page[reader.offset] === DIGEST_RANGE_END_KEY[0])
      throw new MalformedBytes('a row has an invalid key');
    reader.skip(keyBytes);
    reader.skip(reader.varint32());
  }
  return count;
}

/** Visits the rows of a page that `countBackupPageRows` has accepted. PERF: key and value are valid only during the visit. */
export function visitBackupPageRows(page: Uint8Array, visit: (key: Uint8Array, value: Uint8Array) => void): void {
  const reader = new ByteReader(page);
  const next = (memory: ScratchBuffer): Uint8Array => {
    const lengthBytes = reader.varint32();
    reader.skip(lengthBytes);
    return memory.copy(page, reader.offset - lengthBytes, reader.offset);
  };
  for (const [key, value] = [new ScratchBuffer(), new ScratchBuffer()]; reader.remaining > 0;)
    visit(next(key), next(value));
}

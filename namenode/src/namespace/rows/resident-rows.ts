import { ROOT_INODE_ID } from '@rfs/base/ids';
import { Keys, Table, tableBounds } from './keys.js';

function rowsOf(table: number, id: number): [Uint8Array, Uint8Array] {
  const keys = new Keys();
  return [keys.from(table, id), keys.to(table, id)];
}

/**
 * The ranges of keys that a remote store keeps in memory. They do not grow with the number of files. Logins, metrics
 * and the rollback of a batch read only these, so they work while the store is unavailable.
 */
export const RESIDENT_ROWS: readonly (readonly [Uint8Array, Uint8Array])[] = [
  ...[
    Table.META,
    Table.NAMES,
    Table.STORAGES,
    Table.KNOWN_STORAGES,
    Table.OPEN_FILES,
    Table.SNAPSHOTS,
    Table.SNAPSHOTTABLE,
    Table.TOKENS,
    Table.TOKENS_BY_EXPIRY,
    Table.TOKEN_OWNERS,
    Table.S3_KEYS,
    Table.S3_KEYS_BY_USER,
    Table.REVOCATIONS,
    Table.MASTER_KEYS,
    Table.ACCESS_POLICIES,
    Table.ENCRYPTION_ZONES,
    Table.REENCRYPTIONS,
    Table.EC_POLICIES,
    Table.CACHE_POOLS,
    Table.CACHE_DIRECTIVES,
  ].map(tableBounds),
  // The root's own entry, and its attributes.
  rowsOf(Table.ENTRIES, 0),
  rowsOf(Table.XATTRS, ROOT_INODE_ID),
  rowsOf(Table.ACLS, ROOT_INODE_ID),
];

import { MetaRow, Table } from '../rows/keys.js';

/**
 * The effects of a batch are the rows that it has written and the events that it has sent, in their order. They are a
 * list of steps. Each begins with one of these bytes (docs/formats/effects.md).
 */
export const Step = { PUT: 1, DELETE: 2, DIRECTORY_CHANGED: 3, EVENT: 4 } as const;

/**
 * By the first byte of a key: 1 if effects may contain such rows. The other tables are in memory as a whole, and seldom
 * change. Of META, only the row of the state may be in effects.
 */
export const FOLLOWED = new Uint8Array(256);
for (const table of [
  Table.ENTRIES,
  Table.INODES,
  Table.BLOCKS,
  Table.OPEN_FILES,
  Table.DETACHED,
  Table.RETRY,
  Table.XATTRS,
  Table.ACLS,
  Table.FEED,
  Table.KEPT,
  Table.KEPT_BY,
  Table.MOVED,
  Table.KEPT_BLOCKS,
  Table.HOMES,
]) {
  FOLLOWED[table] = 1;
}

/** True for the key of the row with the numbers of the state. */
export function isStateKey(key: Uint8Array): boolean {
  return key.length === 2 && key[0] === Table.META && key[1] === MetaRow.STATE;
}

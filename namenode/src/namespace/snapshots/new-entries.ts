import { ByteReader } from '@rfs/base/bytes';
import type { StoreReader } from '@rfs/base/store';
import { entryNameInRowKey, idInRowKey, RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { decodeInodeId } from '../rows/records.js';
import { hasMoreRowsThan, visitRowsInSteps } from '../rows/table-walk.js';
import { decodeRowVersion, rowKeyOfVersion, rowVersionKey } from './row-versions.js';

/** Selects inodes by the time when they were created: those with ids above `after` and up to `upTo`. */
export interface CreatedInodeIdRange {
  readonly after: number;
  readonly upTo: number;
}

type AddEntry = (directory: number, name: string) => void;

/**
 * Finds the entries of `directories` that were created between two states, including those that were deleted later. The
 * result may contain some other entries too. It reads either all inodes that were created in that time or, if there are
 * more than `entryCount`, all entries of these directories. So if little has changed in the tree, the search costs
 * little, however large the tree is and however much happens elsewhere.
 */
export function* findEntriesCreatedBetween(
  store: StoreReader,
  directories: ReadonlyMap<number, unknown>,
  entryCount: number,
  made: CreatedInodeIdRange,
  add: AddEntry,
): Generator<void, void> {
  if (yield* scanInodes(store, entryCount, made, add)) return;
  const keys = new RowKeyBuilder();
  const reader = new ByteReader(new Uint8Array(0));
  for (const id of directories.keys()) {
    const from = Uint8Array.from(keys.from(TablePrefix.ENTRIES, id));
    const to = Uint8Array.from(keys.to(TablePrefix.ENTRIES, id));
    yield* visitRowsInSteps(store, from, to, (key, row) => {
      reader.reset(row);
      if (decodeInodeId(reader) > made.after) add(id, entryNameInRowKey(key));
    });
    yield* visitRowsInSteps(store, rowVersionKey(from), rowVersionKey(to), (key) =>
      add(idInRowKey(rowKeyOfVersion(key)), entryNameInRowKey(rowKeyOfVersion(key))),
    );
  }
}

/** Checks the entries of the inodes that were created in that time. Returns false when there are more than `most`. */
function* scanInodes(
  store: StoreReader,
  most: number,
  { after, upTo }: CreatedInodeIdRange,
  add: AddEntry,
): Generator<void, boolean> {
  const keys = new RowKeyBuilder();
  const reader = new ByteReader(new Uint8Array(0));
  const from = Uint8Array.from(keys.from(TablePrefix.INODES, after + 1));
  const to = Uint8Array.from(keys.to(TablePrefix.INODES, upTo));
  const addLocation = (row: Uint8Array): void => {
    reader.reset(row);
    add(reader.id64(), reader.utf8(reader.remaining));
  };
  if (yield* hasMoreRowsThan(store, from, to, most)) return false;
  if (yield* hasMoreRowsThan(store, rowVersionKey(from), rowVersionKey(to), most)) return false;
  yield* visitRowsInSteps(store, from, to, (_key, row) => addLocation(row));
  yield* visitRowsInSteps(store, rowVersionKey(from), rowVersionKey(to), (_key, kept) => {
    const { value } = decodeRowVersion(0, kept);
    if (value !== undefined) addLocation(value);
  });
  return true;
}

import type { NamespaceBatchView } from '../batch/batch-view.js';
import { idInRowKey, TablePrefix, tableKeyBounds } from '../rows/keys.js';
import type { NamespaceStateRow } from '../rows/records.js';
import type { InodeTree } from '../tree/tree.js';

const MIN_SKIPPED = 2 ** 31;
/**
 * The ids to skip per elapsed millisecond: more than any cluster issues on average. A later restore therefore also
 * skips the ids that were issued after an earlier restore from the same backup.
 */
const SKIPPED_PER_MS = 2 ** 8;
/** The maximum skip, reached after 198 days. It keeps a wrong clock from exhausting the ids. */
const MAX_SKIPPED = 2 ** 42;
const MAX_RANGES = 16;

/**
 * Applies a restore. The lost log has issued inode ids, block ids and generation stamps that the restored state does
 * not know, and datanodes that are down may still have replicas with them. So all three counters skip more numbers than
 * that log can have issued since the recovery point. The skipped stamps are recorded, because they identify the
 * replicas that are newer than the restored state.
 */
export function skipIdsAfterRestore(state: NamespaceStateRow, recoveryPointMs: number): void {
  const ageMs = Math.max(0, state.timeMs - recoveryPointMs);
  const count = Math.min(MIN_SKIPPED + SKIPPED_PER_MS * ageMs, MAX_SKIPPED);
  const skipped = { after: state.lastStamp, last: state.lastStamp + count };
  state.skippedStamps = [...state.skippedStamps, skipped].slice(-MAX_RANGES);
  state.lastStamp += count;
  state.lastBlockId += count;
  state.lastInodeId += count;
  state.recoveryPointMs = recoveryPointMs;
}

/** Records which files are open, in place of those of an earlier restore. Lease recovery closes them after safe mode. */
export function recordOpenFilesAtRestore({ writer, tree: { keys } }: NamespaceBatchView): void {
  const idsIn = (table: number): number[] => {
    const ids: number[] = [];
    writer.range(...tableKeyBounds(table), (key) => ids.push(idInRowKey(key)) > 0);
    return ids;
  };
  const { OPEN_AT_RESTORE, OPEN_FILES } = TablePrefix;
  for (const id of idsIn(OPEN_AT_RESTORE)) writer.delete(keys.ofInode(OPEN_AT_RESTORE, id));
  for (const id of idsIn(OPEN_FILES)) writer.put(keys.ofInode(OPEN_AT_RESTORE, id), new Uint8Array(0));
}

/** True if the file was being written at the recovery point of this nameservice's last restore. */
export function wasOpenAtRestore({ store, keys }: InodeTree, inode: number): boolean {
  return store.get(keys.ofInode(TablePrefix.OPEN_AT_RESTORE, inode)) !== undefined;
}

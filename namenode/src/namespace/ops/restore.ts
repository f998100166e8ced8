import type { NamespaceStateRow } from '../rows/records.js';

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

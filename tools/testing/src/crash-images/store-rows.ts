import { join } from 'node:path';
import { nodeDisk } from '@rfs/base/disk';
import type { LogIndex } from '@rfs/base/ids';
import { systemClock, systemRandom } from '@rfs/base/system';
import { Journal } from '@rfs/namenode/consensus/journal';
import type { LogEntry } from '@rfs/namenode/consensus/raft';
import { NOOP_BLOCK_LISTENER, readLastAppliedPosition, StateMachine } from '@rfs/namenode/namespace';
import { computeStoreDigest, MemoryStore, openLmdbStore } from '@rfs/namenode/store';

const BATCH = 1000;
const ignore = (): void => undefined;

/** All entries of a journal that no process has open. */
export function readJournalEntries(directory: string): LogEntry[] {
  const observer = { durable: ignore, full: ignore, failed: ignore, wrote: ignore };
  const journal = Journal.open({ disk: nodeDisk, directory, random: systemRandom(), clock: systemClock, observer });
  const entries: LogEntry[] = [];
  for (let next = journal.firstIndex; next <= journal.lastIndex; next = (next + BATCH) as LogIndex) {
    const to = Math.min(next + BATCH, journal.lastIndex + 1) as LogIndex;
    entries.push(...journal.read(next, to, Number.POSITIVE_INFINITY));
  }
  journal.close(ignore);
  return entries;
}

/**
 * Checks that the store of a stopped namenode has exactly the rows that its log produces. Returns undefined, or what is
 * wrong.
 * @param whole the beginning of the log, for journals that were cut
 */
export async function diffStoreAgainstLog(
  nameDirectory: string,
  whole: readonly LogEntry[],
): Promise<string | undefined> {
  const own = readJournalEntries(join(nameDirectory, 'journal'));
  const first = own[0]?.index ?? Number.POSITIVE_INFINITY;
  const log = [...whole.slice(0, Math.max(0, first - 1)), ...own];
  const store = openLmdbStore(join(nameDirectory, 'store'));
  try {
    const { index } = readLastAppliedPosition(store);
    const memory = new MemoryStore();
    const machine = new StateMachine(memory, NOOP_BLOCK_LISTENER);
    for (let at = 0; at < index; at += BATCH) machine.applyBatch(log.slice(at, Math.min(at + BATCH, index)), []);
    if (machine.appliedIndex !== index) return `the log has ${log.length} entries, the store holds ${index}`;
    return computeStoreDigest(store) === computeStoreDigest(memory)
      ? undefined
      : `the rows differ from those of the log at ${index}`;
  } finally {
    await new Promise<void>((resolve) => store.close(() => resolve()));
  }
}

import type { SimulatedDisk } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { type HardState, type LogEntry, LogEntryKind } from '../raft/index.js';
import { Journal, type JournalOptions } from './index.js';

export const TEST_JOURNAL_DIRECTORY = '/journal';

/** A journal whose observer records all its calls. */
export class JournalHarness {
  readonly journal: Journal;
  readonly failures: Error[] = [];
  readonly fulls: Error[] = [];
  writes: number[] = [];
  durableTicket = 0;

  constructor(disk: Disk, seed: number, options: Partial<JournalOptions> = {}) {
    this.journal = Journal.open({
      disk,
      directory: TEST_JOURNAL_DIRECTORY,
      random: seededRandom(seed),
      clock: new VirtualClock(),
      observer: {
        durable: (ticket) => {
          this.durableTicket = ticket;
        },
        full: (error) => this.fulls.push(error),
        failed: (error) => this.failures.push(error),
        wrote: (count) => this.writes.push(count),
      },
      ...options,
    });
  }
}

/** Opens the journal on a disk, and initializes a new one for the member 7. */
export function openTestJournal(disk: SimulatedDisk, options: Partial<JournalOptions> = {}): JournalHarness {
  const watched = new JournalHarness(disk, 1, options);
  if (watched.journal.isNew) watched.journal.initialize(7);
  return watched;
}

/** The path of the newest segment. */
export function lastSegmentPath(disk: SimulatedDisk): string {
  return `${TEST_JOURNAL_DIRECTORY}/${disk.list(TEST_JOURNAL_DIRECTORY).sort().at(-1)!}`;
}

export function testLogEntry(index: number, term: number, data: string | Uint8Array = `entry ${index}`): LogEntry {
  const bytes = typeof data === 'string' ? Buffer.from(data) : data;
  return { index: index as LogIndex, term: term as Term, kind: LogEntryKind.normal, data: bytes };
}

export function testHardState(term: number, vote: number, commit: number): HardState {
  return { term: term as Term, vote, commit: commit as LogIndex };
}

/** The whole log as text, one `index.term:data` per entry. */
export function formatJournalEntries(journal: Journal): string[] {
  const out: string[] = [];
  for (let from = journal.firstIndex; from <= journal.lastIndex;) {
    const entries = journal.read(from, (journal.lastIndex + 1) as LogIndex, 100);
    for (const { index, term, data } of entries) out.push(`${index}.${term}:${Buffer.from(data).toString('latin1')}`);
    from = (from + entries.length) as LogIndex;
  }
  return out;
}

/** Bytes of a file of the simulated disk. */
export function readSimulatedFile(disk: SimulatedDisk, path: string): Buffer {
  const file = disk.open(path);
  const content = Buffer.alloc(file.size());
  file.readSync(content, 0);
  file.close();
  return content;
}

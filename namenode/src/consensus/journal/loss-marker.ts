import type { Disk } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import { isLogUpToDate, type JournalLoss, type JournalWriteSummary } from '../raft/index.js';

/** A marker is an empty file, so that it is created atomically. Its name has the summary of the write, if that is known. */
const MARKER = /^lost-write(?:-(\d+)-(\d+)-(\d+))?$/;

/** Durably records a loss in the journal's directory. This must precede the removal of its evidence. */
export function writeJournalLossMarker(disk: Disk, directory: string, loss: JournalLoss): void {
  const suffix = loss === 'unknown' ? '' : `-${loss.term}-${loss.lastIndex}-${loss.lastTerm}`;
  disk.open(`${directory}/lost-write${suffix}`).close();
  disk.syncDirectorySync(directory);
}

/** A loss that covers all recorded ones; undefined if there are none. */
export function readJournalLossMarkers(disk: Disk, directory: string): JournalLoss | undefined {
  let loss: JournalWriteSummary | undefined;
  for (const name of disk.list(directory)) {
    const [isMarker, term, lastIndex, lastTerm] = MARKER.exec(name) ?? [];
    if (!isMarker) continue;
    if (term === undefined) return 'unknown';
    const end = { lastIndex: Number(lastIndex) as LogIndex, lastTerm: Number(lastTerm) as Term };
    loss = {
      ...(loss && isLogUpToDate(loss, end) ? loss : end),
      term: Math.max(Number(term), loss?.term ?? 0) as Term,
    };
  }
  return loss;
}

/** Durably removes all records of losses. */
export function clearJournalLossMarkers(disk: Disk, directory: string): void {
  for (const name of disk.list(directory)) if (MARKER.test(name)) disk.removeSync(`${directory}/${name}`);
  disk.syncDirectorySync(directory);
}

import type { LogIndex } from '@rfs/base/ids';
import { Journal, type JournalObserver, type JournalOptions, journalHasEntry } from '../journal/index.js';
import { encodeMembership, type RaftSnapshotMeta } from '../raft/index.js';

/**
 * Called before startup. If a crash came after a state was installed but before the journal was reset to it, the
 * journal is reset now. The result is false when the journal is empty: then the owner of the state is no longer known.
 * Throws JournalCorruption.
 */
export function recoverInstalledSnapshot(
  mark: RaftSnapshotMeta,
  options: Omit<JournalOptions, 'observer'>,
  done: (result: boolean | Error) => void,
): void {
  const observer: JournalObserver = {
    durable: () => journal.close(() => done(true)),
    full: done,
    failed: done,
    wrote: () => undefined,
  };
  const journal = Journal.open({ ...options, observer });
  const { index, term, membership } = mark;
  // Damage may move the start of the log, with which the state is compared.
  journal.verify((index + 1) as LogIndex);
  if (journal.isNew) journal.close(() => done(false));
  else if (reaches(journal, mark)) journal.close(() => done(true));
  else journal.resetTo({ index, term, membership: encodeMembership(membership) });
}

/**
 * If the journal has committed or removed an entry above the state, the state was already in place.
 */
function reaches(journal: Journal, mark: RaftSnapshotMeta): boolean {
  return Math.max(journal.firstIndex - 1, journal.hardState.commit) > mark.index || journalHasEntry(journal, mark);
}

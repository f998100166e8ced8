import type { LogIndex } from '@rfs/base/ids';
import type { Journal } from './journal.js';

/** The entries that a journal has, without their data. */
export type LogRange = Pick<Journal, 'firstIndex' | 'lastIndex' | 'term'>;

/** True if the journal has the entry with this index and term, or begins right after it. */
export function journalHasEntry(
  journal: LogRange,
  { index, term }: { readonly index: number; readonly term: number },
): boolean {
  return index >= journal.firstIndex - 1 && index <= journal.lastIndex && journal.term(index as LogIndex) === term;
}

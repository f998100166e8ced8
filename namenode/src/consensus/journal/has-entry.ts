import type { LogIndex } from '@rfs/base/ids';
import type { Journal } from './journal.js';

/** True if the journal has the entry with this index and term, or begins right after it. */
export function hasEntry(
  journal: Journal,
  { index, term }: { readonly index: number; readonly term: number },
): boolean {
  return index >= journal.firstIndex - 1 && index <= journal.lastIndex && journal.term(index as LogIndex) === term;
}

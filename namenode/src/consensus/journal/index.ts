export type { CommittedEntries, CommittedRange } from './committed-entries.js';
export { continueJournalAfter, findJournalRemains, type JournalRemains } from './continuation.js';
export { JournalCorruption, orJournalCorruption } from './corruption.js';
export { MAX_MEMBERSHIP_BYTES } from './format.js';
export { journalHasEntry } from './has-entry.js';
export type { LogResetPosition } from './headers.js';
export { inspectJournal, type JournalCopySummary } from './inspect.js';
export { Journal, MAX_LOG_ENTRY_BYTES } from './journal.js';
export { JOURNAL_WRITE_BYTES, type JournalObserver, type JournalOptions } from './options.js';

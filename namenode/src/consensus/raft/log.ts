import { assert } from '@rfs/base/assert';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { HardState, LogEnd, LogEntry, PersistedRaftLog } from './types.js';

/**
 * The window's array is compacted after this many entries were dropped from its front, which amortizes the cost of
 * copying.
 */
const COMPACT_AFTER_COUNT = 128;
/**
 * When the window exceeds this size, entries that are saved but not yet applied are evicted, and later reread from the
 * journal.
 */
const UNAPPLIED_BYTES = 64 << 20;
/** The memory that an entry needs in addition to its data. */
const ENTRY_OVERHEAD_BYTES = 96;
/** The number of bytes read from the journal at a time. */
const READ_AHEAD_BYTES = 1 << 20;
/**
 * The number of read-ahead runs: for followers that lag at different positions, and for the local apply loop. With more
 * readers than this, parts of the journal are read repeatedly.
 */
const READERS = 4;

/**
 * The log as the core uses it: an in-memory window of recent entries, in front of the entries saved in the journal.
 *
 * From `offset` on, the window is authoritative, even if the journal still contains an older, conflicting entry. Only
 * saved entries are evicted: once they are applied and no other member needs them, or when the window is too large.
 *
 *   firstIndex ... offset ........ handed ........ lastIndex
 *   (journal only)|<- window ---------------------------->|
 *                         saved <= handed: entries in between were passed to the journal but are not durable yet
 */
export class RaftLog {
  private readonly savedLog: PersistedRaftLog;
  private readonly cacheBytes: number;
  private window: LogEntry[] = [];
  private head = 0;
  private windowBytes = 0;
  /**
   * Runs of entries that were read from the journal and are still needed, the oldest first. A reader asks for a few
   * entries, and the journal returns many.
   */
  private readAhead: LogEntry[][] = [];
  private offset: LogIndex;
  private handedIndex: LogIndex;
  private savedIndex: LogIndex;
  private committedIndex: LogIndex;
  private appliedIndex: LogIndex;
  private minMatchIndex = Number.POSITIVE_INFINITY;

  /** At most `cacheBytes` of entries stay in memory for followers after they are saved and applied. */
  constructor(savedLog: PersistedRaftLog, hardState: HardState, appliedIndex: LogIndex, cacheBytes: number) {
    this.savedLog = savedLog;
    this.cacheBytes = cacheBytes;
    const last = savedLog.lastIndex;
    assert(hardState.commit <= last, `commit ${hardState.commit} is above the last entry ${last}`);
    assert(appliedIndex <= last, `applied ${appliedIndex} is above the last entry ${last}`);
    assert(
      appliedIndex >= savedLog.firstIndex - 1,
      `applied ${appliedIndex}, but the log starts at ${savedLog.firstIndex}`,
    );
    this.offset = (last + 1) as LogIndex;
    this.handedIndex = last;
    this.savedIndex = last;
    this.appliedIndex = appliedIndex;
    this.committedIndex = Math.max(hardState.commit, appliedIndex) as LogIndex;
  }

  get firstIndex(): LogIndex {
    return this.savedLog.firstIndex;
  }

  get lastIndex(): LogIndex {
    return (this.offset + this.window.length - this.head - 1) as LogIndex;
  }

  /** The journal of this member is durable up to this index. */
  get saved(): LogIndex {
    return this.savedIndex;
  }

  get committed(): LogIndex {
    return this.committedIndex;
  }

  get applied(): LogIndex {
    return this.appliedIndex;
  }

  get lastTerm(): Term {
    return this.term(this.lastIndex)!;
  }

  /** The term of the entry at `index`; undefined when the entry was compacted, is damaged or does not exist yet. */
  term(index: LogIndex): Term | undefined {
    if (index > this.lastIndex) return undefined;
    if (index >= this.offset) return this.window[this.head + index - this.offset]!.term;
    if (index < this.savedLog.firstIndex - 1) return undefined;
    return this.savedLog.term(index);
  }

  /** Adds a new entry of a leader. */
  push(entry: LogEntry): void {
    this.window.push(entry);
    this.windowBytes += logEntryMemoryBytes(entry);
  }

  /**
   * Adds entries that follow (`prevIndex`, `prevTerm`), and first removes conflicting entries at the end of the log
   * (thesis 3.5). Returns undefined when this log has a different entry at `prevIndex`. Otherwise `last` is the last
   * entry up to which both logs are now known to be equal, and `firstNew` is the first entry that was not in this log
   * before, if any.
   */
  merge(
    prevIndex: LogIndex,
    prevTerm: Term,
    entries: readonly LogEntry[],
  ): { last: LogIndex; firstNew: LogIndex | undefined } | undefined {
    if (this.term(prevIndex) !== prevTerm) return undefined;
    const last = (prevIndex + entries.length) as LogIndex;
    // Entries that start right after the log's end are all new. This is the normal case, unless messages were lost or
    // repeated.
    let at = 0;
    if (prevIndex !== this.lastIndex) {
      while (at < entries.length && this.term(entries[at]!.index) === entries[at]!.term) at++;
    }
    if (at === entries.length) return { last, firstNew: undefined };
    const firstNew = entries[at]!.index;
    if (firstNew <= this.lastIndex) this.truncateSuffix(firstNew);
    for (let i = at; i < entries.length; i++) this.push(entries[i]!);
    return { last, firstNew };
  }

  /** The highest index up to `from` whose term is not above `term`. The logs may agree from there downwards. */
  lastIndexUpTo(from: LogIndex, term: Term): LogIndex {
    let index = Math.min(from, this.lastIndex) as LogIndex;
    while (index >= this.firstIndex && (this.term(index) ?? 0) > term) index = (index - 1) as LogIndex;
    return index;
  }

  /** Returns the entries that were not yet passed to the journal, and marks them as passed. */
  takeUnsaved(): LogEntry[] {
    const from = this.handedIndex + 1;
    this.handedIndex = this.lastIndex;
    return this.window.slice(this.head + from - this.offset);
  }

  get hasUnsaved(): boolean {
    return this.handedIndex < this.lastIndex;
  }

  /**
   * The journal is durable up to `index`, whose entry had `term` then. If that entry was replaced since then, nothing
   * changes.
   *
   * This would be wrong if the entry had been replaced and then received again while its first write was running: the
   * journal would still have to write the replacement over it (the ABA problem of etcd's asynchronous writes). That
   * cannot happen, because a later leader resends the entry only after this member has refused an append, and a refusal
   * waits for all earlier writes (`RaftReady.messagesAfterSave`).
   */
  markSaved(index: LogIndex, term: Term): void {
    if (index <= this.savedIndex || index > this.handedIndex || this.term(index) !== term) return;
    this.savedIndex = index;
    this.evict();
  }

  /** Raises the commit index and returns true, or returns false if it is not higher. Never lowers it. */
  commitTo(index: LogIndex): boolean {
    if (index <= this.committedIndex) return false;
    assert(index <= this.lastIndex, `commit ${index} is above the last entry ${this.lastIndex}`);
    this.committedIndex = index;
    return true;
  }

  markApplied(index: LogIndex): void {
    assert(index <= this.committedIndex && index >= this.appliedIndex, `applied ${index} of ${this.committedIndex}`);
    this.appliedIndex = index;
    this.evict();
  }

  /** Sets the lowest match index of the other members; Infinity if this member does not replicate entries. */
  setMinMatch(index: number): void {
    this.minMatchIndex = index;
    this.evict();
  }

  /**
   * Returns the entries from `from` to `to`, both included. Stops early after `maxBytes` of data or `maxCount` entries,
   * and before a damaged entry.
   */
  slice(from: LogIndex, to: LogIndex, maxBytes: number, maxCount = Number.POSITIVE_INFINITY): LogEntry[] {
    assert(from >= this.firstIndex && to <= this.lastIndex, `entries ${from} to ${to} of a log of ${this.lastIndex}`);
    if (from > to) return [];
    const limit = Math.min(to + 1, from + maxCount) as LogIndex;
    if (from < this.offset) return this.readSaved(from, Math.min(limit, this.offset) as LogIndex, maxBytes);
    return bounded(this.window, this.head + from - this.offset, this.head + limit - this.offset, maxBytes);
  }

  /** Removes all entries: the journal is reset to a snapshot of `index`. */
  restore(index: LogIndex): void {
    this.readAhead = [];
    this.window = [];
    this.head = 0;
    this.windowBytes = 0;
    this.offset = (index + 1) as LogIndex;
    this.handedIndex = index;
    this.savedIndex = index;
    this.committedIndex = index;
    this.appliedIndex = index;
  }

  private readSaved(from: LogIndex, limit: LogIndex, maxBytes: number): LogEntry[] {
    let ahead = this.readAhead.find((run) => from >= run[0]!.index && from < run[0]!.index + run.length);
    if (ahead === undefined) {
      ahead = this.savedLog.read(from, this.offset, Math.max(maxBytes, READ_AHEAD_BYTES));
      if (ahead.length === 0) return ahead;
      this.readAhead.push(ahead);
      if (this.readAhead.length > READERS) this.readAhead.shift();
    }
    const start = from - ahead[0]!.index;
    const entries = bounded(ahead, start, Math.min(ahead.length, start + limit - from), maxBytes);
    if (start + entries.length === ahead.length) this.readAhead = this.readAhead.filter((run) => run !== ahead);
    return entries;
  }

  private truncateSuffix(from: LogIndex): void {
    this.readAhead = [];
    assert(from > this.committedIndex, `entry ${from} is committed (${this.committedIndex}) and cannot be replaced`);
    if (from <= this.offset) {
      this.window = [];
      this.head = 0;
      this.windowBytes = 0;
      this.offset = from;
    } else {
      const length = this.head + from - this.offset;
      for (let i = length; i < this.window.length; i++) this.windowBytes -= logEntryMemoryBytes(this.window[i]!);
      this.window.length = length;
    }
    this.handedIndex = Math.min(this.handedIndex, from - 1) as LogIndex;
    this.savedIndex = Math.min(this.savedIndex, from - 1) as LogIndex;
  }

  /** True when the saved entry at `index` can be removed from memory. */
  private isEvictable(index: LogIndex): boolean {
    if (index > this.appliedIndex) return this.windowBytes > UNAPPLIED_BYTES;
    return index <= this.minMatchIndex || this.windowBytes > this.cacheBytes;
  }

  private evict(): void {
    while (this.offset <= this.savedIndex && this.isEvictable(this.offset)) {
      this.windowBytes -= logEntryMemoryBytes(this.window[this.head]!);
      this.head++;
      this.offset = (this.offset + 1) as LogIndex;
    }
    if (this.head >= COMPACT_AFTER_COUNT && this.head * 2 >= this.window.length) {
      this.window = this.window.slice(this.head);
      this.head = 0;
    }
  }
}

/** True when the log `a` is at least as up to date as the log `b` (thesis 3.6.1). */
export function isLogUpToDate(a: LogEnd, b: LogEnd): boolean {
  return a.lastTerm > b.lastTerm || (a.lastTerm === b.lastTerm && a.lastIndex >= b.lastIndex);
}

/** The memory that an entry needs on a member. */
export function logEntryMemoryBytes(entry: LogEntry): number {
  return entry.data.length + ENTRY_OVERHEAD_BYTES;
}

/**
 * Returns entries of `list` from `start` to before `stop`: at least one, and at most `maxBytes` of data beyond the
 * first.
 */
function bounded(list: readonly LogEntry[], start: number, stop: number, maxBytes: number): LogEntry[] {
  let bytes = 0;
  let at = start;
  while (at < stop) {
    bytes += list[at]!.data.length;
    if (bytes > maxBytes && at > start) break;
    at++;
  }
  return list.slice(start, at);
}

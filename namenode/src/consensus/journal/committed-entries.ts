// Reads entries for a member whose journal has a gap. It reads the files and not the log, because damage also hides the
// intact entries before it, and those may be the last copy.

import { ByteReader } from '@rfs/base/bytes';
import type { Disk } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { HardState, LogEntry, LogEntryKind } from '../raft/index.js';
import type { JournalSegment } from './extents.js';
import { JOURNAL_ENTRY_OVERHEAD_BYTES, JOURNAL_SEGMENT_HEADER_BYTES } from './format.js';
import { JournalFrameReader } from './frames.js';
import { type JournalRecordVisitor, visitJournalRecords } from './records.js';
import { withIntactSegment } from './recovery.js';

/** A result has no further entry once it has this size. */
const RESULT_BYTES = 4 << 20;
/** The search for a proof opens no further segment after this many bytes. */
const SEARCH_BYTES = 128 << 20;

/** The entries from `firstIndex` up to an entry that the requester knows to be committed. */
export interface CommittedRange {
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

/** The beginning of a `CommittedRange`. */
export interface CommittedEntries {
  /** The term of the entry before the range; 0 if damage hides it. */
  readonly previousTerm: Term;
  /** Empty if the first entry is missing, damaged, or not known to be committed. */
  readonly entries: readonly LogEntry[];
}

/**
 * Returns the first entries of the range that are intact and provably committed.
 * @param paths the files of the journal with the id `journalId`, oldest first
 */
export function readCommittedEntries(
  disk: Disk,
  paths: readonly string[],
  journalId: Uint8Array,
  range: CommittedRange,
): CommittedEntries {
  const withSegment = <T>(path: string, use: (segment: JournalSegment) => T): T | undefined =>
    withIntactSegment(disk, path, (segment) =>
      Buffer.compare(segment.header.journalId, journalId) === 0 ? use(segment) : undefined,
    );
  const search = new CommittedEntrySearch(range);
  const first = paths.findLastIndex((path) =>
    withSegment(path, ({ header }) => header.previousIndex < range.firstIndex),
  );
  for (const path of first < 0 ? [] : paths.slice(first)) {
    withSegment(path, (segment) => search.scan(segment));
    if (!search.needsNextSegment) break;
  }
  return search.result;
}

/**
 * Follows the writes of a journal. A collected entry may be one that a new leader has replaced, so it counts only with a
 * proof: a later hard state commits it, or it leads up to an entry of the range's last term. One leader has created all
 * entries of that term, and its log was committed up to the end of the range (log matching, thesis 3.5).
 */
class CommittedEntrySearch implements JournalRecordVisitor {
  private readonly range: CommittedRange;
  private readonly records = new ByteReader(new Uint8Array(0));
  /** Consecutive entries from the start of the range. Those without a proof are in the log that ends with `lastTerm`. */
  private readonly entries: LogEntry[] = [];
  private entryBytes = 0;
  private provenCount = 0;
  private previousTerm = 0 as Term;
  private lastTerm = 0 as Term;
  /** True if writes are missing since the last entry. They may have replaced any entry without a proof. */
  private isInterrupted = false;
  /** The end of the last intact frame. */
  private position = { sequence: 0, offset: 0 };
  private scannedBytes = 0;

  constructor(range: CommittedRange) {
    this.range = range;
  }

  get result(): CommittedEntries {
    return { previousTerm: this.previousTerm, entries: this.entries.slice(0, this.provenCount) };
  }

  get needsNextSegment(): boolean {
    return this.provenCount === 0 && this.entries.length > 0 && this.scannedBytes < SEARCH_BYTES;
  }

  /** Throws JournalCorruption if the disk cannot read many pages. */
  scan(segment: JournalSegment): void {
    const { sequence, previousLength, reset, previousIndex, previousTerm } = segment.header;
    this.isInterrupted ||= reset || sequence !== this.position.sequence + 1 || previousLength !== this.position.offset;
    this.position = { sequence, offset: JOURNAL_SEGMENT_HEADER_BYTES };
    this.scannedBytes += segment.end;
    this.continueAfter(previousIndex, previousTerm);
    this.reach(previousIndex, previousTerm);
    const reader = new JournalFrameReader(segment, JOURNAL_SEGMENT_HEADER_BYTES, segment.end);
    for (const { end, isIntact } of reader.intactHeaders()) {
      if (!isIntact) continue;
      this.isInterrupted ||= reader.position !== this.position.offset;
      this.position.offset = end;
      this.records.reset(reader.buffer, reader.contentStart, reader.contentEnd);
      visitJournalRecords(this.records, reader.records, this);
      if (this.isFull && this.provenCount === this.entries.length) return;
    }
  }

  entry(index: LogIndex, term: Term, kind: LogEntryKind, dataStart: number, dataEnd: number): boolean {
    this.continueAfter(index - 1, term);
    if (index === this.range.firstIndex + this.entries.length && !this.isFull) {
      this.entries.push({ index, term, kind, data: Buffer.from(this.records.buffer.subarray(dataStart, dataEnd)) });
      this.entryBytes += JOURNAL_ENTRY_OVERHEAD_BYTES + dataEnd - dataStart;
    }
    this.reach(index, term);
    return true;
  }

  hardState({ commit }: HardState): void {
    if (!this.isInterrupted) this.prove(commit);
  }

  private get isFull(): boolean {
    return this.entryBytes >= RESULT_BYTES || this.range.firstIndex + this.entries.length > this.range.lastIndex;
  }

  /** Drops the entries above `index`. After missing writes, only an unchanged term shows that the others have stayed. */
  private continueAfter(index: number, term: Term): void {
    const isUnknown = this.isInterrupted && term !== this.lastTerm;
    const count = Math.max(this.provenCount, isUnknown ? 0 : index + 1 - this.range.firstIndex);
    while (this.entries.length > count)
      this.entryBytes -= JOURNAL_ENTRY_OVERHEAD_BYTES + this.entries.pop()!.data.length;
    if (count === 0 && (isUnknown || index + 1 < this.range.firstIndex)) this.previousTerm = 0 as Term;
    this.isInterrupted = false;
  }

  /** The log now ends with this entry. */
  private reach(index: LogIndex, term: Term): void {
    this.lastTerm = term;
    if (index + 1 === this.range.firstIndex) this.previousTerm = term;
    if (term === this.range.lastTerm) this.prove(index);
  }

  private prove(index: LogIndex): void {
    this.provenCount = Math.max(this.provenCount, Math.min(this.entries.length, index + 1 - this.range.firstIndex));
  }
}

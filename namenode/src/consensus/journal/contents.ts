import { assert } from '@rfs/base/assert';
import { ByteReader } from '@rfs/base/bytes';
import { pushAll } from '@rfs/base/collections';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { HardState, LogEntry, LogEntryKind } from '../raft/index.js';
import type { JournalWriteBatch } from './batch.js';
import { JournalCorruption, orJournalCorruption } from './corruption.js';
import type { JournalSegment } from './extents.js';
import { JournalExtentIndex } from './extents.js';
import type { JournalSegmentHeader } from './format.js';
import { JournalFrameReader } from './frames.js';
import { scanIntactEnd } from './intact-end.js';
import { type JournalRecordVisitor, visitJournalRecords } from './records.js';
import { type DetachedSegments, detachBefore, lastValidLogIndexInSegment, type RecoveredJournal } from './recovery.js';
import { JournalSegmentContent, type MembershipRecord } from './segment.js';

const MIN_READ_BYTES = 64 << 10;
const MAX_READ_BYTES = 1 << 20;
const ZERO: HardState = { term: 0 as Term, vote: 0, commit: 0 as LogIndex };

/**
 * The durable contents of the journal, and their positions. At startup only the newest segment is read. Older segments
 * are read when one of their entries is needed, from the newest to the oldest.
 */
export class JournalContents {
  readonly segments: JournalSegment[];
  /**
   * The entry before the start of the log. The oldest segment's header records this entry, unless later segments
   * replace all of that segment's entries.
   */
  private base: JournalSegmentHeader | undefined;
  private extents = new JournalExtentIndex();
  /** The index of the oldest segment that `extents` covers. */
  private loadedFrom: number;
  /** The content read so far from the segment before `loadedFrom`. */
  private loading: JournalSegmentContent | undefined;
  private membershipRecords: MembershipRecord[] = [];
  /** The damage that was found first in each segment. */
  private readonly damaged = new Map<JournalSegment, JournalCorruption>();
  private detached: DetachedSegments | undefined;
  hardState: HardState = ZERO;

  constructor(recovered: RecoveredJournal | undefined) {
    this.segments = recovered?.segments ?? [];
    this.detached = recovered?.detached;
    this.findBase();
    this.loadedFrom = Math.max(0, this.segments.length - 1);
    if (recovered === undefined) return;
    this.extents = recovered.newest.extents;
    this.hardState = recovered.newest.lastHardState;
    const { header, intactEnd } = this.active!;
    if (intactEnd !== undefined) this.damaged.set(this.active!, intactEnd.cause);
    this.membershipRecords = [...baseMembership(header), ...recovered.newest.memberships];
  }

  /** The segment that is being written; undefined in a journal without segments. */
  get active(): JournalSegment | undefined {
    return this.segments[this.segments.length - 1];
  }

  /** The newest known damage, and the last entry that must be dropped with it: Infinity while its segment is written. */
  get damage(): { readonly cause: JournalCorruption; readonly lastIndex: number } | undefined {
    const { segments, damaged, detached } = this;
    if (damaged.size === 0) return detached && { cause: detached.cause, lastIndex: this.firstIndex - 1 };
    const at = segments.findLastIndex((segment) => damaged.has(segment));
    return { cause: damaged.get(segments[at]!)!, lastIndex: lastValidLogIndexInSegment(segments, at) };
  }

  /** The paths of all files, oldest first, including those that damage separates from the log. */
  get paths(): string[] {
    return [...(this.detached?.paths ?? []), ...this.segments.map(({ path }) => path)];
  }

  get isActiveDamaged(): boolean {
    return this.damaged.has(this.active!);
  }

  /** Runs a read of `segment`. Returns its result, or records and returns the damage that it has met. */
  examine<T>(segment: JournalSegment, read: () => T): T | JournalCorruption {
    const result = orJournalCorruption(read);
    if (result instanceof JournalCorruption && !this.damaged.has(segment)) this.damaged.set(segment, result);
    return result;
  }

  get firstIndex(): LogIndex {
    return ((this.base?.previousIndex ?? 0) + 1) as LogIndex;
  }

  get lastIndex(): LogIndex {
    return this.extents.last?.last ?? this.active?.header.previousIndex ?? (0 as LogIndex);
  }

  /** Membership entries of the log, oldest first. The first one is committed, or is the oldest one in the journal. */
  get memberships(): readonly MembershipRecord[] {
    this.loadMembershipsFor(this.hardState.commit);
    return this.membershipRecords;
  }

  term(index: LogIndex): Term {
    const { base } = this;
    if (index === 0) return 0 as Term;
    assert(base !== undefined && index >= base.previousIndex && index <= this.lastIndex, `term of ${index}`);
    if (index === base.previousIndex) return base.previousTerm;
    this.load((index + 1) as LogIndex);
    const term = this.extents.find(index)?.term;
    return term ?? this.segments.findLast(({ header }) => header.previousIndex === index)!.header.previousTerm;
  }

  /** See `PersistedRaftLog.read`. The result ends before damage. Throws JournalCorruption if it would be empty. */
  read(from: LogIndex, to: LogIndex, maxBytes: number): LogEntry[] {
    if (from >= to) return [];
    if (from < this.firstIndex && this.detached !== undefined) throw this.detached.cause;
    assert(from >= this.firstIndex && to <= this.lastIndex + 1, `entries ${from} to ${to} of ${this.lastIndex}`);
    this.load(from);
    const collector = new EntryCollector(this.extents, from, to, maxBytes);
    const chunkBytes = Math.min(MAX_READ_BYTES, Math.max(MIN_READ_BYTES, maxBytes));
    while (!collector.isFull) {
      const { segment, position } = this.extents.find(collector.expected)!;
      const before = collector.expected;
      const reader = new JournalFrameReader(segment, position, segment.end, true, chunkBytes);
      const damage = this.examine(segment, () => {
        while (!collector.isFull && reader.next()) collector.frame(reader);
        if (reader.broken !== '') throw new JournalCorruption(segment.path, reader.position, reader.broken);
        if (!collector.isFull && collector.expected === before)
          throw new JournalCorruption(segment.path, position, `entry ${before} is missing`);
      });
      if (!(damage instanceof JournalCorruption)) continue;
      if (collector.entries.length === 0) throw damage;
      break;
    }
    return collector.entries;
  }

  /**
   * Verifies the segments with entries at or after `from` that were not read since startup. If one is damaged, the log
   * then begins after the damage. Throws JournalCorruption if the entries up to there are not known to be committed.
   */
  verify(from: LogIndex): void {
    if (from > this.lastIndex) return;
    const damage = orJournalCorruption(() => this.load(Math.max(from, this.firstIndex) as LogIndex));
    if (!(damage instanceof JournalCorruption)) return;
    this.beginAfter(damage);
    if (this.hardState.commit < this.firstIndex - 1) throw damage;
  }

  /**
   * Reads about `maxBytes` of the segments that were not read since startup. Returns true if more remains. Throws
   * JournalCorruption.
   */
  readAhead(maxBytes: number): boolean {
    if (this.loadedFrom > 0) this.loadOlder(maxBytes);
    return this.loadedFrom > 0;
  }

  /** Called when `batch` is durable in the active segment, together with `reserves` bytes of zeros after it. */
  addBatch(batch: JournalWriteBatch, reserves: number): void {
    const active = this.active!;
    for (const run of batch.runs) {
      if (run.first <= this.lastIndex) this.truncateMemberships(run.first);
      this.extents.add(run.first, run.last, run.term, active, run.position);
    }
    pushAll(this.membershipRecords, batch.memberships);
    if (batch.hardState !== null) this.hardState = batch.hardState;
    active.end += batch.bytes;
    active.reserved = Math.max(active.reserved, active.end + reserves);
  }

  /** Adds a new active segment whose header is durable. It replaces the entries above its `previousIndex`. */
  begin(segment: JournalSegment): void {
    if (segment.header.previousIndex < this.lastIndex) {
      this.truncateMemberships((segment.header.previousIndex + 1) as LogIndex);
      this.extents.truncateFrom((segment.header.previousIndex + 1) as LogIndex);
    }
    this.segments.push(segment);
    this.findBase();
  }

  /** Resets the log with `segment`, whose header is durable. Returns the paths of the old files. */
  restart(segment: JournalSegment): string[] {
    this.extents = new JournalExtentIndex();
    this.loadedFrom = 0;
    this.loading = undefined;
    this.hardState = segment.header.hardState;
    this.membershipRecords = baseMembership(segment.header);
    const old = this.segments.splice(0, this.segments.length, segment);
    this.findBase();
    return this.release(old);
  }

  /**
   * Drops the detached segments, or else the oldest one unless it is being written, if all their entries are below
   * `index`. Returns the paths of the files to remove.
   */
  dropOldest(index: LogIndex): readonly string[] {
    if (this.detached?.paths.length && index >= this.firstIndex) return this.release([]);
    if (lastValidLogIndexInSegment(this.segments, 0) >= index) return [];
    const oldest = this.segments.shift()!;
    if (this.loadedFrom === 1) this.loading = undefined;
    this.findBase();
    this.extents.dropSegment(oldest);
    this.loadedFrom = Math.max(0, this.loadedFrom - 1);
    const inForce = this.membershipRecords.findLastIndex(({ index }) => index < this.firstIndex);
    if (inForce > 0) this.membershipRecords = this.membershipRecords.slice(inForce);
    return this.release([oldest]);
  }

  /** Closes dropped segments. Returns their paths, after those of the detached segments. */
  private release(segments: readonly JournalSegment[]): string[] {
    const paths = [...(this.detached?.paths ?? []), ...segments.map(({ path }) => path)];
    this.detached = undefined;
    for (const segment of segments) {
      segment.file.close();
      this.damaged.delete(segment);
    }
    return paths;
  }

  /** The newest membership entry at or below `index`. */
  membershipAt(index: LogIndex): MembershipRecord | undefined {
    this.loadMembershipsFor(index);
    return this.membershipRecords.findLast((record) => record.index <= index);
  }

  /** Loads the intact end of the newest segment that is not loaded, if it has one, and detaches all that precedes. */
  private beginAfter(damage: JournalCorruption): void {
    const at = this.loadedFrom - 1;
    this.damaged.clear();
    orJournalCorruption(() => {
      const { segment } = scanIntactEnd(this.segments[at]!, false);
      this.segments[at] = segment;
      this.loadSegment(at, Number.POSITIVE_INFINITY);
      this.damaged.set(segment, damage);
    });
    this.detached = detachBefore(this.segments, this.loadedFrom, damage, this.detached);
    this.loadedFrom = 0;
    this.findBase();
    const later = this.membershipRecords.filter(({ index }) => index >= this.firstIndex);
    this.membershipRecords = [...baseMembership(this.base!), ...later];
  }

  private findBase(): void {
    this.base = this.active?.header;
    for (const { header } of this.segments) if (header.previousIndex < this.base!.previousIndex) this.base = header;
  }

  private truncateMemberships(from: LogIndex): void {
    this.loadMembershipsFor((from - 1) as LogIndex);
    this.membershipRecords = this.membershipRecords.filter((record) => record.index < from);
  }

  /**
   * Loads older segments if the membership at `index` is in one of them: the oldest loaded header names a later
   * membership.
   */
  private loadMembershipsFor(index: LogIndex): void {
    const oldestRead = this.segments[this.loadedFrom]?.header;
    if (oldestRead !== undefined && oldestRead.membershipIndex > index) this.load(this.firstIndex);
  }

  /** Reads segments, newest first, until the one with `index` is read. */
  private load(index: LogIndex): void {
    while (this.loadedFrom > 0 && index <= this.segments[this.loadedFrom]!.header.previousIndex) {
      // A later segment has replaced the entry, so damage in older ones must not hide it.
      if (index > lastValidLogIndexInSegment(this.segments, this.loadedFrom)) return;
      this.loadOlder(Number.POSITIVE_INFINITY);
    }
  }

  /** Reads about `maxBytes` of the newest segment that is not loaded. Its content is used once its end was reached. */
  private loadOlder(maxBytes: number): void {
    const at = this.loadedFrom - 1;
    const segment = this.segments[at]!;
    const damage = this.damaged.get(segment) ?? this.examine(segment, () => this.loadSegment(at, maxBytes));
    if (damage instanceof JournalCorruption) throw damage;
  }

  private loadSegment(at: number, maxBytes: number): void {
    const segment = this.segments[at]!;
    const content = this.loading ?? new JournalSegmentContent(segment);
    this.loading = undefined;
    if (!content.readOn(maxBytes)) {
      this.loading = content;
      return;
    }
    const bound = lastValidLogIndexInSegment(this.segments, at);
    content.trim(bound);
    const reached = content.extents.last?.last ?? Math.min(segment.header.previousIndex, bound);
    if (reached < bound) throw new JournalCorruption(segment.path, segment.end, `entries up to ${bound} are missing`);
    this.extents.prepend(content.extents);
    const known = this.membershipRecords.filter((record) => record.index > bound);
    const base = baseMembership(segment.header).filter((record) => record.index <= bound);
    this.membershipRecords = [...base, ...content.memberships, ...known];
    this.loadedFrom = at;
  }
}

function baseMembership(header: JournalSegment['header']): MembershipRecord[] {
  return header.membershipIndex === 0 ? [] : [{ index: header.membershipIndex, data: header.membership }];
}

/** Extracts the requested entries from frames, which may also contain older versions of replaced entries. */
class EntryCollector implements JournalRecordVisitor {
  readonly entries: LogEntry[] = [];
  expected: LogIndex;
  isFull = false;
  private readonly extents: JournalExtentIndex;
  private readonly to: LogIndex;
  private readonly maxBytes: number;
  private readonly records = new ByteReader(new Uint8Array(0));
  private bytes = 0;
  private rangeEnd = 0;
  private term = 0;

  constructor(extents: JournalExtentIndex, from: LogIndex, to: LogIndex, maxBytes: number) {
    this.extents = extents;
    this.expected = from;
    this.to = to;
    this.maxBytes = maxBytes;
  }

  frame(reader: JournalFrameReader): void {
    this.records.reset(reader.buffer, reader.contentStart, reader.contentEnd);
    visitJournalRecords(this.records, reader.records, this);
  }

  entry(index: LogIndex, term: Term, kind: LogEntryKind, dataStart: number, dataEnd: number): boolean {
    if (index !== this.expected) return true;
    if (index > this.rangeEnd) {
      const extent = this.extents.find(index)!;
      this.rangeEnd = extent.last;
      this.term = extent.term;
    }
    if (term !== this.term) return true;
    const data = this.records.buffer.subarray(dataStart, dataEnd);
    this.bytes += data.length;
    if (this.bytes > this.maxBytes && this.entries.length > 0) {
      this.isFull = true;
      return false;
    }
    this.entries.push({ index, term, kind, data });
    this.expected = (index + 1) as LogIndex;
    this.isFull = this.expected === this.to;
    return !this.isFull;
  }

  hardState(): void {}
}

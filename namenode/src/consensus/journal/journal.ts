import { assert } from '@rfs/base/assert';
import { hasErrorCode, makeDurableDirectory } from '@rfs/base/disk';
import type { Clock, Disk, Random } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { HardState, JournalLoss, LogEntry, PeerId, PersistedRaftLog } from '../raft/index.js';
import { JournalWriteBatch } from './batch.js';
import { type CommittedEntries, type CommittedRange, readCommittedEntries } from './committed-entries.js';
import { JournalContents } from './contents.js';
import { JournalCorruption } from './corruption.js';
import type { JournalSegment } from './extents.js';
import {
  encodeSegmentHeader,
  JOURNAL_ID_BYTES,
  JOURNAL_SEGMENT_HEADER_BYTES,
  journalSegmentFileName,
} from './format.js';
import { type JournalIdentity, type LogResetPosition, logResetSegmentHeader, nextSegmentHeader } from './headers.js';
import { clearJournalLossMarkers, readJournalLossMarkers, writeJournalLossMarker } from './loss-marker.js';
import { JOURNAL_SEGMENT_BYTES, JOURNAL_WRITE_BYTES, type JournalObserver, type JournalOptions } from './options.js';
import { recoverJournal } from './recovery.js';
import type { MembershipRecord } from './segment.js';
import { scrubJournalSegment } from './segment.js';

type Done = (error: Error | null) => void;

interface Append {
  /** If set, the log is reset here, and everything before is no longer valid. */
  readonly reset: LogResetPosition | null;
  readonly entries: readonly LogEntry[];
  readonly hardState: HardState | null;
  readonly ticket: number;
  /** Entries already in a batch. */
  taken: number;
}

/** A write that extends the file also preallocates this many zero bytes, up to the segment size. */
const RESERVED_BYTES = 1 << 20;
const ZEROS = new Uint8Array(RESERVED_BYTES);

/** The maximum size of an entry's data. An entry must fit into one frame. */
export const MAX_LOG_ENTRY_BYTES = 32 << 20;

/**
 * The Raft log on disk: the write-ahead log, which replaces HDFS's edit log (`docs/contributing/formats/journal.md`). The
 * journal uses group commit: appends that arrive during a write are combined into the next write, and are durable when
 * that write completes. Only one write runs at a time, so all earlier bytes are durable, and each frame records that
 * durable length. Recovery uses the length to distinguish corruption from data that was never acknowledged.
 */
export class Journal implements PersistedRaftLog {
  private readonly disk: Disk;
  private readonly directory: string;
  private readonly random: Random;
  private readonly clock: Clock;
  private readonly observer: JournalObserver;
  private readonly segmentBytes: number;
  private readonly writeBytes: number;
  private readonly contents: JournalContents;
  private readonly batch: JournalWriteBatch;
  private waiting: Append[] = [];
  private lazyHardState: HardState | null = null;
  private tickets = 0;
  private batchTicket = 0;
  /** Number of zeros that are written together with the batch. */
  private batchReserves = 0;
  private startedMs = 0;
  /** The time of the last request to the disk. */
  private requestedMs = 0;
  /** idle: no write is running; busy: a write is running; full: a write must be repeated; stopped: permanently. */
  private state: 'idle' | 'busy' | 'full' | 'stopped' = 'idle';
  /** The step that `retry` repeats. */
  private pendingStep: () => void = () => undefined;
  private identity: JournalIdentity | undefined;
  /** busy: a segment is being removed; stopped: a removal failed, and removing the next segment would leave a gap. */
  private truncating: 'idle' | 'busy' | 'stopped' = 'idle';
  private recordedLoss: JournalLoss | undefined;
  private onClosed: (() => void) | undefined;

  private constructor(options: JournalOptions, contents: JournalContents) {
    this.disk = options.disk;
    this.directory = options.directory;
    this.random = options.random;
    this.clock = options.clock;
    this.observer = options.observer;
    this.segmentBytes = options.segmentBytes ?? JOURNAL_SEGMENT_BYTES;
    this.writeBytes = options.writeBytes ?? JOURNAL_WRITE_BYTES;
    this.batch = new JournalWriteBatch(1 << 20, options.frameBytes ?? 1 << 20);
    this.contents = contents;
    this.identity = contents.active?.header;
    this.recordedLoss = readJournalLossMarkers(this.disk, this.directory);
  }

  /** Recovers the journal in the directory. Throws JournalCorruption with file and offset when it cannot be trusted. */
  static open(options: JournalOptions): Journal {
    const { disk, directory, dispensableIndex } = options;
    makeDurableDirectory(disk, directory);
    return new Journal(options, new JournalContents(recoverJournal(disk, directory, dispensableIndex)));
  }

  /** True until the first append: the journal has no owner yet. */
  get isNew(): boolean {
    return this.contents.active === undefined;
  }

  /** See `JournalCopySummary.id`; empty while the journal is new. */
  get id(): string {
    return Buffer.from(this.identity?.journalId ?? []).toString('hex');
  }

  /** The member that writes this journal; 0 while the journal is new. */
  get owner(): PeerId {
    return this.identity?.owner ?? 0;
  }

  get firstIndex(): LogIndex {
    return this.contents.firstIndex;
  }

  get lastIndex(): LogIndex {
    return this.contents.lastIndex;
  }

  /** The newest durable hard state. Its commit index may be behind the real one. */
  get hardState(): HardState {
    return this.contents.hardState;
  }

  /** The durable membership entries, oldest first. */
  get memberships(): readonly MembershipRecord[] {
    return this.contents.memberships;
  }

  /** Total length of the durable parts of all segments. */
  get sizeBytes(): number {
    let size = 0;
    for (const segment of this.contents.segments) size += segment.end;
    return size;
  }

  /** The length of the segments that begin after the entry `after`, and not after the entry `upTo`. */
  bytesBetween(after: number, upTo: number): number {
    return this.contents.segments
      .filter(({ header }) => header.previousIndex >= after && header.previousIndex < upTo)
      .reduce((bytes, { end }) => bytes + end, 0);
  }

  /** The evidence of lost writes that was found or set, in this run or an earlier one, and not cleared since. */
  get loss(): JournalLoss | undefined {
    return this.recordedLoss;
  }

  /** Durably records a loss of unknown extent, or clears all losses. It blocks, which is acceptable for so rare an event. */
  setLoss(loss: 'unknown' | undefined): void {
    if (loss === undefined) clearJournalLossMarkers(this.disk, this.directory);
    else writeJournalLossMarker(this.disk, this.directory, loss);
    this.recordedLoss = loss;
  }

  /**
   * Rereads all that is durable now, from the segment with the number `from` back to the oldest, so that new segments do
   * not prolong it. Between steps it yields the `from` with which another call would continue. It ends at the first `damage`.
   */
  *scrub(from = Number.POSITIVE_INFINITY): Generator<number, void> {
    for (const segment of this.contents.segments.filter(({ header }) => header.sequence <= from).reverse()) {
      const steps = scrubJournalSegment(segment);
      const step = (): boolean => {
        if (!steps.next().done) return false;
        if (!this.disk.exists(segment.path)) throw new JournalCorruption(segment.path, 0, 'the file was removed');
        return true;
      };
      while (this.state !== 'stopped' && this.contents.segments.includes(segment)) {
        const isDone = this.contents.examine(segment, step);
        if (isDone instanceof JournalCorruption) return;
        if (isDone) break;
        yield segment.header.sequence;
      }
    }
  }

  /** What any read has found, until `truncatePrefix` has removed it; see `JournalContents.damage`. */
  get damage(): JournalContents['damage'] {
    return this.contents.damage;
  }

  /**
   * Begins a new segment if the active one is damaged, as the next append would. Its header repeats the hard state and
   * the membership, so the damaged segment is then needed only for its entries.
   */
  sealDamage(): void {
    if (this.state === 'idle' && this.contents.isActiveDamaged) this.append([], this.lazyHardState ?? this.hardState);
  }

  /** The most recently issued ticket. */
  get lastTicket(): number {
    return this.tickets;
  }

  /** The start time of the outstanding disk operation; undefined if there is none. */
  get waitsSinceMs(): number | undefined {
    return this.state === 'busy' ? this.requestedMs : undefined;
  }

  term(index: LogIndex): Term {
    return this.contents.term(index);
  }

  read(from: LogIndex, to: LogIndex, maxBytes: number): LogEntry[] {
    return this.contents.read(from, to, maxBytes);
  }

  /** See `readCommittedEntries`. Only allowed if the journal has an owner. */
  readCommitted(range: CommittedRange): CommittedEntries {
    return readCommittedEntries(this.disk, this.contents.paths, this.identity!.journalId, range);
  }

  /** See `JournalContents.verify`. Only allowed at the start, because it may raise `firstIndex`. */
  verify(from: LogIndex): void {
    this.contents.verify(from);
  }

  /**
   * Loads about `maxBytes` of the segments written before startup. Returns true if more remains. Throws
   * JournalCorruption.
   */
  readAhead(maxBytes: number): boolean {
    return this.state !== 'stopped' && this.contents.readAhead(maxBytes);
  }

  /** Sets the member that owns this journal. Only allowed before the first append to a new journal. */
  initialize(owner: PeerId): void {
    assert(this.isNew && owner > 0, `journal of ${this.owner} cannot become that of ${owner}`);
    this.identity = { journalId: this.random.bytes(JOURNAL_ID_BYTES), owner };
  }

  /**
   * Writes and syncs `entries`, then `hardState`, after everything that was appended before. Returns the ticket that
   * `durable` will report. The first entry may replace existing entries. The caller must not change the entries until
   * then.
   */
  append(entries: readonly LogEntry[], hardState: HardState | null): number {
    assert(this.identity !== undefined, 'an append to a journal without an owner');
    const ticket = ++this.tickets;
    this.waiting.push({ reset: null, entries, hardState: hardState ?? this.lazyHardState, ticket, taken: 0 });
    this.lazyHardState = null;
    this.flush();
    return ticket;
  }

  /**
   * Resets the log to `start`, once everything appended before is durable. Then the old content is no longer
   * valid, except for term and vote. Returns the ticket that `durable` will report.
   */
  resetTo(start: LogResetPosition): number {
    assert(this.identity !== undefined, 'a restart of a journal without an owner');
    const ticket = ++this.tickets;
    this.waiting.push({ reset: start, entries: [], hardState: null, ticket, taken: 0 });
    this.flush();
    return ticket;
  }

  /** Sets a hard state in which only the commit index has changed, to be written with the next append. */
  setLazyHardState(hardState: HardState): void {
    this.lazyHardState = hardState;
  }

  /** Repeats the write that failed because the disk was full. */
  retry(): void {
    if (this.state !== 'full') return;
    this.state = 'busy';
    this.begin(this.pendingStep);
  }

  /**
   * Removes the oldest segment if all its entries are below `index`. Returns true if it starts a removal. Then `done`
   * gets null once the removal is durable, and there may be more segments to remove. If `done` gets an error, the node
   * must stop. Only one removal runs at a time, and no other starts during it: if a newer segment were gone from the
   * disk before an older one, the log would have a gap.
   */
  truncatePrefix(index: LogIndex, done: Done): boolean {
    if (this.truncating !== 'idle' || this.state === 'stopped') return false;
    const paths = this.contents.dropOldest(index);
    if (paths.length === 0) return false;
    this.truncating = 'busy';
    this.remove(paths, (error) => {
      this.truncating = error === null ? 'idle' : 'stopped';
      this.closeIfIdle();
      done(error);
    });
    return true;
  }

  /** Waits for the running write and removal, drops appends that are still waiting, and closes the files. */
  close(done: () => void): void {
    this.waiting = [];
    this.onClosed = () => {
      this.state = 'stopped';
      for (const segment of this.contents.segments) segment.file.close();
      done();
    };
    this.closeIfIdle();
  }

  private flush(): void {
    if (this.state !== 'idle') return;
    const next = this.waiting[0];
    if (next === undefined) return;
    this.state = 'busy';
    if (this.needsSegment(next)) this.createSegment(next);
    else this.writeBatch();
  }

  private needsSegment(append: Append): boolean {
    const active = this.contents.active;
    return (
      append.reset !== null ||
      active === undefined ||
      active.end >= this.segmentBytes ||
      this.contents.isActiveDamaged ||
      replacesOlder(append, active)
    );
  }

  private writeBatch(): void {
    const active = this.contents.active!;
    const batch = this.batch;
    batch.reset(active.end, active.header.salt);
    let hardState: HardState | null = null;
    let done = 0;
    for (const append of this.waiting) {
      if (batch.bytes >= this.writeBytes || append.reset !== null || replacesOlder(append, active)) break;
      while (append.taken < append.entries.length && batch.bytes < this.writeBytes) {
        batch.add(append.entries[append.taken++]!);
      }
      if (append.taken < append.entries.length) break;
      hardState = append.hardState ?? hardState;
      this.batchTicket = append.ticket;
      done++;
    }
    this.waiting.splice(0, done);
    const { lastIndex } = this;
    const { previousIndex, previousTerm } = active.header;
    const lastTerm = lastIndex === previousIndex ? previousTerm : this.term(lastIndex);
    const membership = this.contents.membershipAt((batch.firstIndex - 1) as LogIndex);
    batch.finish(hardState, { term: this.hardState.term, lastIndex, lastTerm }, membership);
    this.startedMs = this.clock.monotonicMs();
    this.begin(this.writeFrames);
  }

  /**
   * Syncing a file that has grown costs more than syncing only its data, so most writes overwrite preallocated zeros.
   */
  private readonly writeFrames = (): void => {
    const active = this.contents.active!;
    const end = active.end + this.batch.bytes;
    const room = end > active.reserved ? Math.min(RESERVED_BYTES, this.segmentBytes - end) : 0;
    this.batchReserves = Math.max(0, room);
    const frames = this.batch.written();
    const chunks = room > 0 ? [frames, ZEROS.subarray(0, room)] : [frames];
    active.file.write(chunks, active.end, this.onWritten);
  };

  private readonly onWritten = (error: Error | null): void => {
    if (error !== null) {
      this.writeFailed(error);
      return;
    }
    this.contents.addBatch(this.batch, this.batchReserves);
    this.observer.wrote(this.batch.entryCount, this.batch.bytes, this.clock.monotonicMs() - this.startedMs);
    this.observer.durable(this.batchTicket);
    this.becomeIdle();
  };

  private createSegment(next: Append): void {
    const { contents, identity } = this;
    const salt = this.random.uint32();
    const first = next.entries[next.taken]?.index ?? Number.POSITIVE_INFINITY;
    const header =
      next.reset === null
        ? nextSegmentHeader(contents, identity!, salt, first)
        : logResetSegmentHeader(contents, identity!, salt, next.reset);
    const path = `${this.directory}/${journalSegmentFileName(header.sequence, header.previousIndex + 1)}`;
    this.begin(() =>
      this.disk.createSynced(path, (error, file) => {
        if (file === null) this.writeFailed(error!);
        else
          this.writeHeader({
            path,
            file,
            header,
            end: JOURNAL_SEGMENT_HEADER_BYTES,
            reserved: JOURNAL_SEGMENT_HEADER_BYTES,
          });
      }),
    );
  }

  private writeHeader(segment: JournalSegment): void {
    const page = encodeSegmentHeader(segment.header);
    this.begin(() =>
      segment.file.write([page], 0, (error) => {
        if (error === null) this.nameSegment(segment);
        else this.writeFailed(error);
      }),
    );
  }

  private nameSegment(segment: JournalSegment): void {
    this.requestedMs = this.clock.monotonicMs();
    this.disk.syncDirectory(this.directory, (error) => {
      if (error !== null) this.fail(error);
      else if (segment.header.reset) this.dropObsolete(segment);
      else {
        this.contents.begin(segment);
        this.becomeIdle();
      }
    });
  }

  /**
   * Resets the log with `segment`. The earlier segments are removed in any order, because this segment alone defines
   * what is valid. Later appends wait until the removal is durable. Otherwise `segment` itself could be compacted
   * before that, and an old segment that reappears after a crash would be followed by a gap.
   */
  private dropObsolete(segment: JournalSegment): void {
    const begun = this.waiting.shift();
    const old = this.contents.restart(segment);
    if (begun !== undefined) this.observer.durable(begun.ticket);
    this.remove(old, (error) => {
      if (error === null) this.becomeIdle();
      else this.fail(error);
    });
  }

  /** Removes the files of dropped segments. Calls `done` once the removal is durable. */
  private remove(paths: readonly string[], done: Done): void {
    this.requestedMs = this.clock.monotonicMs();
    const [path, ...others] = paths;
    if (path === undefined) {
      this.disk.syncDirectory(this.directory, done);
      return;
    }
    this.disk.remove(path, (error) => {
      if (error === null || hasErrorCode(error, 'ENOENT')) this.remove(others, done);
      else done(error);
    });
  }

  /** Runs a step that may fail because the disk is full, and that can then be repeated unchanged. */
  private begin(step: () => void): void {
    this.requestedMs = this.clock.monotonicMs();
    this.pendingStep = step;
    step();
  }

  private writeFailed(error: Error): void {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') {
      this.fail(error);
      return;
    }
    this.state = 'full';
    this.observer.full(error);
    this.closeIfIdle();
  }

  /** A failed write may have dropped pages, so a later success proves nothing (PostgreSQL's "fsyncgate"). */
  private fail(error: Error): void {
    this.state = 'stopped';
    this.observer.failed(error);
    this.closeIfIdle();
  }

  private becomeIdle(): void {
    this.state = 'idle';
    this.closeIfIdle();
    this.flush();
  }

  /** Finishes closing if `close` was called and nothing is running. */
  private closeIfIdle(): void {
    const { onClosed } = this;
    if (onClosed === undefined || this.state === 'busy' || this.truncating === 'busy') return;
    this.onClosed = undefined;
    onClosed();
  }
}

/**
 * True if the append replaces entries before the active segment. Such an append must start a new segment, whose header
 * shows which entries of older segments are no longer valid.
 */
function replacesOlder(append: Append, active: JournalSegment): boolean {
  const first = append.entries[append.taken];
  return first !== undefined && first.index <= active.header.previousIndex;
}

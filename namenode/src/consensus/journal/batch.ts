import { ByteWriter } from '@rfs/base/bytes';
import type { LogIndex, Term } from '@rfs/base/ids';
import { type HardState, type JournalWriteSummary, type LogEntry, LogEntryKind } from '../raft/index.js';
import {
  beginJournalFrame,
  endJournalFrame,
  JOURNAL_ENTRY_OVERHEAD_BYTES,
  JOURNAL_FRAME_HEADER_BYTES,
  writeHardState,
  writeLogEntry,
} from './format.js';
import type { MembershipRecord } from './segment.js';

/** Entries with the same term in one frame that is being written to the disk. */
interface WrittenRun {
  readonly first: LogIndex;
  readonly last: LogIndex;
  readonly term: Term;
  readonly position: number;
}

/**
 * One write to the journal. Holds the frames, in a buffer that every batch reuses, and the metadata that is needed once
 * the frames are durable.
 */
export class JournalWriteBatch {
  private readonly writer: ByteWriter;
  private readonly frameContentBytes: number;
  /** The position of the batch in the file; everything before it is durable. */
  private start = 0;
  private salt = 0;
  private frameAt = -1;
  private frameRecords = 0;
  private runFirst = 0 as LogIndex;
  private runLast = 0 as LogIndex;
  private runTerm = 0 as Term;
  runs: WrittenRun[] = [];
  memberships: MembershipRecord[] = [];
  hardState: HardState | null = null;
  entryCount = 0;
  /** The lowest index of an entry in the batch; infinite without entries. */
  firstIndex = Number.POSITIVE_INFINITY;

  constructor(capacityBytes: number, frameContentBytes: number) {
    this.writer = new ByteWriter(capacityBytes);
    this.frameContentBytes = frameContentBytes;
  }

  /** Starts a new batch at position `start` of a file whose checksums start with `salt`. */
  reset(start: number, salt: number): void {
    this.writer.reset();
    this.start = start;
    this.salt = salt;
    this.frameAt = -1;
    this.runs = [];
    this.memberships = [];
    this.hardState = null;
    this.entryCount = 0;
    this.firstIndex = Number.POSITIVE_INFINITY;
  }

  get bytes(): number {
    return this.writer.offset;
  }

  /** The finished frames; valid until `reset`. */
  written(): Buffer {
    return this.writer.written();
  }

  add(entry: LogEntry): void {
    const content = this.frameAt < 0 ? 0 : this.writer.offset - this.frameAt - JOURNAL_FRAME_HEADER_BYTES;
    if (content > 0 && content + JOURNAL_ENTRY_OVERHEAD_BYTES + entry.data.length > this.frameContentBytes)
      this.closeFrame();
    this.openFrame();
    if (this.runLast === 0 || entry.index !== this.runLast + 1 || entry.term !== this.runTerm) {
      this.closeRun();
      this.runFirst = entry.index;
      this.runTerm = entry.term;
      this.firstIndex = Math.min(this.firstIndex, entry.index);
      this.memberships = this.memberships.filter(({ index }) => index < entry.index);
    }
    this.runLast = entry.index;
    if (entry.kind === LogEntryKind.membership) this.memberships.push({ index: entry.index, data: entry.data });
    writeLogEntry(this.writer, entry);
    this.frameRecords++;
    this.entryCount++;
  }

  /**
   * Ends the batch. A hard state is written last, so that it is never on disk without the entries before it.
   * @param before the state of the journal without this batch
   * @param kept the newest membership entry below `firstIndex`
   */
  finish(hardState: HardState | null, before: JournalWriteSummary, kept: MembershipRecord | undefined): void {
    const { lastIndex, lastTerm } =
      this.entryCount === 0 ? before : { lastIndex: this.runLast, lastTerm: this.runTerm };
    if (hardState !== null) {
      this.openFrame();
      writeHardState(this.writer, hardState);
      this.frameRecords++;
      this.hardState = hardState;
    }
    const term = Math.max((hardState ?? before).term, lastTerm) as Term;
    const membership = (this.memberships.at(-1) ?? kept)?.data ?? new Uint8Array(0);
    this.closeFrame({ term, lastIndex, lastTerm, membership });
  }

  private openFrame(): void {
    if (this.frameAt >= 0) return;
    this.frameAt = beginJournalFrame(this.writer);
    this.frameRecords = 0;
    this.runLast = 0 as LogIndex;
  }

  private closeFrame(summary?: JournalWriteSummary & { readonly membership: Uint8Array }): void {
    if (this.frameAt < 0) return;
    this.closeRun();
    endJournalFrame(
      this.writer,
      this.frameAt,
      this.start + this.frameAt,
      this.start,
      this.frameRecords,
      this.salt,
      summary,
    );
    this.frameAt = -1;
  }

  private closeRun(): void {
    if (this.runLast === 0) return;
    this.runs.push({
      first: this.runFirst,
      last: this.runLast,
      term: this.runTerm,
      position: this.start + this.frameAt,
    });
    this.runLast = 0 as LogIndex;
  }
}

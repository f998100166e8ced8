import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { crc32c } from '@rfs/base/checksum';
import { NewerRelease } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { HardState, JournalWriteSummary, LogEntry, PeerId } from '../raft/index.js';

/**
 * The journal's format. `docs/contributing/formats/journal.md` describes every byte and the history of versions.
 * 1: the first.
 */
const FORMAT_VERSION = 1;

/**
 * The header has its own page, which is synced before the first frame. So a longer file without a valid header is
 * corrupt.
 */
export const JOURNAL_SEGMENT_HEADER_BYTES = 4096;
export const JOURNAL_FRAME_HEADER_BYTES = 64;
/** Frames start at multiples of this. */
export const JOURNAL_FRAME_ALIGNMENT = 8;
const RECORD_PREFIX_BYTES = 8;
/** The bytes that an entry's record needs in addition to its data. */
export const JOURNAL_ENTRY_OVERHEAD_BYTES = RECORD_PREFIX_BYTES + 16;
/** The largest content of a frame. A header with a larger length is corrupt. */
export const MAX_JOURNAL_FRAME_CONTENT_BYTES = 64 << 20;
/** The space in the header's page that remains for the data of a membership entry. */
export const MAX_MEMBERSHIP_BYTES = 3900;
export const JOURNAL_ID_BYTES = 16;

const SEGMENT_MAGIC = 0x5246534c; // "RFSL"
export const JOURNAL_FRAME_MAGIC = 0x52465342; // "RFSB"
const FLAG_RESET = 1;

export const JournalRecordKind = { entry: 1, hardState: 2 } as const;

/** The content of a segment's first page. */
export interface JournalSegmentHeader {
  /** 16 random bytes, the same in all segments of one journal. */
  readonly journalId: Uint8Array;
  /** Raft id of the member whose journal this is. */
  readonly owner: PeerId;
  /** The segment's sequence number: 1, 2, ... without gaps. */
  readonly sequence: number;
  /**
   * Every checksum of this segment starts with this value. So bytes from another file or from a client are never
   * mistaken for frames.
   */
  readonly salt: number;
  /** The log is reset here after a snapshot; earlier segments are no longer valid. */
  readonly reset: boolean;
  /** The entry before the first one of this segment; 0 and 0 at the start of the log. */
  readonly previousIndex: LogIndex;
  readonly previousTerm: Term;
  /** The hard state when this segment was started. */
  readonly hardState: HardState;
  /** Length of the previous segment, all of it durable; 0 for the first segment. */
  readonly previousLength: number;
  /** The newest membership entry up to `previousIndex`: its index (0: none) and its data. */
  readonly membershipIndex: LogIndex;
  readonly membership: Uint8Array;
}

/** The name of a segment's file. Sorting the names sorts the segments by sequence. */
export function journalSegmentFileName(sequence: number, firstIndex: number): string {
  return `edits-${hex(sequence)}-${hex(firstIndex)}.log`;
}

/** The sequence in a segment's name; undefined for any other name. */
export function parseSegmentSequence(name: string): number | undefined {
  const match = /^edits-([0-9a-f]{16})-[0-9a-f]{16}\.log$/.exec(name);
  return match === null ? undefined : Number.parseInt(match[1]!, 16);
}

function hex(value: number): string {
  return value.toString(16).padStart(16, '0');
}

/** The length of a header without its padding. */
export function segmentHeaderBytes({ membership }: JournalSegmentHeader): number {
  return 112 + membership.length;
}

/** Encodes the header as the whole first page of a segment. */
export function encodeSegmentHeader(header: JournalSegmentHeader): Buffer {
  const writer = new ByteWriter(JOURNAL_SEGMENT_HEADER_BYTES);
  writer.uint32(SEGMENT_MAGIC);
  writer.uint32(FORMAT_VERSION);
  writer.bytes(header.journalId);
  writer.int64(header.owner);
  writer.int64(header.sequence);
  writer.uint32(header.salt);
  writer.uint32(header.reset ? FLAG_RESET : 0);
  writer.int64(header.previousIndex);
  writer.int64(header.previousTerm);
  writer.int64(header.hardState.term);
  writer.int64(header.hardState.vote);
  writer.int64(header.hardState.commit);
  writer.int64(header.previousLength);
  writer.int64(header.membershipIndex);
  writer.uint32(header.membership.length);
  writer.bytes(header.membership);
  writer.uint32(crc32c(writer.written()));
  const page = Buffer.alloc(JOURNAL_SEGMENT_HEADER_BYTES);
  page.set(writer.written());
  return page;
}

/**
 * Throws MalformedBytes when the page is not a header, and NewerRelease, which names `path`, when it has a later
 * version.
 */
export function decodeSegmentHeader(page: Uint8Array, path: string): JournalSegmentHeader {
  const reader = new ByteReader(page);
  if (reader.uint32() !== SEGMENT_MAGIC) throw new MalformedBytes('no segment header');
  const version = reader.uint32();
  if (version > FORMAT_VERSION && !hasDamagedVersion(page, path))
    throw new NewerRelease(`The journal segment ${path} has version ${version}`, FORMAT_VERSION);
  const journalId = Uint8Array.from(reader.bytes(JOURNAL_ID_BYTES));
  const owner = reader.int64();
  const sequence = reader.int64();
  const salt = reader.uint32();
  const flags = reader.uint32();
  const previousIndex = reader.int64() as LogIndex;
  const previousTerm = reader.int64() as Term;
  const hardState = readHardState(reader);
  const previousLength = reader.int64();
  const membershipIndex = reader.int64() as LogIndex;
  const membership = Uint8Array.from(reader.bytes(reader.uint32()));
  const covered = reader.offset;
  if (reader.uint32() !== crc32c(page.subarray(0, covered))) throw new MalformedBytes('the header checksum is wrong');
  return {
    journalId,
    owner,
    sequence,
    salt,
    reset: (flags & FLAG_RESET) !== 0,
    previousIndex,
    previousTerm,
    hardState,
    previousLength,
    membershipIndex,
    membership,
  };
}

/** True if the page would be a valid header with this program's version. */
function hasDamagedVersion(page: Uint8Array, path: string): boolean {
  const corrected = Buffer.from(page);
  corrected.writeUInt32BE(FORMAT_VERSION, 4);
  try {
    decodeSegmentHeader(corrected, path);
    return true;
  } catch (error) {
    if (error instanceof MalformedBytes) return false;
    throw error;
  }
}

export function readHardState(reader: ByteReader): HardState {
  return { term: reader.int64() as Term, vote: reader.int64(), commit: reader.int64() as LogIndex };
}

/** Reserves space for a frame's header. Returns its position in the writer. */
export function beginJournalFrame(writer: ByteWriter): number {
  const at = writer.offset;
  writer.ensure(JOURNAL_FRAME_HEADER_BYTES);
  writer.offset = at + JOURNAL_FRAME_HEADER_BYTES;
  return at;
}

export function writeLogEntry(writer: ByteWriter, entry: LogEntry): void {
  const data = entry.data;
  writer.ensure(JOURNAL_ENTRY_OVERHEAD_BYTES + data.length);
  writer.uint8(JournalRecordKind.entry);
  writer.uint8(entry.kind);
  writer.uint16(0);
  writer.uint32(16 + data.length);
  writer.int64(entry.index);
  writer.int64(entry.term);
  writer.bytes(data);
}

export function writeHardState(writer: ByteWriter, hardState: HardState): void {
  writer.uint8(JournalRecordKind.hardState);
  writer.uint8(0);
  writer.uint16(0);
  writer.uint32(24);
  writer.int64(hardState.term);
  writer.int64(hardState.vote);
  writer.int64(hardState.commit);
}

/**
 * Fills in the header of the frame that was started at `at`, and pads the frame. `position` is the frame's future
 * position in the file. `synced` is the length of the file that is known to be durable now. Only the last frame of
 * a write has a `summary`, which identifies the write even if its content is broken. Its `membership` is the data of the
 * newest membership entry after the write.
 */
export function endJournalFrame(
  writer: ByteWriter,
  at: number,
  position: number,
  synced: number,
  records: number,
  salt: number,
  summary: (JournalWriteSummary & { readonly membership: Uint8Array }) | undefined,
): void {
  const end = writer.offset;
  const contentStart = at + JOURNAL_FRAME_HEADER_BYTES;
  writer.offset = at;
  writer.uint32(JOURNAL_FRAME_MAGIC);
  writer.uint32(end - contentStart);
  writer.int64(position);
  writer.int64(synced);
  writer.uint32(records);
  writer.uint32(crc32c(writer.buffer.subarray(contentStart, end), salt));
  writer.int64(summary?.term ?? 0);
  writer.int64(summary?.lastIndex ?? 0);
  writer.int64(summary?.lastTerm ?? 0);
  writer.uint32(summary === undefined ? 0 : crc32c(summary.membership));
  writer.uint32(crc32c(writer.buffer.subarray(at, at + JOURNAL_FRAME_HEADER_BYTES - 4), salt));
  writer.offset = end;
  while ((writer.offset - at) % JOURNAL_FRAME_ALIGNMENT !== 0) writer.uint8(0);
}

/** Length of a frame in the file: header, content and padding. */
export function journalFrameBytes(contentBytes: number): number {
  return Math.ceil((JOURNAL_FRAME_HEADER_BYTES + contentBytes) / JOURNAL_FRAME_ALIGNMENT) * JOURNAL_FRAME_ALIGNMENT;
}

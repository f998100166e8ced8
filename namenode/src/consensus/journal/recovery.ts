import { MalformedBytes } from '@rfs/base/bytes';
import type { Disk } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import { JournalCorruption } from './corruption.js';
import type { JournalSegment } from './extents.js';
import {
  decodeSegmentHeader,
  JOURNAL_SEGMENT_HEADER_BYTES,
  type JournalSegmentHeader,
  parseSegmentSequence,
} from './format.js';
import { writeJournalLossMarker } from './loss-marker.js';
import { JournalSegmentContent } from './segment.js';

/**
 * The segments found in a directory, oldest first, and the content of the newest one. Undefined when there is no
 * journal yet.
 */
export interface RecoveredJournal {
  readonly segments: JournalSegment[];
  readonly newest: JournalSegmentContent;
}

/**
 * Opens the journal in `directory`: checks that its files are consistent, reads the newest segment, and truncates a
 * broken last write, which it records as a loss. Throws JournalCorruption with file and offset when durable data is missing or corrupt.
 */
export function recoverJournal(disk: Disk, directory: string): RecoveredJournal | undefined {
  const segments = openSegments(disk, directory);
  removeBeforeReset(disk, directory, segments);
  checkChain(segments);
  let active = segments[segments.length - 1];
  if (active === undefined) return undefined;
  let newest = new JournalSegmentContent(active);
  active.end = newest.scan(active.file.size(), true);
  if (newest.loss !== undefined) writeJournalLossMarker(disk, directory, newest.loss);
  if (active.end === JOURNAL_SEGMENT_HEADER_BYTES && segments.length > 1 && !active.header.reset) {
    // The first batch of this segment never became durable. It may have been meant to replace entries of older
    // segments.
    remove(disk, directory, segments.pop()!);
    active = segments[segments.length - 1]!;
    newest = new JournalSegmentContent(active);
    newest.scan(active.end, false);
  }
  active.file.truncateSync(active.end);
  active.reserved = active.end;
  disk.syncDirectorySync(directory);
  removeObsolete(disk, directory, segments);
  return { segments, newest };
}

/** The last index of segment `at` that is still valid. Later segments may have replaced the entries above it. */
export function lastValidLogIndexInSegment(segments: readonly JournalSegment[], at: number): LogIndex {
  let bound = Number.POSITIVE_INFINITY;
  for (let i = at + 1; i < segments.length; i++) bound = Math.min(bound, segments[i]!.header.previousIndex);
  return bound as LogIndex;
}

function openSegments(disk: Disk, directory: string): JournalSegment[] {
  const named: { sequence: number; path: string }[] = [];
  for (const name of disk.list(directory)) {
    const sequence = parseSegmentSequence(name);
    if (sequence !== undefined) named.push({ sequence, path: `${directory}/${name}` });
  }
  named.sort((a, b) => a.sequence - b.sequence);
  const segments: JournalSegment[] = [];
  for (const [i, { sequence, path }] of named.entries()) {
    const file = disk.openSynced(path);
    const size = file.size();
    const header = readHeader(path, size, (into) => file.readSync(into, 0));
    if (header === undefined) {
      file.close();
      if (i !== named.length - 1) throw new JournalCorruption(path, 0, 'another segment follows one without a header');
      // A segment that was truncated within its header looks the same.
      if (size > 0 && i > 0) writeJournalLossMarker(disk, directory, 'unknown');
      disk.removeSync(path);
      disk.syncDirectorySync(directory);
    } else {
      if (header.sequence !== sequence)
        throw new JournalCorruption(path, 0, `the header belongs to segment ${header.sequence}`);
      segments.push({ path, file, header, end: file.size(), reserved: file.size() });
    }
  }
  return segments;
}

/**
 * Returns undefined for a segment whose creation was interrupted. Its header was never synced, so nothing follows it.
 */
function readHeader(path: string, size: number, read: (into: Buffer) => number): JournalSegmentHeader | undefined {
  const page = Buffer.alloc(JOURNAL_SEGMENT_HEADER_BYTES);
  read(page);
  try {
    const header = decodeSegmentHeader(page, path);
    if (size >= JOURNAL_SEGMENT_HEADER_BYTES) return header;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    if (size > JOURNAL_SEGMENT_HEADER_BYTES) throw new JournalCorruption(path, 0, error.message);
  }
  return undefined;
}

function checkChain(segments: JournalSegment[]): void {
  for (let i = 1; i < segments.length; i++) {
    const before = segments[i - 1]!;
    const { path, header } = segments[i]!;
    if (header.sequence !== before.header.sequence + 1) {
      throw new JournalCorruption(path, 0, `segment ${header.sequence} follows segment ${before.header.sequence}`);
    }
    if (header.owner !== before.header.owner || Buffer.compare(header.journalId, before.header.journalId) !== 0) {
      throw new JournalCorruption(path, 0, 'the segment belongs to another journal');
    }
    if (before.end < header.previousLength) {
      throw new JournalCorruption(before.path, before.end, `the file had ${header.previousLength} durable bytes`);
    }
    before.end = header.previousLength;
  }
}

/**
 * Removes all segments before a reset of the log, because they are not valid. Some may already be missing, if a crash
 * interrupted their removal.
 */
function removeBeforeReset(disk: Disk, directory: string, segments: JournalSegment[]): void {
  const begin = segments.findLastIndex(({ header }) => header.reset);
  for (const segment of segments.splice(0, Math.max(0, begin))) remove(disk, directory, segment);
}

/**
 * Removes the oldest segments if later segments replaced all their entries, so that the first remaining segment starts
 * the log.
 */
function removeObsolete(disk: Disk, directory: string, segments: JournalSegment[]): void {
  let keep = 0;
  for (let i = 0; i < segments.length; i++) {
    const header = segments[i]!.header;
    if (i === keep && header.previousIndex > lastValidLogIndexInSegment(segments, i)) keep = i + 1;
  }
  for (const segment of segments.splice(0, keep)) remove(disk, directory, segment);
}

function remove(disk: Disk, directory: string, segment: JournalSegment): void {
  segment.file.close();
  disk.removeSync(segment.path);
  disk.syncDirectorySync(directory);
}

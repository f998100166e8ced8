import { hasErrorCode } from '@rfs/base/disk';
import { JournalCorruption } from './corruption.js';
import type { JournalSegmentFile } from './extents.js';

const PAGE_BYTES = 4096;
/** More unreadable pages in one read point to a fault of the device, which may pass. So nothing is truncated for it. */
const MAX_UNREADABLE_PAGES = 4;
/** Neither a frame, nor a header, nor unused space consists of this byte. */
const UNREADABLE = 0xff;

/**
 * Reads from a segment's file, and returns the number of bytes. A page that the disk cannot read (EIO) yields bytes that
 * fail all checks, so it is damage like any other. Throws JournalCorruption if there are many such pages.
 */
export function readSegmentBytes(segment: JournalSegmentFile, into: Buffer, position: number): number {
  const { path, file } = segment;
  const tryRead = (from: number, to: number): number | undefined => {
    try {
      return file.readSync(into.subarray(from, to), position + from);
    } catch (error) {
      if (hasErrorCode(error, 'EIO')) return undefined;
      throw error;
    }
  };
  const count = tryRead(0, into.length);
  if (count !== undefined) return count;
  const length = Math.min(into.length, file.size() - position);
  for (let from = 0, to = 0, failures = 0; from < length; from = to) {
    to = Math.min(length, from + PAGE_BYTES - ((position + from) % PAGE_BYTES));
    if (tryRead(from, to) !== undefined) continue;
    if (++failures > MAX_UNREADABLE_PAGES)
      throw new JournalCorruption(path, position + from, 'the disk cannot read it');
    segment.hasUnreadablePage = true;
    into.fill(UNREADABLE, from, to);
  }
  return length;
}

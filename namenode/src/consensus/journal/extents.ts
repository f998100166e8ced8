import { binarySearchFirst } from '@rfs/base/collections';
import type { DiskFile } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { JournalCorruption } from './corruption.js';
import type { JournalSegmentHeader } from './format.js';

/** One file of the journal. */
export interface JournalSegment {
  readonly path: string;
  readonly file: DiskFile;
  readonly header: JournalSegmentHeader;
  /** Everything before this byte is durable and belongs to the log. */
  end: number;
  /** Length of the file. The bytes from `end` on are zeros, preallocated for later writes. */
  reserved: number;
  /** Set by a read that the disk has failed. */
  hasUnreadablePage?: true;
  /** Set if only the frames from `position` on belong to the log. `header` then describes the log at that position. */
  readonly intactEnd?: { readonly position: number; readonly cause: JournalCorruption };
}

export type JournalSegmentFile = Pick<JournalSegment, 'path' | 'file' | 'hasUnreadablePage'>;

/** Entries within this distance in a file share one extent. A lookup scans forward from the start of the extent. */
const EXTENT_BYTES = 64 << 10;

/** Entries `first` to `last`, all of `term`. Their frames start at `position` in `segment`. */
export interface JournalExtent {
  readonly first: LogIndex;
  last: LogIndex;
  readonly term: Term;
  readonly segment: JournalSegment;
  readonly position: number;
}

/** The positions of the log's entries: extents without gaps, ordered by index. */
export class JournalExtentIndex {
  private items: JournalExtent[] = [];

  get last(): JournalExtent | undefined {
    return this.items[this.items.length - 1];
  }

  /** The extent with `index`, or undefined. */
  find(index: LogIndex): JournalExtent | undefined {
    const extent = this.items[binarySearchFirst(this.items, ({ last }) => index <= last)];
    return extent !== undefined && extent.first <= index ? extent : undefined;
  }

  /** Adds entries, replacing all entries at or above `first`. */
  add(first: LogIndex, last: LogIndex, term: Term, segment: JournalSegment, position: number): void {
    this.truncateFrom(first);
    const tail = this.last;
    if (
      tail !== undefined &&
      tail.segment === segment &&
      tail.term === term &&
      tail.last + 1 === first &&
      position - tail.position < EXTENT_BYTES
    ) {
      tail.last = last;
    } else {
      this.items.push({ first, last, term, segment, position });
    }
  }

  /** Removes `from` and everything above. */
  truncateFrom(from: LogIndex): void {
    let tail = this.last;
    while (tail !== undefined && tail.first >= from) {
      this.items.pop();
      tail = this.last;
    }
    if (tail !== undefined && tail.last >= from) tail.last = (from - 1) as LogIndex;
  }

  /** Adds the extents of an older segment at the front. */
  prepend(older: JournalExtentIndex): void {
    this.items = [...older.items, ...this.items];
  }

  /** Removes the extents of the oldest segment, which is being deleted. */
  dropSegment(segment: JournalSegment): void {
    this.items = this.items.filter((extent) => extent.segment !== segment);
  }
}

import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { MAX_COUNTER_START } from '@rfs/base/ids';
import { ImageChildren, ImageInode, InodesHeader } from '../../generated/image.js';
import type { ImageSection, ImageSections } from './sections.js';

/** An inode has at least a length, a type and an id. */
const MIN_INODE_BYTES = 5;

/** Decodes only the number in one field of a message. */
function numberIn(field: number): { decode(reader: ByteReader, end: number): number } {
  return {
    decode: (reader, end) => {
      while (reader.offset < end) {
        const tag = reader.varint32();
        if (tag === field << 3) return reader.varint64();
        reader.skipField(tag & 7);
      }
      throw new MalformedBytes('a message has no inode id');
    },
  };
}

const INODE_ID = numberIn(2);
const PARENT_ID = numberIn(1);

/**
 * Finds the inodes of an image and the children of its directories. An inode's position is its rank among all ids. The inodes
 * stay in the file, and the index takes 24 bytes for each.
 */
export class InodeIndex {
  readonly lastInodeId: number;
  readonly count: number;
  private readonly inodes: ImageSection;
  private readonly directories: ImageSection;
  private readonly ids: Float64Array;
  private readonly offsets: Float64Array;
  /** The offset of each directory's children plus 1; 0 if it has none. */
  private readonly childrenOffsets: Float64Array;
  private lastFound = 0;

  /** Throws StartRefused. */
  constructor(sections: ImageSections) {
    const inodes = sections.read('INODE');
    const { lastInodeId = 0, numInodes: count = 0 } = inodes.next(InodesHeader);
    if (count > inodes.remaining / MIN_INODE_BYTES) throw inodes.damaged(`there is no room for ${count} inodes`);
    this.inodes = inodes;
    this.directories = sections.read('INODE_DIR');
    this.count = count;
    this.ids = new Float64Array(count);
    this.offsets = new Float64Array(count);
    this.childrenOffsets = new Float64Array(count);
    this.indexInodes();
    this.indexDirectories();
    this.lastInodeId = Math.max(lastInodeId, this.ids.at(-1) ?? 0);
    if (!(this.lastInodeId <= MAX_COUNTER_START)) throw inodes.damaged(`${this.lastInodeId} is not a valid inode id`);
  }

  idAt(position: number): number {
    return this.ids[position] as number;
  }

  /** -1 if the image has no such inode. */
  positionOf(id: number): number {
    const { ids, lastFound } = this;
    // PERF: guess the position from the last lookup, because lookups are often close together and ids have few gaps.
    const guess = lastFound + id - (ids[lastFound] as number);
    let low = 0;
    if (guess >= 0 && guess < this.count && ids[guess] === id) low = guess;
    else {
      for (let high = this.count; low < high;) {
        const middle = (low + high) >>> 1;
        if ((ids[middle] as number) < id) low = middle + 1;
        else high = middle;
      }
    }
    if (ids[low] !== id) return -1;
    this.lastFound = low;
    return low;
  }

  inodeAt(position: number): ImageInode {
    this.inodes.offset = this.offsets[position] as number;
    return this.inodes.next(ImageInode);
  }

  /** Undefined for an inode without children. */
  childrenAt(position: number): ImageChildren | undefined {
    const offset = (this.childrenOffsets[position] as number) - 1;
    if (offset < 0) return undefined;
    this.directories.offset = offset;
    return this.directories.next(ImageChildren);
  }

  /** The error for a corrupt inode. */
  damagedAt(position: number, why: string): Error {
    return this.inodes.damaged(`inode ${this.idAt(position)} ${why}`, this.offsets[position]);
  }

  private indexInodes(): void {
    const { inodes, ids, count } = this;
    const start = inodes.offset;
    for (let at = 0; at < count; at++) ids[at] = inodes.next(INODE_ID);
    if (inodes.remaining > 0) throw inodes.damaged(`unexpected data follows the ${count} inodes`);
    ids.sort();
    for (inodes.offset = start; inodes.remaining > 0;) {
      const { offset } = inodes;
      const position = this.positionOf(inodes.next(INODE_ID));
      if (ids[position - 1] === ids[position] || ids[position + 1] === ids[position])
        throw inodes.damaged(`inode ${ids[position]} appears twice`, offset);
      this.offsets[position] = offset;
    }
  }

  private indexDirectories(): void {
    const { directories } = this;
    while (directories.remaining > 0) {
      const { offset } = directories;
      const id = directories.next(PARENT_ID);
      const position = this.positionOf(id);
      if (position < 0 || this.childrenOffsets[position] !== 0)
        throw directories.damaged(`directory ${id} is unknown, or appears twice`, offset);
      this.childrenOffsets[position] = offset + 1;
    }
  }
}

import type { InodeId } from '@rfs/base/ids';

/** The end of a list. */
export const END_OF_LINKED_LIST = -1;

const CHUNK_BITS = 12;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;
/**
 * The number of words in a slot: both halves of the inode id, the holder's number, the previous slot and the next slot.
 */
const WORDS = 5;
const HOLDER = 2;
const BEFORE = 3;
const AFTER = 4;
const TWO_32 = 4294967296;

/**
 * Doubly linked lists of open files. Each file has a slot with its holder, the previous slot and the next slot. Slots
 * are allocated in chunks that never move, so growth is cheap and creates no objects for the garbage collector.
 */
export class OpenFileLinkedLists {
  private readonly chunks: Int32Array[] = [];
  private free = END_OF_LINKED_LIST;
  private high = 0;

  /** Adds a file to the end of a list, after the slot `before`. Returns the new slot. */
  add(inode: InodeId, holder: number, before: number): number {
    let place = this.free;
    if (place === END_OF_LINKED_LIST) {
      place = this.high++;
      if (place >>> CHUNK_BITS === this.chunks.length) this.chunks.push(new Int32Array(WORDS << CHUNK_BITS));
    } else this.free = this.after(place);
    const chunk = this.chunkOf(place);
    const at = wordOf(place);
    chunk[at] = inode | 0;
    chunk[at + 1] = Math.floor(inode / TWO_32);
    chunk[at + HOLDER] = holder;
    chunk[at + BEFORE] = before;
    chunk[at + AFTER] = END_OF_LINKED_LIST;
    return place;
  }

  /** Frees a slot that is in no list any more, so that it can be reused. */
  release(place: number): void {
    this.setAfter(place, this.free);
    this.free = place;
  }

  inode(place: number): InodeId {
    const chunk = this.chunkOf(place);
    const at = wordOf(place);
    return (chunk[at + 1]! * TWO_32 + (chunk[at]! >>> 0)) as InodeId;
  }

  holder(place: number): number {
    return this.chunkOf(place)[wordOf(place) + HOLDER]!;
  }

  before(place: number): number {
    return this.chunkOf(place)[wordOf(place) + BEFORE]!;
  }

  after(place: number): number {
    return this.chunkOf(place)[wordOf(place) + AFTER]!;
  }

  setBefore(place: number, before: number): void {
    this.chunkOf(place)[wordOf(place) + BEFORE] = before;
  }

  setAfter(place: number, after: number): void {
    this.chunkOf(place)[wordOf(place) + AFTER] = after;
  }

  private chunkOf(place: number): Int32Array {
    return this.chunks[place >>> CHUNK_BITS]!;
  }
}

function wordOf(place: number): number {
  return WORDS * (place & CHUNK_MASK);
}

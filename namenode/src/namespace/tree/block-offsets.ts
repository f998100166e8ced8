import { binarySearchFirst } from '@rfs/base/collections';

/** The offset of every block whose index is a multiple of this number is remembered. */
const MARK_INTERVAL_BLOCKS = 32;
/** The limit for all files together: about 6 MB, for 3 million blocks. */
const MAX_MARKS = 100_000;

/** The position of a block in its file. */
export interface BlockPosition {
  readonly index: number;
  readonly offsetBytes: number;
}

interface Mark extends BlockPosition {
  readonly blockId: number;
}

const FIRST_BLOCK: BlockPosition = { index: 0, offsetBytes: 0 };

/**
 * Remembers the offsets of some blocks of large files, because a block's row has only its length. Nothing has to
 * invalidate a mark: the blocks before a block never change, and a block moves only to a higher index or together with
 * them. So a mark is right, also for a snapshot, as long as the file has that block at that index.
 */
export class BlockOffsetCache {
  /** The marks of each file in the order of their indexes, without gaps. The file that was added first is evicted first. */
  private readonly files = new Map<number, Mark[]>();
  private markCount = 0;

  /**
   * A block of the file that begins at or before the offset: the nearest remembered one, or else the first.
   * @param blockIdAt returns the id of the block that the file has at an index; undefined if it has none
   */
  before(fileId: number, offsetBytes: number, blockIdAt: (index: number) => number | undefined): BlockPosition {
    const marks = this.files.get(fileId) ?? [];
    const mark = marks[binarySearchFirst(marks, (each) => each.offsetBytes > offsetBytes) - 1];
    if (mark === undefined) return FIRST_BLOCK;
    if (blockIdAt(mark.index) === mark.blockId) return mark;
    this.forget(fileId);
    return FIRST_BLOCK;
  }

  /** Must be called for the blocks that a reader passes, in their order. */
  passed(fileId: number, blockId: number, { index, offsetBytes }: BlockPosition): void {
    if (index === 0 || index % MARK_INTERVAL_BLOCKS !== 0) return;
    const marks = this.files.get(fileId) ?? [];
    if (index !== (marks.length + 1) * MARK_INTERVAL_BLOCKS) return;
    marks.push({ blockId, index, offsetBytes });
    this.files.set(fileId, marks);
    if (++this.markCount > MAX_MARKS) this.forget(this.files.keys().next().value as number);
  }

  private forget(fileId: number): void {
    this.markCount -= this.files.get(fileId)?.length ?? 0;
    this.files.delete(fileId);
  }
}

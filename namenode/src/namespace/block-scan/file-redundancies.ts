import { IdToIntMap } from '@rfs/base/collections';
import { type ErasureCodingPolicy, isStriped, type Redundancy } from '@rfs/protocol/erasure-coding';

/** The number of consecutive inode ids in one page, a power of two. In an old filesystem, most pages have one file. */
const PAGE = 8;
/**
 * The number of pages that share one array. An array per page would create millions of objects for the garbage
 * collector.
 */
const CHUNK_PAGES = 1 << 17;
/** An erasure coding policy is encoded as this value plus its id. A replication factor is a positive Java short. */
const STRIPED = 0x8000;

/** The redundancy by file, outside of the JavaScript heap: from 4 to 44 bytes for each file. */
export class FileRedundancies {
  private readonly policies = new Map<number, ErasureCodingPolicy>();
  /** The position of each page in the chunks, by page number. */
  private readonly places = new IdToIntMap();
  private readonly chunks: Uint16Array[] = [];
  /** The page that was used last: its number, its chunk, and where it begins there. */
  private pageNumber = -1;
  private chunk: Uint16Array = new Uint16Array(0);
  private start = 0;

  /** The redundancy of a file; 0 if none was set. */
  get(inode: number): Redundancy {
    const number = Math.floor(inode / PAGE);
    if (number !== this.pageNumber) {
      if (!this.places.has(number)) return 0;
      this.seekTo(number);
    }
    const code = this.chunk[this.start + (inode & (PAGE - 1))] as number;
    return code < STRIPED ? code : (this.policies.get(code - STRIPED) as ErasureCodingPolicy);
  }

  set(inode: number, redundancy: Redundancy): void {
    const number = Math.floor(inode / PAGE);
    if (number !== this.pageNumber) {
      if (!this.places.has(number)) this.addPage(number);
      this.seekTo(number);
    }
    if (isStriped(redundancy)) this.policies.set(redundancy.id, redundancy);
    this.chunk[this.start + (inode & (PAGE - 1))] = isStriped(redundancy) ? STRIPED + redundancy.id : redundancy;
  }

  private addPage(number: number): void {
    const place = this.places.size;
    if (place % CHUNK_PAGES === 0) this.chunks.push(new Uint16Array(CHUNK_PAGES * PAGE));
    this.places.set(number, place);
  }

  private seekTo(number: number): void {
    const place = this.places.get(number);
    this.pageNumber = number;
    this.chunk = this.chunks[Math.floor(place / CHUNK_PAGES)] as Uint16Array;
    this.start = (place % CHUNK_PAGES) * PAGE;
  }
}

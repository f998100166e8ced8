import { type ErasureCodingPolicy, isStriped, type Redundancy } from '@rfs/protocol/erasure-coding';

/** The number of files in one page, a power of two. Most ids of inodes follow one another. */
const PAGE = 256;
/** This plus an id stands for a policy. A replication is a positive Java short. */
const STRIPED = 0x8000;

/** The redundancy by file, outside of the JavaScript heap: about two bytes for each file. */
export class FileRedundancies {
  private readonly policies = new Map<number, ErasureCodingPolicy>();
  private readonly pages = new Map<number, Uint16Array>();
  private pageNumber = -1;
  private page: Uint16Array = new Uint16Array(PAGE);

  /** 0 for a file that was not set. */
  get(inode: number): Redundancy {
    const number = Math.floor(inode / PAGE);
    if (number !== this.pageNumber) {
      const page = this.pages.get(number);
      if (page === undefined) return 0;
      this.pageNumber = number;
      this.page = page;
    }
    const code = this.page[inode & (PAGE - 1)] as number;
    return code < STRIPED ? code : (this.policies.get(code - STRIPED) as ErasureCodingPolicy);
  }

  set(inode: number, redundancy: Redundancy): void {
    const number = Math.floor(inode / PAGE);
    if (number !== this.pageNumber) {
      this.pageNumber = number;
      this.page = this.pages.get(number) ?? new Uint16Array(PAGE);
      this.pages.set(number, this.page);
    }
    if (isStriped(redundancy)) this.policies.set(redundancy.id, redundancy);
    this.page[inode & (PAGE - 1)] = isStriped(redundancy) ? STRIPED + redundancy.id : redundancy;
  }
}

/** The number of files in one page, a power of two. Most ids of inodes follow one another. */
const PAGE = 256;

/** The number of replicas by file, outside of the JavaScript heap: about two bytes for each file. */
export class FileReplications {
  private readonly pages = new Map<number, Uint16Array>();
  private pageNumber = -1;
  private page: Uint16Array = new Uint16Array(PAGE);

  /** 0 for a file that was not set. */
  get(inode: number): number {
    const number = Math.floor(inode / PAGE);
    if (number !== this.pageNumber) {
      const page = this.pages.get(number);
      if (page === undefined) return 0;
      this.pageNumber = number;
      this.page = page;
    }
    return this.page[inode & (PAGE - 1)] as number;
  }

  set(inode: number, replication: number): void {
    const number = Math.floor(inode / PAGE);
    if (number !== this.pageNumber) {
      this.pageNumber = number;
      this.page = this.pages.get(number) ?? new Uint16Array(PAGE);
      this.pages.set(number, this.page);
    }
    this.page[inode & (PAGE - 1)] = replication;
  }

  clear(): void {
    this.pages.clear();
    this.pageNumber = -1;
  }
}

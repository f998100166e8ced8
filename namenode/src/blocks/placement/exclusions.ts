import type { Datanode } from '../datanodes/datanode.js';

/** The datanodes that may not be chosen during one placement. The set can be reset to an earlier length. */
export class PlacementExclusions {
  private marks = new Uint8Array(64);
  private readonly list: Datanode[] = [];

  get length(): number {
    return this.list.length;
  }

  /** Returns false when the datanode was already in the set. */
  add(datanode: Datanode): boolean {
    if (datanode.index >= this.marks.length) {
      const grown = new Uint8Array(Math.max(datanode.index + 1, this.marks.length * 2));
      grown.set(this.marks);
      this.marks = grown;
    }
    if (this.marks[datanode.index] === 1) return false;
    this.marks[datanode.index] = 1;
    this.list.push(datanode);
    return true;
  }

  has(datanode: Datanode): boolean {
    return this.marks[datanode.index] === 1;
  }

  /** Removes all datanodes that were added after the set had `length` members. */
  rollBack(length: number): void {
    while (this.list.length > length) this.marks[(this.list.pop() as Datanode).index] = 0;
  }
}

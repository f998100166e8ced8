/** The words of a slot: the hash of a call, and the number of its group plus 1. So 0 means that the slot is free. */
const SLOT_WORDS = 2;

/**
 * A hash table with open addressing and linear probing, with 8 bytes per slot. Two calls may have the same hash, so all
 * groups with that hash must be checked.
 */
export class RetryCacheHashTable {
  /** The newest group in the table. Group numbers never decrease. */
  newestGroup = -1;
  private size = 0;
  private mask: number;
  private words: Int32Array;

  /** @param slots a power of two */
  constructor(slots: number) {
    this.mask = slots - 1;
    this.words = new Int32Array(SLOT_WORDS * slots);
  }

  get slots(): number {
    return this.mask + 1;
  }

  get isFull(): boolean {
    return this.size * 2 > this.mask;
  }

  /** The first slot with the hash; -1 when the call is in no group. */
  first(hash: number): number {
    return this.search(hash, hash & this.mask);
  }

  /** The next such slot after `slot`. */
  next(hash: number, slot: number): number {
    return this.search(hash, (slot + 1) & this.mask);
  }

  groupAt(slot: number): number {
    return (this.words[SLOT_WORDS * slot + 1] as number) - 1;
  }

  add(hash: number, group: number): void {
    this.put(hash, group + 1);
    this.size++;
    this.newestGroup = group;
  }

  grow(): void {
    const { words } = this;
    this.mask = this.mask * 2 + 1;
    this.words = new Int32Array(SLOT_WORDS * (this.mask + 1));
    for (let at = 0; at < words.length; at += SLOT_WORDS) {
      if (words[at + 1] !== 0) this.put(words[at] as number, words[at + 1] as number);
    }
  }

  private search(hash: number, from: number): number {
    const { words, mask } = this;
    for (let at = from; words[SLOT_WORDS * at + 1] !== 0; at = (at + 1) & mask) {
      if (words[SLOT_WORDS * at] === hash) return at;
    }
    return -1;
  }

  private put(hash: number, stored: number): void {
    const { words, mask } = this;
    let at = hash & mask;
    while (words[SLOT_WORDS * at + 1] !== 0) at = (at + 1) & mask;
    words[SLOT_WORDS * at] = hash;
    words[SLOT_WORDS * at + 1] = stored;
  }
}

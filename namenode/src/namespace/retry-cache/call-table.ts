/** The words of a slot: the hash of a call, and the low 31 bits of its group with the bit IN_USE. */
const SLOT_WORDS = 2;
const IN_USE = 1 << 31;

/**
 * A hash table with open addressing and linear probing, with 8 bytes per slot. Two calls may have the same hash, so all
 * groups with that hash must be checked.
 */
export class RetryCacheHashTable {
  /** The newest group in the table. */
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

  /** The group of a slot, if it is less than 2^30 away from the group `near`. Any older group has long expired. */
  groupAt(slot: number, near: number): number {
    return near + ((((this.words[SLOT_WORDS * slot + 1] as number) - near) << 1) >> 1);
  }

  add(hash: number, group: number): void {
    this.put(hash, group | IN_USE);
    this.size++;
    if (group > this.newestGroup) this.newestGroup = group;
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

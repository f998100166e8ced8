/** A set of slots of the block map. It takes one bit for each slot up to the highest one that it has had. */
export class BlockSlotSet {
  size = 0;
  private words = new Int32Array(0);

  has(slot: number): boolean {
    return ((this.words[slot >>> 5] ?? 0) & (1 << slot)) !== 0;
  }

  /** Adds or removes the slot. */
  set(slot: number, isMember: boolean): void {
    const at = slot >>> 5;
    if (isMember === this.has(slot)) return;
    if (at >= this.words.length) {
      const grown = new Int32Array(2 * at + 1);
      grown.set(this.words);
      this.words = grown;
    }
    this.words[at] = (this.words[at] as number) ^ (1 << slot);
    this.size += isMember ? 1 : -1;
  }

  /** The next member after `slot`. The lowest one follows the highest. The set must not be empty. */
  after(slot: number): number {
    const { words } = this;
    let at = (slot + 1) >>> 5;
    let bits = (words[at] ?? 0) & (-1 << (slot + 1));
    while (bits === 0) {
      at = at + 1 < words.length ? at + 1 : 0;
      bits = words[at] as number;
    }
    return 32 * at + 31 - Math.clz32(bits & -bits);
  }

  clear(): void {
    this.size = 0;
    this.words = new Int32Array(0);
  }
}

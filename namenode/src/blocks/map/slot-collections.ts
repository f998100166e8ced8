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

/** One byte for each slot, initially 0. It takes memory up to the highest slot that has had another value. */
export class SlotBytes {
  private bytes = new Uint8Array(0);

  get(slot: number): number {
    return slot < this.bytes.length ? (this.bytes[slot] as number) : 0;
  }

  set(slot: number, value: number): void {
    if (value === this.get(slot)) return;
    if (slot >= this.bytes.length) {
      const grown = new Uint8Array(2 * slot + 1);
      grown.set(this.bytes);
      this.bytes = grown;
    }
    this.bytes[slot] = value;
  }
}

/** A first-in, first-out queue of slots, in a buffer whose size is a power of two. */
export class SlotRing {
  size = 0;
  private cells = new Int32Array(64);
  private head = 0;

  push(slot: number): void {
    if (this.size === this.cells.length) this.grow();
    this.cells[(this.head + this.size) & (this.cells.length - 1)] = slot;
    this.size++;
  }

  shift(): number {
    const slot = this.cells[this.head] as number;
    this.head = (this.head + 1) & (this.cells.length - 1);
    this.size--;
    return slot;
  }

  private grow(): void {
    const grown = new Int32Array(this.cells.length * 2);
    grown.set(this.cells.subarray(this.head), 0);
    grown.set(this.cells.subarray(0, this.head), this.cells.length - this.head);
    this.cells = grown;
    this.head = 0;
  }
}

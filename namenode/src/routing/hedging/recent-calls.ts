import type { HedgedCallKey } from './call-key.js';

/** A call that has succeeded. */
export interface RecentSucceededCall {
  /** The RPC call id. It is not negative. */
  readonly callId: number;
  /** The namenode that got the call from its client, as a signed 32-bit number. */
  readonly receiver: number;
}

/** The words of a slot: the two halves of the key, the complement of the call id (so 0 is a free slot), the receiver. */
const SLOT_WORDS = 4;

/**
 * The newest calls by their keys, off the heap. It has two hash tables with linear probing. When the newer one is half
 * full, it replaces the older one. So at least `capacity` keys are kept, in 64 bytes for each.
 */
export class RecentSucceededCalls {
  private readonly capacity: number;
  private newer: Int32Array | undefined;
  private older: Int32Array | undefined;
  private newerCount = 0;

  /** @param capacity a power of two */
  constructor(capacity: number) {
    this.capacity = capacity;
  }

  get(key: HedgedCallKey): RecentSucceededCall | undefined {
    return find(this.newer, key) ?? find(this.older, key);
  }

  set(key: HedgedCallKey, { callId, receiver }: RecentSucceededCall): void {
    if (this.newer === undefined || this.newerCount === this.capacity) {
      this.older = this.newer;
      this.newer = new Int32Array(2 * this.capacity * SLOT_WORDS);
      this.newerCount = 0;
    }
    const words = this.newer;
    const at = slotOf(words, key);
    if (words[at + 2] === 0) this.newerCount++;
    words[at] = key.high;
    words[at + 1] = key.low;
    words[at + 2] = ~callId;
    words[at + 3] = receiver;
  }
}

function find(words: Int32Array | undefined, key: HedgedCallKey): RecentSucceededCall | undefined {
  if (words === undefined) return undefined;
  const at = slotOf(words, key);
  return words[at + 2] === 0 ? undefined : { callId: ~(words[at + 2] as number), receiver: words[at + 3] as number };
}

/** The first word of the slot that has the key, or of the free slot where it belongs. */
function slotOf(words: Int32Array, { high, low }: HedgedCallKey): number {
  const mask = words.length - 1;
  let at = Math.imul(low, SLOT_WORDS) & mask;
  while (words[at + 2] !== 0 && (words[at] !== high || words[at + 1] !== low)) at = (at + SLOT_WORDS) & mask;
  return at;
}

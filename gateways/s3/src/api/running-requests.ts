import { crc32 } from 'node:zlib';

/** Users are counted by a hash of their name. Two users with the same hash share their limit. */
const USER_SLOTS = 4096;
const ALL = USER_SLOTS;
const ANONYMOUS = USER_SLOTS + 1;
const SLOTS = USER_SLOTS + 2;

/**
 * Counts the requests of all workers of a gateway, in shared memory. Each worker writes only its own row, and its
 * replacement clears that row. So a worker that dies leaves no count behind.
 */
export class RunningRequestCounter {
  private readonly rows: Int32Array;
  private readonly own: Int32Array;

  /** @param memory from `RunningRequestCounter.memory` */
  constructor(memory: SharedArrayBuffer, worker: number) {
    this.rows = new Int32Array(memory);
    this.own = this.rows.subarray(worker * SLOTS, (worker + 1) * SLOTS).fill(0);
  }

  static memory(workers: number): SharedArrayBuffer {
    return new SharedArrayBuffer(workers * SLOTS * Int32Array.BYTES_PER_ELEMENT);
  }

  /** The number of this worker's requests. */
  get ownCount(): number {
    return Atomics.load(this.own, ALL);
  }

  /** Adds `change` to the count of running requests, and returns the total for the whole gateway. */
  count(change: number): number {
    return this.add(ALL, change);
  }

  /** Like `count`, for the requests of one user. Unsigned requests use the empty name. */
  countFor(user: string, change: number): number {
    return this.add(user === '' ? ANONYMOUS : crc32(user) % USER_SLOTS, change);
  }

  private add(slot: number, change: number): number {
    Atomics.add(this.own, slot, change);
    let sum = 0;
    for (let at = slot; at < this.rows.length; at += SLOTS) sum += Atomics.load(this.rows, at);
    return sum;
  }
}

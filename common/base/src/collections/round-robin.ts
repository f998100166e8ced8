import { RingBuffer } from './ring.js';

/** One first-in first-out queue for each key. The keys that have values take turns. */
export class RoundRobinQueue<T> {
  private readonly queues = new Map<string, RingBuffer<T>>();
  private readonly turns = new RingBuffer<string>();
  private count = 0;

  get length(): number {
    return this.count;
  }

  lengthOf(key: string): number {
    return this.queues.get(key)?.length ?? 0;
  }

  push(key: string, value: T): void {
    let queue = this.queues.get(key);
    if (queue === undefined) {
      queue = new RingBuffer();
      this.queues.set(key, queue);
      this.turns.push(key);
    }
    queue.push(value);
    this.count++;
  }

  /** Removes and returns the oldest value of the key whose turn it is; undefined when there is none. */
  shift(): T | undefined {
    const key = this.turns.shift();
    if (key === undefined) return undefined;
    const queue = this.queues.get(key) as RingBuffer<T>;
    const value = queue.shift();
    this.count--;
    if (queue.length > 0) this.turns.push(key);
    else this.queues.delete(key);
    return value;
  }
}

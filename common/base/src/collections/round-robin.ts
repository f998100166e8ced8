import { RingBuffer } from './ring.js';

/** One FIFO queue per key. The keys that have values are served round-robin. */
export class RoundRobinQueue<T> {
  private readonly queues = new Map<string, RingBuffer<T>>();
  private readonly rotation = new RingBuffer<string>();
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
      this.rotation.push(key);
    }
    queue.push(value);
    this.count++;
  }

  /** The value that {@link shift} would return. */
  peek(): T | undefined {
    const key = this.rotation.peek();
    return key === undefined ? undefined : this.queues.get(key)!.peek();
  }

  /** Removes and returns the oldest value of the next key; undefined when there is none. */
  shift(): T | undefined {
    const key = this.rotation.shift();
    if (key === undefined) return undefined;
    const queue = this.queues.get(key) as RingBuffer<T>;
    const value = queue.shift();
    this.count--;
    if (queue.length > 0) this.rotation.push(key);
    else this.queues.delete(key);
    return value;
  }
}

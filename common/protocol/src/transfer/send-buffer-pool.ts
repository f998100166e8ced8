import { addToMultimap } from '@rfs/base/collections';

/** This much memory of earlier packets is kept for the next ones. */
const MAX_KEPT_BYTES = 16 * 1024 * 1024;

/**
 * The memory of packets that were sent. It is used again, because new memory costs a page fault for each page. That is a
 * third of the CPU time for a read of 1 MB.
 */
export class SendBufferPool {
  private readonly free = new Map<number, Buffer[]>();
  private keptBytes = 0;
  private shared = Buffer.alloc(0);

  take(bytes: number): Buffer {
    const memory = this.free.get(bytes)?.pop();
    if (memory === undefined) return Buffer.allocUnsafeSlow(bytes);
    this.keptBytes -= bytes;
    return memory;
  }

  /** Returns a scratch buffer that all callers share. Its content is valid only until the caller returns or awaits. */
  passing(bytes: number): Buffer {
    if (this.shared.length < bytes) this.shared = Buffer.allocUnsafeSlow(bytes);
    return this.shared;
  }

  /** Returns a buffer that is no longer in use to the pool. */
  give(memory: Buffer): void {
    const { length } = memory;
    if (this.keptBytes + length > MAX_KEPT_BYTES) return;
    this.keptBytes += length;
    addToMultimap(this.free, length, memory);
  }
}

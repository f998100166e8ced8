import { AssertionFailure } from '@rfs/base/assert';

const [RECEIVED, ON_DISK, ACKED] = [0, 1, 2];

/**
 * The lengths of a replica that is not finalized, in shared memory. The worker that writes the replica changes them, and the
 * main thread reads them. Without a writer, the main thread changes them. No byte is on disk before it was received, or
 * acknowledged before it is on disk.
 */
export class SharedReplicaLengths {
  readonly cells: BigInt64Array;

  /** @param cells the cells of the same replica on another thread */
  constructor(cells: BigInt64Array = new BigInt64Array(new SharedArrayBuffer(3 * 8))) {
    this.cells = cells;
  }

  /** Bytes received from the network. */
  get receivedBytes(): number {
    return Number(Atomics.load(this.cells, RECEIVED));
  }

  /** Bytes that are in the page cache, together with their checksums. */
  get onDiskBytes(): number {
    return Number(Atomics.load(this.cells, ON_DISK));
  }

  /** Bytes that the whole pipeline has acknowledged. They are visible to readers. */
  get ackedBytes(): number {
    return Number(Atomics.load(this.cells, ACKED));
  }

  /** Records that all data below `endBytes` has been received. */
  receive(endBytes: number): void {
    Atomics.store(this.cells, RECEIVED, BigInt(endBytes));
  }

  /** Records that all data below `endBytes` is on disk. */
  advance(endBytes: number): void {
    if (endBytes > this.receivedBytes) throw this.outOfOrder(endBytes, 'written');
    Atomics.store(this.cells, ON_DISK, BigInt(endBytes));
  }

  /** Records that the whole pipeline has acknowledged all data below `endBytes`. */
  acknowledge(endBytes: number): void {
    if (endBytes <= this.ackedBytes) return;
    if (endBytes > this.onDiskBytes) throw this.outOfOrder(endBytes, 'acknowledged');
    Atomics.store(this.cells, ACKED, BigInt(endBytes));
  }

  /** Sets all lengths, while the replica has no writer. */
  reset(lengthBytes: number, ackedBytes: number): void {
    this.receive(lengthBytes);
    this.advance(lengthBytes);
    Atomics.store(this.cells, ACKED, BigInt(ackedBytes));
  }

  private outOfOrder(endBytes: number, step: string): AssertionFailure {
    const lengths = `${this.receivedBytes} received, ${this.onDiskBytes} on disk`;
    return new AssertionFailure(`${endBytes} bytes of a replica are ${step} too early (${lengths})`);
  }
}

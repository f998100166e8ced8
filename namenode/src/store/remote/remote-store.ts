import { AssertionFailure, assert } from '@rfs/base/assert';
import { PeriodicTask } from '@rfs/base/env';
import {
  RowMiss,
  RowMissScope,
  type Store,
  type StoreReader,
  type StoreSnapshot,
  type StoreWriter,
} from '@rfs/base/store';
import { bytesToLatin1, latin1ToBytes, SortedMap } from '../sorted-map.js';
import type { AppliedEntry, RemoteCheckpointVerifier } from './checkpoint-verifier.js';
import type { RemoteStoreOptions } from './options.js';
import {
  estimateRowMemoryBytes,
  type KeyRange,
  type OverlayRowVisitor,
  type RowOverlay,
  visitRowsWithOverlay,
} from './overlay.js';
import { RemoteStorePageReader } from './page-reader.js';
import { RemoteWriteBuffer } from './remote-write-buffer.js';
import { RemoteStoreCounters, type RemoteStoreStatus } from './status.js';
import { NAMESPACE_KEY_UPPER_BOUND } from './undo-log.js';
import { type RemoteCheckpointOptions, writeRemoteCheckpoint } from './write-checkpoint.js';

/** A generation is sealed after the batch with which it reaches this size. Dropping a generation takes about 10 ms. */
const GENERATION_BYTES = 1 << 20;
/** The approximate size limit of a checkpoint, in full generations. */
const GENERATIONS_PER_CHECKPOINT = 4;
/** A member with a full buffer writes a checkpoint itself if no other member has done so for this long. */
const TAKE_OVER_MS = 5000;

/** How a running member keeps up with the store. */
export interface PeriodicCheckpointOptions extends RemoteCheckpointOptions {
  /** The interval at which the member writes a checkpoint or polls the head. */
  readonly intervalMs: number;
  /** True for the member that normally writes the checkpoints. */
  readonly isLeader: () => boolean;
}

/** The values that rows had when a snapshot was made, for the rows that were written since. */
interface BeforeImages {
  readonly rows: RowOverlay;
  bytes: number;
}

/**
 * One member's view of a remote store that all members share. A read checks the write buffer, then the page cache, and
 * then misses (see `RowMissPolicy`). Rows leave the buffer when the head shows that a checkpoint contains them, regardless
 * of which member wrote it.
 */
export class RemoteStore implements Store {
  private readonly options: RemoteStoreOptions;
  readonly misses: RowMissScope;
  readonly counters: RemoteStoreCounters;
  private readonly generationBytes: number;
  private reader: RemoteStorePageReader;
  private buffer = new RemoteWriteBuffer();
  private readonly snapshots = new Set<BeforeImages>();
  private readonly writer: StoreWriter;
  private isWriting = false;
  private checkpointing: PeriodicCheckpointOptions | undefined;
  private synchronizer: PeriodicTask | undefined;
  /** A checkpoint or a read of the head is running. */
  private isBusy = false;
  private checkpointError: Error | undefined;
  /** When a generation last left the buffer, in monotonic ms. */
  private droppedMs = 0;
  private waiting: { readonly index: number; readonly done: (error: Error | null) => void }[] = [];

  /** Opens the newest checkpoint. May throw a RowMiss, or StartRefused or NewerRelease for an unusable head. */
  constructor(options: RemoteStoreOptions, counters = new RemoteStoreCounters(), misses = new RowMissScope()) {
    this.misses = misses;
    this.options = options;
    this.counters = counters;
    this.generationBytes = Math.min(GENERATION_BYTES, options.bufferBytes / 16);
    this.reader = new RemoteStorePageReader(options, counters, misses);
    this.writer = {
      get: (key) => this.get(key),
      range: (from, to, visit, reverse) => this.range(from, to, visit, reverse),
      put: (key, value) => this.set(bytesToLatin1(key), bytesToLatin1(value)),
      delete: (key) => this.set(bytesToLatin1(key), null),
    };
  }

  get backlogBytes(): number {
    return this.buffer.bytes;
  }

  /** The buffer has reached its limit, so no more entries should be applied. */
  get isFull(): boolean {
    return this.buffer.bytes >= this.options.bufferBytes;
  }

  get isHalfFull(): boolean {
    return 2 * this.buffer.bytes >= this.options.bufferBytes;
  }

  /** Why the store cannot be read or written now. */
  get error(): Error | undefined {
    return this.reader.error ?? this.checkpointError;
  }

  get checkpoints(): Pick<RemoteCheckpointVerifier, 'newest' | 'applied'> {
    return this.reader.checkpoints;
  }

  /** True if this member is so far behind the store that it can only resume from the newest checkpoint (`reopen`). */
  get isOvertaken(): boolean {
    const { checkpoints, isUndoLost } = this.reader;
    return checkpoints.isBehind && (isUndoLost || (this.isFull && !this.canDrop));
  }

  status(): RemoteStoreStatus {
    const { newest, applied } = this.checkpoints;
    return {
      ...this.counters,
      checkpointIndex: newest.index,
      appliedIndex: applied.index,
      bufferBytes: this.buffer.bytes,
      maxBufferBytes: this.options.bufferBytes,
      cacheBytes: this.reader.cache.bytes,
      maxCacheBytes: this.options.cacheBytes,
      error: this.error?.message,
    };
  }

  /** Until this is called, the store only reads the checkpoint that it was opened at. */
  start(checkpointing: PeriodicCheckpointOptions): void {
    this.checkpointing = checkpointing;
    this.synchronizer = new PeriodicTask(this.options.clock, checkpointing.intervalMs, () => this.synchronize());
    this.synchronizer.runNow();
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const value = this.getText(bytesToLatin1(key));
    return value === null ? undefined : latin1ToBytes(value);
  }

  range(from: Uint8Array, to: Uint8Array, visit: Parameters<StoreReader['range']>[2], reverse = false): void {
    this.rangeOfText({ from: bytesToLatin1(from), to: bytesToLatin1(to), reverse }, (key, value) =>
      visit(latin1ToBytes(key), latin1ToBytes(value)),
    );
  }

  /** Each transaction must be followed at once by `applied`. */
  write<T>(body: (writer: StoreWriter) => T): T {
    assert(!this.isWriting, 'a write transaction inside another');
    this.isWriting = true;
    try {
      const result = body(this.writer);
      this.buffer.commit();
      return result;
    } catch (error) {
      this.buffer.rollBack();
      throw error;
    } finally {
      this.isWriting = false;
    }
  }

  /** Records the log entries that the last transaction has applied. */
  applied(entries: readonly AppliedEntry[]): void {
    this.reader.apply(entries);
    if (this.buffer.activeBytes < this.generationBytes) return;
    this.buffer.seal(this.checkpoints.applied);
    this.options.defer(() => this.synchronize());
  }

  /**
   * Loads the rows that `reads` need into the cache. All reads share one round trip per step, for up to `rounds` steps.
   * Without prefetching, each miss would need its own round trip.
   */
  prefetch(reads: readonly (() => void)[], rounds: number): void {
    let left = reads;
    for (let round = 0; round < rounds; round++) {
      left = left.filter((read) => this.misses.orMiss(read, 'THROW') instanceof RowMiss);
      if (left.length === 0 || !this.reader.fetchMissedSync()) return;
    }
  }

  /** The snapshot's reads throw a RowMiss permanently once it has too many before-images, or one could not be read. */
  snapshot(): StoreSnapshot {
    assert(!this.isWriting, 'a snapshot inside a write transaction');
    const images: BeforeImages = { rows: new SortedMap(), bytes: 0 };
    this.snapshots.add(images);
    const rows = (): RowOverlay => {
      if (!this.snapshots.has(images)) throw new RowMiss();
      return images.rows;
    };
    return {
      get: (key) => {
        const image = rows().get(bytesToLatin1(key));
        if (image === undefined) return this.get(key);
        return image.value === null ? undefined : latin1ToBytes(image.value);
      },
      range: (from, to, visit, reverse = false) => {
        const range = { from: bytesToLatin1(from), to: bytesToLatin1(to), reverse };
        const below = (inner: OverlayRowVisitor): void => this.rangeOfText(range, inner);
        visitRowsWithOverlay(rows(), range, below, (key, value) => visit(latin1ToBytes(key), latin1ToBytes(value)));
      },
      close: () => void this.snapshots.delete(images),
    };
  }

  /** Calls `done` when a checkpoint contains everything applied so far, or with the error if the store is failing. */
  whenDurable(done: (error: Error | null) => void): void {
    this.waiting.push({ index: this.checkpoints.applied.index, done });
    this.synchronize();
  }

  /**
   * Closes the store. The leader attempts a final checkpoint; if that fails, nothing is lost, because the journal has
   * the entries.
   */
  close(done: (error: Error | null) => void): void {
    const stop = (): void => {
      this.synchronizer?.stop();
      this.checkpointing = undefined;
      done(null);
    };
    if (this.checkpointing?.isLeader() === true && this.error === undefined) this.whenDurable(stop);
    else stop();
  }

  /** Another store at the newest checkpoint, for `exchange`. It throws like the constructor. */
  reopen(): RemoteStore {
    return new RemoteStore(this.options, this.counters, this.misses);
  }

  /** From now on, all reads and writes use the content of `other`, which must not be used afterwards. */
  exchange(other: RemoteStore): void {
    assert(!this.isWriting, 'an exchange inside a write transaction');
    this.reader = other.reader;
    this.buffer = other.buffer;
    this.snapshots.clear();
  }

  private getText(key: string): string | null {
    const buffered = this.buffer.rows.get(key);
    return buffered === undefined ? (this.reader.get(key) ?? null) : buffered.value;
  }

  private rangeOfText(range: KeyRange, visit: OverlayRowVisitor): void {
    visitRowsWithOverlay(this.buffer.rows, range, (below) => this.reader.range(range, below), visit);
  }

  private set(key: string, value: string | null): void {
    assert(this.isWriting, 'a write outside a transaction');
    if (key.length === 0 || key.length > 511 || key >= NAMESPACE_KEY_UPPER_BOUND)
      throw new AssertionFailure('an invalid key');
    if (this.snapshots.size > 0) this.keepBeforeImage(key);
    this.buffer.set(key, value);
  }

  private keepBeforeImage(key: string): void {
    for (const images of this.snapshots) {
      if (images.rows.get(key) !== undefined) continue;
      const value = this.misses.orMiss(() => this.getText(key));
      if (value instanceof RowMiss || images.bytes > this.options.bufferBytes) this.snapshots.delete(images);
      else {
        images.rows.set(key, { value });
        images.bytes += estimateRowMemoryBytes(key, value);
      }
    }
  }

  /** True if a checkpoint contains the oldest generation, so that it can leave the write buffer. */
  private get canDrop(): boolean {
    const oldest = this.buffer.sealed[0];
    return oldest !== undefined && oldest.end.index <= this.reader.checkpoints.base.index;
  }

  /** Writes a checkpoint, or else reads the head. */
  private synchronize(): void {
    const { checkpointing, reader, buffer, counters } = this;
    const { clock, connection } = this.options;
    if (checkpointing === undefined) return;
    const { base, applied, isBehind } = reader.checkpoints;
    buffer.seal(applied);
    if (this.isBusy) return;
    this.isBusy = true;
    const startMs = clock.monotonicMs();
    const generations = buffer.after(base.index, GENERATIONS_PER_CHECKPOINT * this.generationBytes);
    const writes = checkpointing.isLeader() || (this.isFull && startMs - this.droppedMs >= TAKE_OVER_MS);
    if (!writes || isBehind || generations.length === 0) {
      this.checkpointError = undefined;
      reader.poll(() => this.dropGenerations());
      return;
    }
    writeRemoteCheckpoint(connection, reader, generations, checkpointing, (error) => {
      counters.checkpoints++;
      counters.checkpointMs += clock.monotonicMs() - startMs;
      if (error !== undefined) counters.errors++;
      this.checkpointError = error;
      // `reader.isSlow` is cleared only by a fast read, not by a checkpoint write. So poll the head to detect that the
      // remote store has recovered.
      if (reader.isSlow) reader.poll(() => this.dropGenerations());
      else this.dropGenerations();
    });
  }

  /** Moves the generations that are in a checkpoint into the cache, one in each event loop iteration. */
  private dropGenerations(): void {
    const { reader, buffer, error } = this;
    if (this.canDrop) {
      buffer.dropOldest((key, value) => reader.cache.update(key, value));
      reader.cache.evict();
      this.droppedMs = this.options.clock.monotonicMs();
      this.options.defer(() => this.dropGenerations());
      return;
    }
    this.isBusy = false;
    const { waiting } = this;
    const { base } = reader.checkpoints;
    this.waiting = waiting.filter(({ index }) => index > base.index && error === undefined);
    for (const { index, done } of waiting) {
      if (index <= base.index) done(null);
      else if (error !== undefined) done(error);
    }
    const isUrgent = this.waiting.length > 0 || buffer.bytes >= this.generationBytes;
    if (isUrgent && error === undefined && this.checkpointing?.isLeader() && !reader.checkpoints.isBehind)
      this.synchronize();
  }
}

import { Worker } from 'node:worker_threads';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import { BlockBatch, type BlockSource, blocksIn, type OpenBlockSource, stateIn } from '../namespace/index.js';
import type { ExchangeableStore } from '../store/index.js';
import { type FilledBatch, type ScanStart, STOP } from './messages.js';

const THREAD = new URL('./scan-thread.js', import.meta.url);
/** Fewer files and blocks than this are read in less time than a thread needs to start. */
const LEAST_ROWS = 50_000;

/** The blocks for the block map after a start. Those of a large store are read by a thread of their own. */
export class StoredBlocks {
  private readonly store: ExchangeableStore;
  private readonly failed: (error: Error) => void;
  private readonly leastRows: number;
  /** The thread for the first source. PERF: it works while the main thread opens the namespace and the journal. */
  private first: ThreadSource | undefined;

  /**
   * The first source must be opened before the store changes.
   * @param failed called when the store cannot be read
   */
  constructor(store: ExchangeableStore, failed: (error: Error) => void, leastRows = LEAST_ROWS) {
    this.store = store;
    this.failed = failed;
    this.leastRows = leastRows;
    this.first = this.startThread();
  }

  readonly open: OpenBlockSource = (arrived) => {
    const thread = this.first ?? this.startThread();
    this.first = undefined;
    if (thread === undefined) return blocksIn(this.store);
    thread.arrived = arrived;
    return thread;
  };

  /** Sources that were opened must be closed by their users. */
  close(): void {
    this.first?.close();
  }

  /** Undefined for a small store. */
  private startThread(): ThreadSource | undefined {
    const state = stateIn(this.store);
    if (state === undefined || state.blockCount === 0) return undefined;
    // Deleted files count too. Then a thread may start in vain, which does no harm.
    const isLarge = state.blockCount + state.lastInodeId - ROOT_INODE_ID >= this.leastRows;
    return isLarge ? new ThreadSource(this.store, this.failed) : undefined;
  }
}

/** The main thread's side of scan-thread.ts. */
class ThreadSource implements BlockSource {
  arrived = (): void => undefined;
  private readonly batches: BlockBatch[] = [];
  private readonly taken = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  /** The batch that `next` has returned last. */
  private used: BlockBatch | undefined;
  private isAwaited = false;
  private isClosed = false;

  constructor(store: ExchangeableStore, failed: (error: Error) => void) {
    // The thread sees only what is on disk.
    store.whenDurable((error) => {
      if (this.isClosed) return;
      if (error !== null) {
        failed(error);
        return;
      }
      const worker = new Worker(THREAD, {
        workerData: { folder: store.folder, taken: this.taken } satisfies ScanStart,
      });
      worker.on('error', (cause) => {
        if (!this.isClosed) failed(cause);
      });
      worker.on('message', ({ memory, count, isLast }: FilledBatch) => {
        if (this.isClosed) return;
        this.batches.push(Object.assign(new BlockBatch(memory), { count, isLast }));
        if (!this.isAwaited) return;
        this.isAwaited = false;
        this.arrived();
      });
    });
  }

  next(): BlockBatch | undefined {
    if (this.used !== undefined) this.tell(Atomics.load(this.taken, 0) + 1);
    this.used = this.batches.shift();
    this.isAwaited = this.used === undefined;
    return this.used;
  }

  close(): void {
    this.isClosed = true;
    this.batches.length = 0;
    this.used = undefined;
    this.tell(STOP);
  }

  private tell(taken: number): void {
    Atomics.store(this.taken, 0, taken);
    Atomics.notify(this.taken, 0);
  }
}

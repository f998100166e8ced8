import { Worker } from 'node:worker_threads';
import { BlockBatch, type BlockSource, blocksIn, type OpenBlockSource, type StateMachine } from '../namespace/index.js';
import type { ExchangeableStore } from '../store/index.js';
import type { FilledBatch, ScanStart } from './messages.js';

const THREAD = new URL('./scan-thread.js', import.meta.url);
/** Fewer files and blocks than this are read in less time than a thread needs to start. */
const LEAST_ROWS = 50_000;

/**
 * The blocks for the block map after a start. Those of a large store are read by a thread of their own.
 * @param failed called when the store cannot be read
 */
export function storedBlocks(
  store: ExchangeableStore,
  machine: StateMachine,
  failed: (error: Error) => void,
  leastRows = LEAST_ROWS,
): OpenBlockSource {
  return (arrived) => {
    const { blockCount } = machine.state;
    const root = machine.tree.root();
    const rows = blockCount + (root === undefined ? 0 : root.fileCount + root.directoryCount);
    return blockCount === 0 || rows < leastRows ? blocksIn(store) : new ThreadSource(store, arrived, failed);
  };
}

/** The main thread's side of scan-thread.ts. */
class ThreadSource implements BlockSource {
  private readonly batches: BlockBatch[] = [];
  private worker: Worker | undefined;
  /** The batch that `next` has returned last. */
  private used: BlockBatch | undefined;
  private isAwaited = false;
  private isClosed = false;

  constructor(store: ExchangeableStore, arrived: () => void, failed: (error: Error) => void) {
    // The thread sees only what is on disk.
    store.whenDurable((error) => {
      if (this.isClosed) return;
      if (error !== null) {
        failed(error);
        return;
      }
      this.worker = new Worker(THREAD, { workerData: { folder: store.folder } satisfies ScanStart });
      this.worker.on('error', (cause) => {
        if (!this.isClosed) failed(cause);
      });
      this.worker.on('message', ({ memory, count, isLast }: FilledBatch) => {
        if (this.isClosed) return;
        this.batches.push(Object.assign(new BlockBatch(memory), { count, isLast }));
        if (!this.isAwaited) return;
        this.isAwaited = false;
        arrived();
      });
    });
  }

  next(): BlockBatch | undefined {
    const { used } = this;
    if (used !== undefined) this.worker?.postMessage(used.memory, [used.memory]);
    this.used = this.batches.shift();
    this.isAwaited = this.used === undefined;
    return this.used;
  }

  close(): void {
    this.isClosed = true;
    this.batches.length = 0;
    this.used = undefined;
    this.worker?.postMessage(null);
    this.worker = undefined;
  }
}

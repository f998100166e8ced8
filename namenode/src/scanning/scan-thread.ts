import { on } from 'node:events';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { assert } from '@rfs/base/assert';
import { BlockBatch, BlockScan } from '../namespace/index.js';
import { openLmdbView, StoredPages } from '../store/index.js';
import type { FilledBatch, ScanStart } from './messages.js';

const BATCH_BLOCKS = 1 << 15;
/** The thread waits when the main thread has this many batches. */
const MOST_BATCHES = 8;

/** Sends all blocks of the store in `folder`. Sends nothing if the store is gone, because another one has replaced it. */
async function run({ folder }: ScanStart, port: MessagePort): Promise<void> {
  const view = openLmdbView(folder);
  if (view === undefined) return;
  const pages = new StoredPages(folder);
  const returned = on(port, 'message');
  try {
    const scan = new BlockScan(view, (from, to, visit) => pages.visit(from, to, visit));
    for (let sent = 0, isLast = false; !isLast; sent++) {
      const batch = sent < MOST_BATCHES ? BlockBatch.ofCapacity(BATCH_BLOCKS) : await reuse(returned);
      if (batch === undefined) return;
      do scan.fill(batch);
      while (batch.count === 0 && !batch.isLast);
      const { memory, count } = batch;
      isLast = batch.isLast;
      port.postMessage({ memory, count, isLast } satisfies FilledBatch, [memory]);
    }
  } finally {
    pages.close();
    view.close();
  }
}

/** The next batch that the main thread gives back. Undefined when it wants no more. */
async function reuse(returned: AsyncIterator<unknown[]>): Promise<BlockBatch | undefined> {
  const [memory] = (await returned.next()).value as [ArrayBuffer | null];
  return memory === null ? undefined : new BlockBatch(memory);
}

assert(parentPort !== null, 'the thread of a scan that is not a thread');
const port = parentPort;
await run(workerData as ScanStart, port).finally(() => port.close());

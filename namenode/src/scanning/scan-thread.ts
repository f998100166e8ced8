import { on } from 'node:events';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { assert } from '@rfs/base/assert';
import { BlockBatch, BlockScan } from '../namespace/index.js';
import { openLmdbView, StoredPages } from '../store/index.js';
import type { FilledBatch, ScanStart, ToScan } from './messages.js';

const BATCH_BLOCKS = 1 << 15;
/** The thread waits when the main thread has this many batches. */
const MOST_BATCHES = 8;

/** Sends all blocks of the store in `folder`. Sends nothing if the store is gone, because another one has replaced it. */
async function run({ folder }: ScanStart, port: MessagePort): Promise<void> {
  const view = openLmdbView(folder);
  if (view === undefined) return;
  const pages = new StoredPages(folder);
  const answers = on(port, 'message');
  try {
    const scan = new BlockScan(view, (from, to, visit) => pages.visit(from, to, visit));
    const batches = Array.from({ length: MOST_BATCHES }, () => BlockBatch.ofCapacity(BATCH_BLOCKS));
    for (let sent = 0; ; sent++) {
      if (sent >= MOST_BATCHES && (await answers.next()).value[0] === ('stop' satisfies ToScan)) return;
      const batch = batches[sent % MOST_BATCHES] as BlockBatch;
      do scan.fill(batch);
      while (batch.count === 0 && !batch.isLast);
      const { memory, count, isLast } = batch;
      port.postMessage({ memory, count, isLast } satisfies FilledBatch);
      if (isLast) return;
    }
  } finally {
    pages.close();
    view.close();
  }
}

assert(parentPort !== null, 'the thread of a scan that is not a thread');
const port = parentPort;
await run(workerData as ScanStart, port).finally(() => port.close());

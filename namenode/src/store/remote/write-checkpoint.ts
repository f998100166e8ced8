import { createCheckpointHead } from './checkpoint-head.js';
import type { RemoteStoreConnection } from './connection.js';
import type { RemoteStorePageReader } from './page-reader.js';
import type { WriteBufferGeneration } from './remote-write-buffer.js';
import { encodeUndoRows, undoLogRowKey } from './undo-log.js';

export interface RemoteCheckpointOptions {
  /** The id of the cluster whose log is applied. */
  readonly clusterId: () => string;
  /** How many undo rows the store keeps. Each checkpoint has at least one. */
  readonly undoRows: number;
}

/**
 * Writes the generations that follow the base in one commit, with their undo rows and the new head. Any member may do
 * this at any time, because it has applied only committed entries and the commit requires the base to still be the
 * head. A conflict or an error needs no handling, because the next read of the head shows the outcome.
 */
export function writeRemoteCheckpoint(
  connection: RemoteStoreConnection,
  reader: RemoteStorePageReader,
  generations: readonly WriteBufferGeneration[],
  options: RemoteCheckpointOptions,
  done: (error: Error | undefined) => void,
): void {
  const { base, newest } = reader.checkpoints;
  const writes = new Map<string, string | null>();
  for (const { rows } of generations) for (const [key, value] of rows) writes.set(key, value);
  const { end } = generations.at(-1) as WriteBufferGeneration;
  const keys = [...writes.keys()];
  connection.read({ keys, ranges: [] }, (before) => {
    if (before instanceof Error) return done(before);
    if (reader.observe(before.head, newest)?.index !== base.index) return done(undefined);
    let { undoEnd } = base;
    for (const row of encodeUndoRows(base, end, keys, before.values)) {
      if (undoEnd >= options.undoRows) writes.set(undoLogRowKey(undoEnd - options.undoRows), null);
      writes.set(undoLogRowKey(undoEnd++), row);
    }
    const head = createCheckpointHead({ ...end, clusterId: options.clusterId(), undoEnd }).text;
    connection.commit({ expectedHead: base.text, head, writes }, (isCommitted) => {
      if (isCommitted === true) reader.observe(head, base);
      done(isCommitted instanceof Error ? isCommitted : undefined);
    });
  });
}

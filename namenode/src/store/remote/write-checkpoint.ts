import type { Connection } from './connection.js';
import type { Generation } from './generations.js';
import { headOf } from './head.js';
import type { PageReader } from './page-reader.js';
import { encodeUndoRows, undoKey } from './undo-log.js';

export interface CheckpointOptions {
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
export function writeCheckpoint(
  connection: Connection,
  reader: PageReader,
  generations: readonly Generation[],
  options: CheckpointOptions,
  done: (error: Error | undefined) => void,
): void {
  const { base, newest } = reader.checkpoints;
  const writes = new Map<string, string | null>();
  for (const { rows } of generations) for (const [key, value] of rows) writes.set(key, value);
  const { end } = generations.at(-1) as Generation;
  const keys = [...writes.keys()];
  connection.read({ keys, ranges: [] }, (before) => {
    if (before instanceof Error) return done(before);
    if (reader.observe(before.head, newest)?.index !== base.index) return done(undefined);
    let { undoEnd } = base;
    for (const row of encodeUndoRows(base, end, keys, before.values)) {
      if (undoEnd >= options.undoRows) writes.set(undoKey(undoEnd - options.undoRows), null);
      writes.set(undoKey(undoEnd++), row);
    }
    const head = headOf({ ...end, clusterId: options.clusterId(), undoEnd }).text;
    connection.commit({ expectedHead: base.text, head, writes }, (isCommitted) => {
      if (isCommitted === true) reader.observe(head, base);
      done(isCommitted instanceof Error ? isCommitted : undefined);
    });
  });
}

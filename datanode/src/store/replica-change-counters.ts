import { type BlockId, idLow } from '@rfs/base/ids';

/**
 * Blocks whose ids have the same low 16 bits share a cell, so a change to one also causes the others to be reopened.
 */
const CELLS = 1 << 16;

/**
 * Counts the changes of finalized replicas, in shared memory. A worker may use the files that it has opened, without
 * querying the main thread, as long as the version is the same.
 */
export class ReplicaChangeCounters {
  readonly cells: Int32Array;

  /** @param cells the main thread's cells */
  constructor(cells: Int32Array = new Int32Array(new SharedArrayBuffer(CELLS * 4))) {
    this.cells = cells;
  }

  of(blockId: BlockId): number {
    return Atomics.load(this.cells, idLow(blockId) & (CELLS - 1));
  }

  /** Increments the version of a replica that has changed, was removed or may be damaged. */
  raise(blockId: BlockId): void {
    Atomics.add(this.cells, idLow(blockId) & (CELLS - 1), 1);
  }
}

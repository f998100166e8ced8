import { type BlockId, idLow } from '@rfs/base/ids';

/** Blocks whose ids end in the same 16 bits share a cell. A change of one then also has the other opened again. */
const CELLS = 1 << 16;

/**
 * Counts the changes of finalized replicas, in shared memory. A worker may use the files that it has opened, without asking
 * the main thread, as long as the version is the same.
 */
export class ReplicaVersions {
  readonly cells: Int32Array;

  /** @param cells those of the main thread */
  constructor(cells: Int32Array = new Int32Array(new SharedArrayBuffer(CELLS * 4))) {
    this.cells = cells;
  }

  of(blockId: BlockId): number {
    return Atomics.load(this.cells, idLow(blockId) & (CELLS - 1));
  }

  /** The replica has changed, is gone or may be damaged. */
  raise(blockId: BlockId): void {
    Atomics.add(this.cells, idLow(blockId) & (CELLS - 1), 1);
  }
}

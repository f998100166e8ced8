import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { NamespaceHarness } from '../harness.fixture.js';

/** The redundancy of each block that a start would find, by the block's id. It reads `rows` at a time. */
export function scanBlockRedundancies({ machine }: NamespaceHarness, rows: number): Map<number, Redundancy> {
  const found = new Map<number, Redundancy>();
  const note = ({ id, redundancy }: { id: number; redundancy: Redundancy }): void => void found.set(id, redundancy);
  const scan = machine.blockScan();
  const present = machine.currentBlocks();
  while (!scan.isDone) {
    for (const { row, inode, redundancy } of scan.next(rows)) {
      if (redundancy !== 0) note({ id: row.id, redundancy });
      else present.ofFile(inode).forEach(note);
    }
  }
  while (present.stepSnapshotBlocks(rows, note));
  return found;
}

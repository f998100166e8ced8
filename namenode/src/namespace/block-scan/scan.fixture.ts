import type { InodeId } from '@rfs/base/ids';
import type { Harness } from '../harness.fixture.js';
import { blocksIn } from './block-scan.js';

/** The replication of each block that a start would find, by the block's id. It reads `rows` at a time. */
export function scanned({ store, machine }: Harness, rows: number): Map<number, number> {
  const found = new Map<number, number>();
  const note = ({ id, replication }: { id: number; replication: number }): void => void found.set(id, replication);
  const source = blocksIn(store, rows);
  const present = machine.presentBlocks();
  for (let batch = source.next(); batch !== undefined; batch = batch.isLast ? undefined : source.next()) {
    for (let at = 0; at < batch.count; at++) {
      const replication = batch.replications[at] as number;
      if (replication > 0) note({ id: batch.ids[at] as number, replication });
      else present.ofFile(batch.inodes[at] as InodeId).forEach(note);
    }
  }
  while (present.stepKept(rows, note));
  return found;
}

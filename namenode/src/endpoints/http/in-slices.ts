import { pause } from '@rfs/base/env';
import { systemClock } from '@rfs/base/system';
import type { DatanodeStatusSnapshot } from './namenode-view.js';

const DATANODES_PER_SLICE = 100;

/** Like `map`, but lets other work run in between, because `of` may visit all storages of a datanode. */
export async function mapInSlices<T>(
  datanodes: readonly DatanodeStatusSnapshot[],
  of: (datanode: DatanodeStatusSnapshot) => T,
): Promise<T[]> {
  const results: T[] = [];
  for (const datanode of datanodes)
    if (results.push(of(datanode)) % DATANODES_PER_SLICE === 0) await pause(systemClock, 0);
  return results;
}

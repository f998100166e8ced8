import type { BlockId } from '@rfs/base/ids';
import { type ErasureCodingPolicy, unitBytes, unitId } from '@rfs/protocol/erasure-coding';

/** The one policy of simulated files. Its cells are as small as HDFS allows. */
export const SIM_POLICY: ErasureCodingPolicy = {
  id: 64,
  name: 'RS-3-2-1k',
  codec: 'rs',
  dataUnits: 3,
  parityUnits: 2,
  cellSizeBytes: 1024,
};
export const STRIPE_BYTES = SIM_POLICY.dataUnits * SIM_POLICY.cellSizeBytes;

/** A unit that is not empty. */
export interface ModelUnit {
  readonly index: number;
  readonly id: number;
  readonly lengthBytes: number;
}

/** The units that a block group of this length has on disks. */
export function unitsOf(group: number, groupBytes: number): ModelUnit[] {
  return Array.from({ length: SIM_POLICY.dataUnits + SIM_POLICY.parityUnits }, (_, index) => ({
    index,
    id: unitId(group as BlockId, index),
    lengthBytes: unitBytes(SIM_POLICY, groupBytes, index),
  })).filter(({ lengthBytes }) => lengthBytes > 0);
}

/** The right bytes of a unit. They only say which unit it is: the coder has its own tests. */
export function unitText(id: number, lengthBytes: number): string {
  return `unit ${id} `.padEnd(lengthBytes, '.').slice(0, lengthBytes);
}

import type { BlockId } from '@rfs/base/ids';
import { type ErasureCodingPolicy, internalBlockBytes, internalBlockId } from '@rfs/protocol/erasure-coding';

/** The one policy of simulated files. Its cells are as small as HDFS allows. */
export const SIM_EC_POLICY: ErasureCodingPolicy = {
  id: 64,
  name: 'RS-3-2-1k',
  codec: 'rs',
  dataUnits: 3,
  parityUnits: 2,
  cellSizeBytes: 1024,
};
export const STRIPE_BYTES = SIM_EC_POLICY.dataUnits * SIM_EC_POLICY.cellSizeBytes;

/** An internal block that is not empty. */
export interface ModelInternalBlock {
  readonly index: number;
  readonly id: number;
  readonly lengthBytes: number;
}

/** The internal blocks that a block group of this length has on disks. */
export function internalBlocksOf(group: number, groupBytes: number): ModelInternalBlock[] {
  return Array.from({ length: SIM_EC_POLICY.dataUnits + SIM_EC_POLICY.parityUnits }, (_, index) => ({
    index,
    id: internalBlockId(group as BlockId, index),
    lengthBytes: internalBlockBytes(SIM_EC_POLICY, groupBytes, index),
  })).filter(({ lengthBytes }) => lengthBytes > 0);
}

import { isStriped, type Redundancy } from '@rfs/protocol/erasure-coding';
import type { File } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import { checkFileGrowth, checkQuota } from './quota.js';

/** The block size of a short replicated file is a multiple of this, and so of the bytes of a checksum. */
const SMALL_BLOCK_BYTES = 64 * 1024;

/** An open block counts for quotas with its whole size. So a file of a known length gets no larger block than it needs. */
export function fittingBlockSize(
  blockSizeBytes: number,
  redundancy: Redundancy,
  lengthBytes: number | undefined,
): number {
  if (lengthBytes === undefined) return blockSizeBytes;
  const stepBytes = isStriped(redundancy) ? redundancy.cellSizeBytes : SMALL_BLOCK_BYTES;
  return Math.min(blockSizeBytes, (Math.floor(lengthBytes / stepBytes) + 1) * stepBytes);
}

/** Checks the quotas for a staged file of a known length beside `target`, with the layout of the target. */
export function checkStagedFile(target: File, lengthBytes: number): Refusal | undefined {
  const { parent, blockSizeBytes, blockCapacityBytes, redundancy } = target;
  const capacityBytes =
    (blockCapacityBytes / blockSizeBytes) * fittingBlockSize(blockSizeBytes, redundancy, lengthBytes);
  return checkQuota(parent, 1, 0) ?? checkFileGrowth(target, Math.ceil(lengthBytes / capacityBytes) * capacityBytes);
}

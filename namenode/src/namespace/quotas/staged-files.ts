import { isStriped, type Redundancy } from '@rfs/protocol/erasure-coding';
import type { File } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import { checkQuota, checkQuotaForFileGrowth } from './quota.js';

/** The block size of a short replicated file is a multiple of this, and therefore of the checksum chunk size. */
const SMALL_BLOCK_BYTES = 64 * 1024;

/**
 * Quotas count an open block with its full size, so a file of known length gets no larger a block size than it needs.
 */
export function blockSizeForFileLength(
  blockSizeBytes: number,
  redundancy: Redundancy,
  lengthBytes: number | undefined,
): number {
  if (lengthBytes === undefined) return blockSizeBytes;
  const stepBytes = isStriped(redundancy) ? redundancy.cellSizeBytes : SMALL_BLOCK_BYTES;
  return Math.min(blockSizeBytes, (Math.floor(lengthBytes / stepBytes) + 1) * stepBytes);
}

/** Checks the quotas for a staged file of a known length next to `target`, with the layout of the target. */
export function checkQuotaForStagedFile(target: File, lengthBytes: number): Refusal | undefined {
  const { parent, blockSizeBytes, blockCapacityBytes, redundancy } = target;
  const capacityBytes =
    (blockCapacityBytes / blockSizeBytes) * blockSizeForFileLength(blockSizeBytes, redundancy, lengthBytes);
  return (
    checkQuota(parent, 1, 0) ?? checkQuotaForFileGrowth(target, Math.ceil(lengthBytes / capacityBytes) * capacityBytes)
  );
}

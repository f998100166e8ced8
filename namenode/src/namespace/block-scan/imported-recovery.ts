import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { ImportedBlock } from '../block-events/events.js';
import { type OpenFileRow, StoredBlockState } from '../rows/records.js';

/**
 * Adds the recovery in the open file's row to an imported block. For a copy-on-truncate, also returns the target block.
 */
export function withBlockRecoveryState(block: ImportedBlock, open: OpenFileRow | undefined): ImportedBlock[] {
  if (block.state !== StoredBlockState.UNDER_RECOVERY || open === undefined || open.recoveryStamp === 0) return [block];
  const recovering = { ...block, recovery: open };
  if (open.copyId === 0) return [recovering];
  const names = { id: open.copyId as BlockId, stamp: open.recoveryStamp as GenerationStamp };
  const empty = { lengthBytes: 0, state: StoredBlockState.UNDER_CONSTRUCTION, expected: [], replicas: [] };
  return [recovering, { ...block, ...names, ...empty }];
}

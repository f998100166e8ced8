/** The notifications about replicas that readers send to the main thread. */
import { FailureError } from '@rfs/base/failure';
import { isConnectionError } from '@rfs/protocol/transfer';
import type { Block, ReadableReplica } from '../../store/index.js';
import { CorruptReplica, isMediaError } from '../../store/index.js';
import type { DataTransferDeps } from '../service.js';

/** Reports a failed read to the main thread, unless the connection was the cause. */
export async function reportReadFailure(
  { main }: DataTransferDeps,
  block: Block,
  { view }: ReadableReplica,
  error: unknown,
): Promise<void> {
  if (!isConnectionError(error)) await main.call('readFailed', block, view, error as Error);
}

/** True if the failure of a read shows that this datanode has no valid copy of the range. */
export function isReplicaDamageError(error: unknown): boolean {
  const { code, path } = error as NodeJS.ErrnoException;
  // The data file is opened first. If that is missing too, the disk may only be unmounted.
  if (code === 'ENOENT') return path?.endsWith('.meta') === true;
  if (!(error instanceof FailureError)) return error instanceof CorruptReplica || isMediaError(error);
  // An IOException reports an old generation stamp or a damaged file format.
  return error.failure.code === 'ReplicaNotFoundException' || error.failure.code === 'IOException';
}

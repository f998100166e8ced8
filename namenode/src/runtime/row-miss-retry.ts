import { type Failure, FailureError, isDefect } from '@rfs/base/failure';
import { RowMiss, type RowMissScope, StoreCorruption } from '@rfs/base/store';
import { failure, refusalForInternalError } from '@rfs/protocol/exceptions';

/**
 * After this many misses, a call blocks on some of its later misses. Otherwise a small cache could keep evicting the
 * call's first rows.
 */
const FREE_MISSES = 16;
/**
 * A call fails after this many misses: by then it has waited for far more rows than a call reads, or the store is slow.
 */
const MAX_MISSES = 80;

/** The refusal of a call that needs a damaged row, or a remote store which does not respond. */
export function storeUnavailableRefusal(miss?: RowMiss): Failure {
  if (miss instanceof StoreCorruption)
    return failure(miss.canFailOver ? 'StandbyException' : 'IOException', miss.message);
  return failure('RetriableException', 'The store of the namespace (rfs.store) is not available; try again later');
}

/**
 * Runs the step of a call that reads the namespace. When the step misses a row of a remote store, other calls continue,
 * and the step is restarted once the row is cached. It must therefore not respond or propose before its last read.
 * @param sink receives a failure if the store does not respond
 */
export function retryOnRowMiss(
  scope: RowMissScope,
  work: () => void,
  sink: { fail(refusal: Failure): void },
  misses = 0,
): void {
  const miss = scope.orMiss(work, misses < FREE_MISSES ? 'THROW' : 'WAIT_BRIEFLY', misses - FREE_MISSES);
  if (!(miss instanceof RowMiss)) return;
  miss.whenFetched((isFetched) => {
    try {
      if (isFetched && misses < MAX_MISSES) retryOnRowMiss(scope, work, sink, misses + 1);
      else sink.fail(storeUnavailableRefusal(miss));
    } catch (error) {
      // Only the first run is covered by the RPC server's error handler, so restarted runs catch unexpected errors
      // themselves.
      if (!isDefect(error)) throw error;
      sink.fail(refusalForInternalError(error));
    }
  });
}

/**
 * Runs a read in a task that cannot be restarted. Throws RetriableException if a remote store does not respond quickly.
 */
export function readRowsOrRefusal<T>(scope: RowMissScope, read: () => T): T {
  const result = scope.orMiss(read);
  if (result instanceof RowMiss) throw new FailureError(storeUnavailableRefusal(result));
  return result;
}

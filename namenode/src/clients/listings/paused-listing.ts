import type { Failure } from '@rfs/base/failure';
import type { ClientScanScheduler } from '../../runtime/index.js';

/**
 * Serves a listing that can pause before its first entry; see `visitEntriesOrPause`. Clients cannot continue after an
 * empty page, so the search continues in time slices.
 * @param attempt lists from a name on, and responds. If it has paused without an entry, it returns the name instead
 * @param scans is called only after a pause
 */
export function serveAcrossPauses(
  start: string,
  attempt: (start: string) => string | undefined,
  scans: () => ClientScanScheduler,
  sink: { fail(refusal: Failure): void },
  user: string,
): void {
  let next = attempt(start);
  if (next === undefined) return;
  const step = (): boolean => {
    next = attempt(next as string);
    return next === undefined;
  };
  scans().addForClient({ step }, (refusal) => sink.fail(refusal), user);
}

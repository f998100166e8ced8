import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { RaftGroup } from '../replicator/index.js';

/**
 * Calls `done` once `holds` returns true after a change in the Raft group. After `limitMs`, `done` receives a
 * ServiceFailedException with the message `late`.
 */
export function waitForRaftGroupCondition(
  group: RaftGroup,
  clock: Clock,
  limitMs: number,
  holds: () => boolean,
  late: string,
  done: (refusal: Failure | undefined) => void,
): void {
  const end = (refusal: Failure | undefined): void => {
    unwatch();
    timer.cancel();
    done(refusal);
  };
  const unwatch = group.watch(() => {
    if (holds()) end(undefined);
  });
  const timer = clock.setTimer(limitMs, () => end(failure('ServiceFailedException', late)));
}

import { type Clock, PeriodicTask } from '@rfs/base/env';
import { refusalError } from '@rfs/protocol/exceptions';

const MIB = 1024 ** 2;
/** What queries leave to the namenode. It also covers their page tables and stacks, which their limit does not. */
const RESERVE_BYTES = 128 * MIB;
/** With less, Node.js and DuckDB hardly start. */
const MIN_QUERY_BYTES = 256 * MIB;
/** Below this headroom, running queries are stopped. */
const CRITICAL_BYTES = RESERVE_BYTES / 2;
const WATCH_INTERVAL_MS = 50;

/**
 * Keeps queries from filling the machine or a cgroup. The kernel must never have to kill one, because that ends the
 * namenode too: Kubernetes sets memory.oom.group for a container, and systemd stops a unit by default (OOMPolicy).
 */
export class QueryMemory {
  private readonly clock: Clock;
  private readonly headroom: () => number;
  private grantedBytes = 0;

  /** @param headroom returns how many more bytes the namenode and its children can use */
  constructor(clock: Clock, headroom: () => number) {
    this.clock = clock;
    this.headroom = headroom;
  }

  /**
   * Calls `run` with the memory limit for one process: `wantedBytes`, or less if the processes together could otherwise
   * use up the headroom.
   * @throws FailureError if too little is left
   */
  async withLimit<T>(wantedBytes: number, run: (limitBytes: number) => Promise<T>): Promise<T> {
    const limitBytes = Math.min(wantedBytes, this.headroom() - RESERVE_BYTES - this.grantedBytes);
    if (limitBytes < MIN_QUERY_BYTES) throw tooLittleMemory();
    this.grantedBytes += limitBytes;
    try {
      return await run(limitBytes);
    } finally {
      this.grantedBytes -= limitBytes;
    }
  }

  /**
   * Aborts a query with a FailureError if the headroom shrinks for other reasons, such as its exports or the growth of
   * the namenode. The caller must stop the task.
   */
  watch(query: AbortController): PeriodicTask {
    return new PeriodicTask(this.clock, WATCH_INTERVAL_MS, () => {
      if (this.headroom() < CRITICAL_BYTES) query.abort(tooLittleMemory());
    }).start();
  }
}

function tooLittleMemory(): Error {
  return refusalError(
    'RetriableException',
    'The namenode has too little free memory for a query. Try again later, raise its memory limit, or use "rfs meta query"',
  );
}

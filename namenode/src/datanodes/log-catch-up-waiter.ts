import type { Clock, Timer } from '@rfs/base/env';
import type { LinearizableReadSink, RaftGroup } from '../consensus/replicator/index.js';

/** The retry delay after a read index request was refused because there is no leader yet. */
const RETRY_MS = 100;

/**
 * Calls `reached` once this member has applied everything that was committed when it first requested a read index.
 * Before that, the namespace counts are incomplete: a block map of a partly applied log would show no missing blocks,
 * which would end the startup safe mode too early.
 */
export class LogCatchUpWaiter implements LinearizableReadSink {
  private readonly group: Pick<RaftGroup, 'readIndex'>;
  private readonly clock: Clock;
  private readonly reached: () => void;
  private timer: Timer | null = null;
  private done = false;

  constructor(group: Pick<RaftGroup, 'readIndex'>, clock: Clock, reached: () => void) {
    this.group = group;
    this.clock = clock;
    this.reached = reached;
  }

  /** True when entries are applied as they are committed, and no longer replayed. */
  get isDone(): boolean {
    return this.done;
  }

  start(): void {
    this.timer = null;
    this.group.readIndex(this);
  }

  /** Starts again, because the state was replaced. Does nothing while the first catch-up is not finished. */
  again(): void {
    if (!this.done) return;
    this.done = false;
    this.start();
  }

  readable(): void {
    if (this.done) return;
    this.done = true;
    this.reached();
  }

  refused(): void {
    if (!this.done) this.timer = this.clock.setTimer(RETRY_MS, () => this.start());
  }

  close(): void {
    this.done = true;
    this.timer?.cancel();
    this.timer = null;
  }
}

import type { Clock } from '@rfs/base/env';
import type { BlockManager } from '../blocks/index.js';
import type { RaftGroup } from '../consensus/replicator/index.js';
import type { CooperativeScheduler, TimeSlicedWork } from '../runtime/index.js';

/** How often the block manager checks the clock when nothing else wakes it. All its own intervals are whole seconds. */
const PERIOD_MS = 1000;
/** The interval while the startup safe mode may end at any moment. */
const SAFE_MODE_PERIOD_MS = 200;
/** The number of entries in one step. It takes well under a millisecond, even if the map is not in the CPU cache. */
const STEP_ENTRIES = 1000;

/** If a node has not checked the clock for this long, it was paused and may have missed heartbeats. */
const PAUSE_MS = 3000;

/** The methods of the block manager that depend on time. */
type TickedBlocks = Pick<BlockManager, 'resetHeartbeatExpiry' | 'tick'> & {
  readonly safeMode: { readonly startup: boolean };
};
type TickedGroup = Pick<RaftGroup, 'leader'>;

/**
 * Runs the block manager's periodic work: at once when reports have arrived, otherwise a few times a second. After a
 * pause of this node, or after a time without a connection to its group, datanodes do not count as stale or dead
 * because of that time (HeartbeatManager.shouldAbortHeartbeatCheck).
 */
export class BlockManagerTicker implements TimeSlicedWork {
  private readonly blocks: TickedBlocks;
  private readonly scheduler: CooperativeScheduler;
  private readonly clock: Clock;
  private readonly group: TickedGroup;
  private checkedMs = Number.NEGATIVE_INFINITY;
  private waiting = false;

  constructor(blocks: TickedBlocks, scheduler: CooperativeScheduler, clock: Clock, group: TickedGroup) {
    this.blocks = blocks;
    this.scheduler = scheduler;
    this.clock = clock;
    this.group = group;
  }

  /** How often `wake` must be called, in ms. */
  get intervalMs(): number {
    return this.blocks.safeMode.startup ? SAFE_MODE_PERIOD_MS : PERIOD_MS;
  }

  /** Schedules the periodic work to run soon, because there is work to do. */
  wake(): void {
    if (this.waiting) return;
    this.waiting = true;
    this.scheduler.add(this);
  }

  step(): boolean {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - this.checkedMs > PAUSE_MS || this.group.leader === undefined) this.blocks.resetHeartbeatExpiry(nowMs);
    this.checkedMs = nowMs;
    if (this.blocks.tick(nowMs, STEP_ENTRIES)) return false;
    this.waiting = false;
    return true;
  }
}

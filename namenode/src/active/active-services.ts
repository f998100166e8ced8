import type { Clock, Timer } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { BlockManager } from '../blocks/index.js';
import type { EdekCache } from '../clients/index.js';
import type { RaftGroup } from '../consensus/replicator/index.js';
import { CommandKind, isLogTimeBehindLeader, type NamespaceLimits, type StateMachine } from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';
import type { DeletedTreePurger } from './deleted-tree-purger.js';
import type { LeaseMonitor } from './lease-monitor.js';
import { LogVersionUpgrader } from './log-version-upgrader.js';
import type { Reencrypter } from './reencrypter.js';

export interface ActiveServicesDeps {
  readonly group: Pick<RaftGroup, 'self' | 'leader' | 'leading' | 'watch' | 'members' | 'knownVersion'>;
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly proposer: Proposer;
  readonly leaseMonitor: LeaseMonitor;
  readonly purger: DeletedTreePurger;
  /** `edeks` and `reencrypter` are undefined without a key provider. */
  readonly edeks?: EdekCache | undefined;
  readonly reencrypter?: Reencrypter | undefined;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Called when the block manager has work to do. */
  wakeBlocks(): void;
}

/** The retry delay after a proposal of the limits was refused, for example because the queue is full. */
const RETRY_MS = 1000;

/**
 * The services that a node starts when it becomes the leader and stops when it steps down
 * (FSNamesystem.startActiveServices). All leases are renewed (LeaseManager.renewAllLeases), and all storages are marked
 * stale. The leader proposes the limits from its configuration, and the newest log version once all members support it.
 * It resumes the purges and re-encryptions that the previous leader did not finish.
 */
export class ActiveServices {
  private readonly deps: ActiveServicesDeps;
  /** The limits that this node puts into the log when it leads. */
  limits: NamespaceLimits;
  private readonly onReady: () => void;
  private readonly version: LogVersionUpgrader;
  private isLeader = false;
  private exitCount = 0;
  private forcedExitCount = 0;
  /** Callbacks that wait until the log has the limits that were set last. */
  private waiting: (() => void)[] = [];
  private timer: Timer | null = null;
  private unwatch: (() => void) | null = null;

  /**
   * `onReady` is called each time this node has become the leader, or its limits were changed, and the log has the
   * limits.
   */
  constructor(deps: ActiveServicesDeps, limits: NamespaceLimits, onReady: () => void) {
    this.deps = deps;
    this.limits = limits;
    this.onReady = onReady;
    // Older log versions ignore some of the limits, so they are proposed again after an upgrade.
    this.version = new LogVersionUpgrader(deps, () => this.proposeLimits());
  }

  /** Must be called before the group starts. */
  start(): void {
    this.unwatch = this.deps.group.watch(() => this.checkRole());
    this.checkRole();
  }

  /**
   * Called after log entries were applied. Every member follows the safe mode state in the log.
   * @param isCaughtUp false during log replay. A safe mode exit logged before startup does not end the startup safe
   * mode
   */
  applied(isCaughtUp: boolean): void {
    const { machine, blocks } = this.deps;
    if (isCaughtUp && machine.state.forcedExitCount > this.forcedExitCount) blocks.safeMode.confirmEpoch();
    if (isCaughtUp && machine.state.exitCount > this.exitCount) blocks.setManualSafeMode(false);
    this.exitCount = machine.state.exitCount;
    this.forcedExitCount = machine.state.forcedExitCount;
    if (machine.state.safeMode !== blocks.safeMode.manuallyOn) blocks.safeMode.follow(machine.state.safeMode);
  }

  /** Sets new limits. `done` is called when the log has them, or at once on a node that does not lead. */
  setLimits(limits: NamespaceLimits, done: () => void): void {
    this.limits = limits;
    this.waiting.push(done);
    if (this.isLeader) this.proposeLimits();
    else this.notifyWaiting();
  }

  private notifyWaiting(): void {
    const waiters = this.waiting;
    this.waiting = [];
    for (const done of waiters) done();
  }

  close(): void {
    this.unwatch?.();
    this.version.stop();
    this.timer?.cancel();
    this.timer = null;
  }

  private checkRole(): void {
    const { group, blocks, leaseMonitor, purger, clock } = this.deps;
    blocks.safeMode.hasFollowed ||= group.leader !== undefined && group.leader.id !== group.self;
    if (group.leading === this.isLeader) return;
    this.isLeader = group.leading;
    this.version.stop();
    this.timer?.cancel();
    this.timer = null;
    if (this.isLeader) leaseMonitor.renewAllLeases();
    blocks.setLeader(this.isLeader, clock.monotonicMs());
    this.deps.wakeBlocks();
    if (!this.isLeader) {
      this.notifyWaiting();
      return;
    }
    this.proposeLimits();
    this.logTime();
    this.version.start();
    purger.wake();
    this.deps.edeks?.drainAll();
    this.deps.reencrypter?.wake();
  }

  /** Tries again after a refusal, as long as this node leads. */
  private later(again: () => void): void {
    if (this.isLeader) this.timer = this.deps.clock.setTimer(RETRY_MS, again);
  }

  private proposeLimits(): void {
    const { machine, proposer } = this.deps;
    const known = machine.limits;
    const keys = Object.keys(this.limits) as (keyof NamespaceLimits)[];
    if (keys.every((key) => this.limits[key] === known[key])) {
      this.limitsCommitted();
      return;
    }
    proposer.proposeInternal(CommandKind.CONFIGURE, this.limits, {
      applied: () => this.limitsCommitted(),
      refused: () => this.later(() => this.proposeLimits()),
    });
  }

  /**
   * Proposes a command so that the log has this leader's time. Ages count only from a leader's first command
   * (`elapsedMsByLeaderClock`), and clients may send none.
   */
  private logTime(): void {
    const { machine, proposer, clock } = this.deps;
    if (!isLogTimeBehindLeader(machine.state, clock.nowMs())) return;
    // After a refusal, the next change by a client has the same effect.
    const ignore = (): void => undefined;
    proposer.proposeInternal(CommandKind.CONFIGURE, this.limits, { applied: ignore, refused: ignore });
  }

  private limitsCommitted(): void {
    this.onReady();
    this.notifyWaiting();
  }
}

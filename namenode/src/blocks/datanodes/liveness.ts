import type { BlockManagerConfig } from '../config.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { Datanode } from './datanode.js';

const MISSED_HEARTBEATS = 2;
const LEASE_HEARTBEATS = 3;
/** A shorter heartbeat interval does not shorten the pauses of a busy machine. */
const MIN_SILENCE_MS = 6000;
const MIN_LEASE_MS = 5000;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
}

/**
 * Defines what missed heartbeats mean. *Running* and *silent* both count two of them, but are not opposites, because
 * each needs proof. A running datanode is relied on, for example by `ok-to-stop`, so any doubt ends that state. A silent
 * one is avoided, so time in which this node could not listen does not count, and the operator may set a longer limit.
 * After a pause of this node, a datanode is neither.
 */
export class DatanodeLiveness {
  /** The time since which this node has been able to receive heartbeats, in monotonic ms. */
  private listeningSinceMs = Number.NEGATIVE_INFINITY;
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** The time in which a running datanode sends a heartbeat or a report, in ms. */
  get responseMs(): number {
    return MISSED_HEARTBEATS * this.deps.config.heartbeatIntervalMs;
  }

  /** The listening time without a heartbeat after which a datanode is silent, in ms. */
  get silenceMs(): number {
    return this.deps.config.explicitSilenceMs ?? Math.max(MIN_SILENCE_MS, this.responseMs);
  }

  /** Records that this node could not receive heartbeats until now. */
  resumeListening(): void {
    this.listeningSinceMs = this.deps.status.nowMs;
  }

  /** How long this node has listened without interruption, at most since `sinceMs`. */
  listenedMs(sinceMs = Number.NEGATIVE_INFINITY, nowMs = this.deps.status.nowMs): number {
    return nowMs - Math.max(sinceMs, this.listeningSinceMs);
  }

  /** True when the datanode is alive, has not announced a shutdown, and has not missed its last heartbeats. */
  isRunning(datanode: Datanode): boolean {
    return datanode.alive && !datanode.isShuttingDown && !datanode.isStale(this.deps.status.nowMs, this.responseMs);
  }

  /** True for a datanode that loses its repair tasks: a dead one, or an rfs datanode whose heartbeat has lapsed. */
  isUnresponsive(datanode: Datanode): boolean {
    return !datanode.alive || (datanode.isRfs && this.hasLapsed(datanode.lastUpdateMs));
  }

  /** True if something that each heartbeat should confirm was last confirmed too long ago, at `sinceMs`. */
  hasLapsed(sinceMs: number): boolean {
    return this.listenedMs(sinceMs) >= Math.max(MIN_LEASE_MS, LEASE_HEARTBEATS * this.deps.config.heartbeatIntervalMs);
  }
}

import type { Clock, Timer } from '@rfs/base/env';
import type { RaftCore } from '../raft/index.js';
import type { HungDiskMonitor } from './disk-monitor.js';
import type { RaftTransport } from './options.js';

/**
 * A lease is this many ticks shorter than the followers honor it, because the ticks of different members are not
 * aligned.
 */
const LEASE_MARGIN_TICKS = 2;
/** The fraction by which a lease is shortened to allow for clock drift. */
const CLOCK_MARGIN = 0.1;
/** Timers sometimes fire a little early. A tick counts as over if at most this fraction of it is missing. */
const EARLY_TICKS = 0.05;

/**
 * Converts time into election ticks, and records the time of each recent tick. Idle ticks do not wake the process: they
 * are counted together at the next tick that has work, or when a message arrives.
 */
export class ElectionClock {
  private readonly clock: Clock;
  private readonly tickMs: number;
  private readonly electionTicks: number;
  private readonly disks: Pick<HungDiskMonitor, 'checkIntervalMs'>;
  /** Called with the number of ticks that have passed. */
  private readonly onTicks: (count: number) => void;
  private core: Pick<RaftCore, 'idleTicks' | 'isSoleVoter'> | undefined;
  /** The time of tick n is at index n modulo the array's length. */
  private readonly times: Float64Array;
  private ticks = 0;
  /** The time of the last counted tick. */
  private tickedMs: number;
  private timer: Timer | undefined;
  /** The tick for which the timer is set. */
  private wakesAt = 0;
  /** How long a lease lasts, from the time when the confirmed heartbeats were sent. */
  readonly leaseMs: number;

  /** @param disks checked on ticks, so the clock wakes up at least once per check interval */
  constructor(
    clock: Clock,
    peers: RaftTransport,
    disks: Pick<HungDiskMonitor, 'checkIntervalMs'>,
    onTicks: (count: number) => void,
  ) {
    this.clock = clock;
    this.tickMs = peers.tickMs;
    this.electionTicks = peers.electionTicks;
    this.disks = disks;
    this.onTicks = onTicks;
    this.times = new Float64Array(peers.electionTicks + 1).fill(Number.NEGATIVE_INFINITY);
    this.tickedMs = clock.monotonicMs();
    this.times[0] = this.tickedMs;
    this.leaseMs = ((peers.leaseTicks ?? peers.electionTicks) - LEASE_MARGIN_TICKS) * peers.tickMs * (1 - CLOCK_MARGIN);
  }

  start(core: Pick<RaftCore, 'idleTicks' | 'isSoleVoter'>): void {
    this.core = core;
    this.tickedMs = this.clock.monotonicMs();
    this.sleep();
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** Counts the ticks that have passed. Must be called before anything that depends on their number. */
  catchUp(): void {
    if (this.timer === undefined) return;
    const nowMs = this.clock.monotonicMs();
    const passed = Math.floor((nowMs - this.tickedMs) / this.tickMs + EARLY_TICKS);
    if (passed <= 0) return;
    // A paused process could not receive messages, so count no more ticks than the clock had planned to sleep.
    const count = Math.min(passed, this.wakesAt - this.ticks);
    for (let i = 1; i <= count; i++) {
      this.ticks++;
      this.times[this.ticks % this.times.length] = this.tickedMs + i * this.tickMs;
    }
    this.tickedMs = count < passed ? nowMs : this.tickedMs + count * this.tickMs;
    if (count > 0) this.onTicks(count);
  }

  /** Resets the timer if work is now due earlier than planned. */
  wakeEarlier(): void {
    if (this.timer !== undefined && this.ticks + this.idleTicks < this.wakesAt) this.sleep();
  }

  /**
   * True while the messages that were sent in tick `tick` still give a lease. This is decided by the clock. Ticks would
   * be wrong, because they do not advance while the process is paused.
   */
  holdsLease(tick: number, nowMs = this.clock.monotonicMs()): boolean {
    if (tick < 0 || this.ticks - tick >= this.times.length) return false;
    return nowMs - this.times[tick % this.times.length]! < this.leaseMs;
  }

  /** The number of ticks that may pass before there is work to do. */
  private get idleTicks(): number {
    const { idleTicks, isSoleVoter } = this.core!;
    // A process pause counts as one sleep interval. Even two consecutive pauses must not look like a leader failure.
    const most = isSoleVoter ? idleTicks : Math.min(idleTicks, this.electionTicks / 3);
    return Math.max(1, Math.floor(Math.min(most, this.disks.checkIntervalMs / this.tickMs)));
  }

  private sleep(): void {
    this.timer?.cancel();
    const count = this.idleTicks;
    this.wakesAt = this.ticks + count;
    const atMs = this.tickedMs + count * this.tickMs;
    this.timer = this.clock.setTimer(Math.max(0, atMs - this.clock.monotonicMs()), () => {
      this.catchUp();
      if (this.timer !== undefined) this.sleep();
    });
  }
}

import { cpus } from 'node:os';
import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import type { Clock } from '../env/index.js';
import { EventLoopDelay } from './event-loop.js';
import { RecentAverage } from './recent-average.js';

/** The pauses of one of V8's garbage collectors since the start. */
export interface GcPauseStats {
  count: number;
  totalMs: number;
}

const MICROSECONDS_PER_MS = 1000;

/** Watches the pauses of this process and the load of its machine, until `close`. */
export class ProcessMonitor {
  readonly delay: EventLoopDelay;
  /** The collections of the young generation. */
  readonly minor: GcPauseStats = { count: 0, totalMs: 0 };
  /** The steps of collections of the whole heap. */
  readonly major: GcPauseStats = { count: 0, totalMs: 0 };
  private readonly clock: Clock;
  private readonly observer = new PerformanceObserver((list) => list.getEntries().forEach(this.collected));
  private readonly systemLoad = new RecentAverage();
  private readonly processLoad = new RecentAverage();

  constructor(clock: Clock) {
    this.clock = clock;
    this.delay = new EventLoopDelay(clock);
    this.observer.observe({ type: 'gc' });
  }

  /** How much of the time of all cores the machine and this process have used lately, from 0 to 1. */
  cpuLoad(): { readonly system: number; readonly process: number } {
    const nowMs = this.clock.monotonicMs();
    const cores = cpus().map(({ times }) => times);
    const busyMs = cores.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0);
    const allMs = cores.reduce((sum, { idle }) => sum + idle, busyMs);
    const { user, system } = process.cpuUsage();
    const ownMs = (user + system) / MICROSECONDS_PER_MS;
    return {
      system: this.systemLoad.next(allMs, busyMs, nowMs),
      process: this.processLoad.next(process.uptime() * 1000 * cores.length, ownMs, nowMs),
    };
  }

  close(): void {
    this.observer.disconnect();
    this.delay.close();
  }

  private readonly collected = (entry: PerformanceEntry): void => {
    const { kind } = (entry as PerformanceEntry & { readonly detail: { readonly kind: number } }).detail;
    const collections = kind === constants.NODE_PERFORMANCE_GC_MINOR ? this.minor : this.major;
    collections.count++;
    collections.totalMs += entry.duration;
  };
}

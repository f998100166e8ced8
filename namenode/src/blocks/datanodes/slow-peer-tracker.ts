import type { SlowPeerLatencies } from '../types.js';

export interface SlowPeerReport extends SlowPeerLatencies {
  /** The ip:ipcPort of the reporting datanode. */
  readonly reporter: string;
}

interface Entry {
  readonly times: SlowPeerLatencies;
  readonly untilMs: number;
}

/**
 * The reports that flag one datanode as slow (SlowPeerTracker): those of its peers, and its own if its scheduling delay
 * is an outlier.
 */
export class SlowPeerTracker {
  private readonly byReporter = new Map<string, Entry>();
  /** The latest report, or another valid one once that has expired. */
  private current: Entry | undefined = undefined;

  record(reporter: string, times: SlowPeerLatencies, untilMs: number): void {
    this.current = { times, untilMs };
    this.byReporter.set(reporter, this.current);
  }

  isSlow(nowMs: number): boolean {
    return this.times(nowMs) !== undefined;
  }

  /** The ratio of the datanode's latency to the usual one: at least 1, and possibly infinite. */
  slowdown(nowMs: number): number {
    const times = this.times(nowMs);
    if (times === undefined) return 1;
    const usualMs = Math.max(0, times.medianMs);
    return times.averageMs > usualMs ? times.averageMs / usualMs : 1;
  }

  private times(nowMs: number): SlowPeerLatencies | undefined {
    if (this.current !== undefined && nowMs >= this.current.untilMs)
      this.current = [...this.byReporter.values()].find(({ untilMs }) => nowMs < untilMs);
    return this.current?.times;
  }

  reports(nowMs: number): SlowPeerReport[] {
    const reports: SlowPeerReport[] = [];
    for (const [reporter, { times, untilMs }] of this.byReporter) {
      if (nowMs < untilMs) reports.push({ reporter, ...times });
      else this.byReporter.delete(reporter);
    }
    return reports.sort((a, b) => (a.reporter < b.reporter ? -1 : 1));
  }
}

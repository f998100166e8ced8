/** What one datanode has measured of another, in ms per packet (OutlierMetrics). */
export interface SlowTimes {
  readonly averageMs: number;
  /** The median of all datanodes that it has measured, and the median deviation from that. */
  readonly medianMs: number;
  readonly madMs: number;
  /** With a higher average than this, a datanode is called slow. */
  readonly limitMs: number;
}

export interface SlowReport extends SlowTimes {
  /** ip:ipcPort of the datanode that has measured. */
  readonly reporter: string;
}

/** Which other datanodes call one slow (SlowPeerTracker). */
export class SlowPeerTracker {
  private readonly byReporter = new Map<string, { readonly times: SlowTimes; readonly untilMs: number }>();

  record(reporter: string, times: SlowTimes, untilMs: number): void {
    this.byReporter.set(reporter, { times, untilMs });
  }

  isSlow(nowMs: number): boolean {
    return this.byReporter.size > 0 && this.reports(nowMs).length > 0;
  }

  reports(nowMs: number): SlowReport[] {
    const reports: SlowReport[] = [];
    for (const [reporter, { times, untilMs }] of this.byReporter) {
      if (nowMs < untilMs) reports.push({ reporter, ...times });
      else this.byReporter.delete(reporter);
    }
    return reports.sort((a, b) => (a.reporter < b.reporter ? -1 : 1));
  }
}

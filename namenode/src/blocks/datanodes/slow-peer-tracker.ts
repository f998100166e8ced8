/** The latency that one datanode has measured to a peer, in ms per packet (OutlierMetrics). */
export interface SlowTimes {
  readonly averageMs: number;
  /** The median latency of all measured peers, and the median absolute deviation. */
  readonly medianMs: number;
  readonly madMs: number;
  /** A peer with a higher average latency is reported as slow. */
  readonly limitMs: number;
}

export interface SlowReport extends SlowTimes {
  /** The ip:ipcPort of the reporting datanode. */
  readonly reporter: string;
}

/** The reports in which other datanodes flag one datanode as slow (SlowPeerTracker). */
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

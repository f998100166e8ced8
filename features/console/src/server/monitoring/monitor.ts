import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { RowMiss, type RowMissScope } from '@rfs/base/store';
import type { ActivityRecorder, MetricsSample } from '@rfs/namenode/admin';
import type { ClusterStateWatcher, NamenodeStatusView, PeerHttpClient } from '@rfs/namenode/endpoints';
import type { DescribeGroupResponseProto } from '@rfs/namenode/generated/raft';
import { MonitoringArchive, type MonitoringArchiveFile } from './archive.js';
import { NodeMetricsHistory } from './node-metrics-history.js';
import { TimelineRecorder } from './timeline-recorder.js';
import { collectTimelineStates } from './timeline-states.js';

export interface ClusterMonitorOptions {
  readonly misses: RowMissScope;
  readonly clock: Clock;
  readonly view: NamenodeStatusView;
  readonly activity: ActivityRecorder;
  readonly group: () => DescribeGroupResponseProto;
  readonly watchGroup: (listener: () => void) => () => void;
  readonly monitoringFile: MonitoringArchiveFile;
  readonly logger: Pick<Logger, 'warn'>;
}

/** Updates the timeline and the node charts with each activity sample. Never blocks a client call. */
export class ClusterMonitor {
  readonly archive: MonitoringArchive;
  readonly charts = new NodeMetricsHistory();
  private readonly options: ClusterMonitorOptions;
  private readonly watcher: ClusterStateWatcher;
  private readonly recorder: TimelineRecorder;
  private unwatch: readonly (() => void)[] = [];
  /** Empty until this namenode is a member. */
  private name = '';

  constructor(options: ClusterMonitorOptions, watcher: ClusterStateWatcher, others: PeerHttpClient) {
    this.options = options;
    this.watcher = watcher;
    this.recorder = new TimelineRecorder(options.activity.timeline);
    this.archive = new MonitoringArchive({
      ...options,
      file: options.monitoringFile,
      peers: () => others.namenodes,
      read: (address, path) =>
        others.read(address, path).then((response) => (response?.status === 200 ? response.body : undefined)),
    });
  }

  async start(): Promise<void> {
    const { activity, watchGroup, clock, group } = this.options;
    await this.archive.load();
    const checkElection = (): void => this.recorder.checkElection(clock.nowMs(), group());
    this.unwatch = [watchGroup(checkElection), activity.watch((atMs, sample) => this.check(atMs, sample))];
  }

  async close(): Promise<void> {
    for (const stop of this.unwatch) stop();
    if (this.name === '') return;
    this.recorder.stopped(this.options.clock.nowMs(), this.name);
    await this.archive.close();
  }

  private check(atMs: number, sample: MetricsSample): void {
    const snapshot = this.options.misses.orMiss(() => this.options.view.snapshot());
    if (snapshot instanceof RowMiss) return;
    const overview = this.watcher.overview(snapshot);
    if (overview.answeredBy === '') return;
    if (this.name === '') this.recorder.started(snapshot.startedMs, overview.answeredBy);
    this.name = overview.answeredBy;
    this.recorder.check(atMs, collectTimelineStates(overview, snapshot));
    this.charts.record(atMs, sample, snapshot.datanodes);
    void this.archive.tick();
  }
}

import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { type MissScope, RowMiss } from '@rfs/base/store';
import type { Activity, Sample } from '@rfs/namenode/admin';
import type { NamenodeView, PeerEndpoints, Watcher } from '@rfs/namenode/endpoints';
import type { DescribeGroupResponseProto } from '@rfs/namenode/generated/raft';
import { Archive, type ArchiveFile } from './archive.js';
import { NodeCharts } from './node-charts.js';
import { Recorder } from './recorder.js';
import { statesOf } from './states.js';

export interface MonitorOptions {
  readonly misses: MissScope;
  readonly clock: Clock;
  readonly view: NamenodeView;
  readonly activity: Activity;
  readonly group: () => DescribeGroupResponseProto;
  readonly watchGroup: (listener: () => void) => () => void;
  readonly monitoringFile: ArchiveFile;
  readonly logger: Pick<Logger, 'warn'>;
}

/** Updates the timeline and the node charts with each activity sample. Never blocks a client call. */
export class Monitor {
  readonly archive: Archive;
  readonly charts = new NodeCharts();
  private readonly options: MonitorOptions;
  private readonly watcher: Watcher;
  private readonly recorder: Recorder;
  private unwatch: readonly (() => void)[] = [];
  /** Empty until this namenode is a member. */
  private name = '';

  constructor(options: MonitorOptions, watcher: Watcher, others: PeerEndpoints) {
    this.options = options;
    this.watcher = watcher;
    this.recorder = new Recorder(options.activity.timeline);
    this.archive = new Archive({
      ...options,
      file: options.monitoringFile,
      peers: () => others.namenodes,
      read: (address, path) =>
        others.read(address, path).then((answer) => (answer?.status === 200 ? answer.body : undefined)),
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

  private check(atMs: number, sample: Sample): void {
    const snapshot = this.options.misses.orMiss(() => this.options.view.snapshot());
    if (snapshot instanceof RowMiss) return;
    const overview = this.watcher.overview(snapshot);
    if (overview.answeredBy === '') return;
    if (this.name === '') this.recorder.started(snapshot.startedMs, overview.answeredBy);
    this.name = overview.answeredBy;
    this.recorder.check(atMs, statesOf(overview, snapshot));
    this.charts.record(atMs, sample, snapshot.datanodes);
    void this.archive.tick();
  }
}

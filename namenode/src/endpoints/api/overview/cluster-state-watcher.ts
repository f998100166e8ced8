import { crc32c } from '@rfs/base/checksum';
import {
  type ActivityRecorder,
  estimateSpaceGrowth,
  forecastCapacity,
  NORMAL_TIMELINE_STATE,
  timelineSubjectOf,
  type UsedSpaceGrowth,
} from '../../../admin/index.js';
import type { FederationView } from '../../../federation/index.js';
import type { DescribeGroupResponseProto } from '../../../generated/raft.js';
import type { NamenodeStatusSnapshot, NamenodeStatusView } from '../../http/index.js';
import type { ClusterOverview } from '../schemas/overview.js';
import type { ConsoleLiveUpdates } from '../schemas/updates.js';
import { toDatanodeListJson } from './datanodes.js';
import { MemberOutageTracker } from './member-outage-tracker.js';
import { buildClusterOverview } from './overview.js';

export interface ClusterStateWatcherOptions {
  readonly view: NamenodeStatusView;
  readonly group: () => DescribeGroupResponseProto;
  readonly federation: Pick<FederationView, 'neighbours'>;
  readonly activity: ActivityRecorder;
  /** dfs.replication */
  readonly replication: number;
  readonly scheme: string;
  /** Whether an HTTP port responds. Never rejects. */
  readonly isResponsive: (address: string) => Promise<boolean>;
}

const GROWTH_EVERY_MS = 60_000;

/** Collects the state of the cluster, as this namenode knows it. */
export class ClusterStateWatcher {
  private readonly options: ClusterStateWatcherOptions;
  private readonly trends = new MemberOutageTracker();
  private sample: ConsoleLiveUpdates['sample'] = NO_SAMPLE;
  private growth: { readonly atMs: number; readonly found: UsedSpaceGrowth | undefined } | undefined;
  /** While there is no leader: whether each other member has responded, by its id. */
  private reachability: ReadonlyMap<number, boolean> = new Map();

  constructor(options: ClusterStateWatcherOptions) {
    this.options = options;
    options.activity.watch((atMs, sample) => {
      void this.probe();
      this.trends.record(atMs, this.group());
      const measured = Object.entries(sample).map(([name, value]) => [name, Number.isNaN(value) ? null : value]);
      this.sample = { ...NO_SAMPLE, ...Object.fromEntries(measured), atMs };
    });
  }

  get nowMs(): number {
    return this.options.view.snapshot().nowMs;
  }

  overview(snapshot = this.options.view.snapshot()): ClusterOverview {
    const { activity, replication, scheme } = this.options;
    const forecast = this.forecast(snapshot);
    const faultOf = (member: string) => {
      const event = activity.timeline.latest(timelineSubjectOf('health', member));
      return event?.state === NORMAL_TIMELINE_STATE ? undefined : event?.text;
    };
    const neighbours = this.options.federation.neighbours();
    return buildClusterOverview({
      snapshot,
      group: this.group(),
      neighbours,
      trends: this.trends,
      faultOf,
      forecast,
      replication,
      scheme,
    });
  }

  datanodes(only = ''): ReturnType<typeof toDatanodeListJson> {
    return toDatanodeListJson(this.options.view.snapshot(), only);
  }

  updates(): ConsoleLiveUpdates {
    const snapshot = this.options.view.snapshot();
    const states = snapshot.datanodes.map(({ uuid, alive, stale, adminState, stops }) =>
      [uuid, alive, stale, adminState, stops].join(),
    );
    const mark = crc32c(Buffer.from(states.sort().join('\n'))).toString(36);
    return { overview: this.overview(snapshot), sample: this.sample, datanodes: { mark } };
  }

  /**
   * In Raft, only the leader knows which members are reachable. Without a leader, this namenode uses the results of its
   * own probes.
   */
  private group(): DescribeGroupResponseProto {
    const group = this.options.group();
    if (group.leader !== 0) return group;
    const members = group.members.map((each) => ({ ...each, reachable: this.reachability.get(each.member.id) }));
    return { ...group, members };
  }

  private async probe(): Promise<void> {
    const { leader, self, members } = this.options.group();
    const requested = leader === 0 ? members.filter(({ member }) => member.id !== self) : [];
    const responses = requested.map(
      async ({ member }) => [member.id, await this.options.isResponsive(member.http)] as const,
    );
    this.reachability = new Map(await Promise.all(responses));
  }

  private forecast({ nowMs, stats }: NamenodeStatusSnapshot): ClusterOverview['forecast'] {
    if (this.growth === undefined || Math.abs(nowMs - this.growth.atMs) >= GROWTH_EVERY_MS) {
      this.growth = { atMs: nowMs, found: estimateSpaceGrowth(this.options.activity.history, nowMs) };
    }
    const { found } = this.growth;
    if (found === undefined || stats.capacityBytes === 0) return null;
    return forecastCapacity(found, stats.remainingBytes) ?? null;
  }
}

const NO_SAMPLE: ConsoleLiveUpdates['sample'] = {
  atMs: 0,
  operations: null,
  bytesRead: null,
  bytesWritten: null,
  latencyP50Ms: null,
  latencyP99Ms: null,
  usedBytes: null,
  capacityBytes: null,
  underReplicated: null,
  missing: null,
  files: null,
};

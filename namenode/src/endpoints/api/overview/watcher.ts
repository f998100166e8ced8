import { crc32c } from '@rfs/base/checksum';
import { type Activity, forecastCapacity, type Growth, growthOf, NORMAL, subjectOf } from '../../../admin/index.js';
import type { FederationView } from '../../../federation/index.js';
import type { DescribeGroupResponseProto } from '../../../generated/raft.js';
import type { NamenodeSnapshot, NamenodeView } from '../../http/index.js';
import type { Overview } from '../contract/overview.js';
import type { Updates } from '../contract/updates.js';
import { datanodesOf } from './datanodes.js';
import { overviewOf } from './overview.js';
import { Trends } from './trends.js';

export interface WatcherOptions {
  readonly view: NamenodeView;
  readonly group: () => DescribeGroupResponseProto;
  readonly federation: Pick<FederationView, 'neighbours'>;
  readonly activity: Activity;
  /** dfs.replication */
  readonly replication: number;
  readonly scheme: string;
  /** Whether an HTTP port responds. Never rejects. */
  readonly isResponsive: (address: string) => Promise<boolean>;
}

const GROWTH_EVERY_MS = 60_000;

/** Collects the state of the cluster, as this namenode knows it. */
export class Watcher {
  private readonly options: WatcherOptions;
  private readonly trends = new Trends();
  private sample: Updates['sample'] = NO_SAMPLE;
  private growth: { readonly atMs: number; readonly found: Growth | undefined } | undefined;
  /** While there is no leader: whether each other member has responded, by its id. */
  private answered: ReadonlyMap<number, boolean> = new Map();

  constructor(options: WatcherOptions) {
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

  overview(snapshot = this.options.view.snapshot()): Overview {
    const { activity, replication, scheme } = this.options;
    const forecast = this.forecast(snapshot);
    const faultOf = (member: string) => {
      const event = activity.timeline.latest(subjectOf('health', member));
      return event?.state === NORMAL ? undefined : event?.text;
    };
    const neighbours = this.options.federation.neighbours();
    return overviewOf({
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

  datanodes(only = ''): ReturnType<typeof datanodesOf> {
    return datanodesOf(this.options.view.snapshot(), only);
  }

  updates(): Updates {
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
    const members = group.members.map((each) => ({ ...each, reachable: this.answered.get(each.member.id) }));
    return { ...group, members };
  }

  private async probe(): Promise<void> {
    const { leader, self, members } = this.options.group();
    const requested = leader === 0 ? members.filter(({ member }) => member.id !== self) : [];
    const responses = requested.map(
      async ({ member }) => [member.id, await this.options.isResponsive(member.http)] as const,
    );
    this.answered = new Map(await Promise.all(responses));
  }

  private forecast({ nowMs, stats }: NamenodeSnapshot): Overview['forecast'] {
    if (this.growth === undefined || Math.abs(nowMs - this.growth.atMs) >= GROWTH_EVERY_MS) {
      this.growth = { atMs: nowMs, found: growthOf(this.options.activity.history, nowMs) };
    }
    const { found } = this.growth;
    if (found === undefined || stats.capacityBytes === 0) return null;
    return forecastCapacity(found, stats.remainingBytes) ?? null;
  }
}

const NO_SAMPLE: Updates['sample'] = {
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

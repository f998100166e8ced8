import { crc32c } from '@rfs/base/checksum';
import type { Activity } from '../../../admin/index.js';
import type { DescribeGroupResponseProto } from '../../../generated/raft.js';
import type { NamenodeView } from '../../http/index.js';
import type { Overview } from '../contract/overview.js';
import type { Updates } from '../contract/updates.js';
import { datanodesOf } from './datanodes.js';
import { overviewOf } from './overview.js';
import { Trends } from './trends.js';

export interface WatcherOptions {
  readonly view: NamenodeView;
  readonly group: () => DescribeGroupResponseProto;
  readonly activity: Activity;
  /** dfs.replication */
  readonly replication: number;
  readonly scheme: string;
}

/** Collects the state of the cluster, as this namenode knows it. */
export class Watcher {
  private readonly options: WatcherOptions;
  private readonly trends = new Trends();
  private sample: Updates['sample'] = NO_SAMPLE;

  constructor(options: WatcherOptions) {
    this.options = options;
    options.activity.watch((atMs, sample) => {
      this.trends.record(atMs, options.group(), sample.underReplicated);
      const measured = Object.entries(sample).map(([name, value]) => [name, Number.isNaN(value) ? null : value]);
      this.sample = { ...NO_SAMPLE, ...Object.fromEntries(measured), atMs };
    });
  }

  get nowMs(): number {
    return this.options.view.snapshot().nowMs;
  }

  overview(snapshot = this.options.view.snapshot()): Overview {
    const { group, replication, scheme } = this.options;
    return overviewOf({ snapshot, group: group(), trends: this.trends, replication, scheme });
  }

  datanodes(): ReturnType<typeof datanodesOf> {
    return datanodesOf(this.options.view.snapshot());
  }

  updates(): Updates {
    const snapshot = this.options.view.snapshot();
    const states = snapshot.datanodes.map(({ uuid, alive, stale, adminState, stops }) =>
      [uuid, alive, stale, adminState, stops].join(),
    );
    const mark = crc32c(Buffer.from(states.sort().join('\n'))).toString(36);
    return { overview: this.overview(snapshot), sample: this.sample, datanodes: { mark } };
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

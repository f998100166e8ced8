import { type Config, datanodeOptions } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { GetReconfigurationStatusResponseProto } from '@rfs/protocol/messages';
import { configurationOf } from '@rfs/protocol/users';

const RESTART = 'The datanode must be restarted to use this value';
const DATA_DIRS = datanodeOptions.dataDirs.key;

type Change = GetReconfigurationStatusResponseProto['changes'][number];

/**
 * Makes the volumes those of a configuration. Resolves to false when they were so already. Rejects with the reasons
 * when some could not be changed.
 */
export type ChangeVolumes = (config: Config) => Promise<boolean>;

/**
 * Lets a running datanode use changed settings (hdfs dfsadmin -reconfig datanode). Only its data directories can change.
 * For each other changed setting, the status says that it needs a restart.
 */
export class Reconfiguration {
  static readonly properties: readonly string[] = [DATA_DIRS];
  private readonly config: Config;
  private readonly reread: () => Config;
  private readonly clock: Clock;
  private readonly changeVolumes: ChangeVolumes;
  /** The value of dfs.datanode.data.dir that was last carried out in full. */
  private dataDirs: string;
  private last: GetReconfigurationStatusResponseProto = { startTime: 0, changes: [] };
  private running: Promise<void> | null = null;

  /** @param reread reads the configuration again from its files; throws ConfigError if it is invalid */
  constructor(config: Config, reread: () => Config, clock: Clock, changeVolumes: ChangeVolumes) {
    this.config = config;
    this.reread = reread;
    this.clock = clock;
    this.changeVolumes = changeVolumes;
    this.dataDirs = config.raw(DATA_DIRS) ?? '';
  }

  /** The last reconfiguration. Its start time is 0 if there was none. It has no end time while it runs. */
  get status(): GetReconfigurationStatusResponseProto {
    return this.last;
  }

  /** Starts a reconfiguration. Returns a refusal if one is running, or if the configuration is invalid. */
  start(): Failure | undefined {
    if (this.running !== null) return failure('IOException', 'Another reconfiguration task is running.');
    const now = configurationOf(this.reread);
    if (isFailure(now)) return now;
    const startTime = this.clock.nowMs();
    const others = this.config.changesTo(now).filter(({ name }) => name !== DATA_DIRS);
    const refused = others.map((change) => ({ ...change, errorMessage: RESTART }));
    this.last = { startTime, changes: [] };
    this.running = this.applyDataDirs(now).then((changes) => {
      this.last = { startTime, endTime: this.clock.nowMs(), changes: [...changes, ...refused] };
      this.running = null;
    });
    return undefined;
  }

  /** Resolves when no reconfiguration is running. */
  async idle(): Promise<void> {
    await this.running;
  }

  /** Also with the same value as before, because a disk that had failed may have been replaced. */
  private async applyDataDirs(now: Config): Promise<Change[]> {
    const change = { name: DATA_DIRS, oldValue: this.dataDirs, newValue: now.raw(DATA_DIRS) ?? '' };
    try {
      const isChanged = await this.changeVolumes(now);
      this.dataDirs = change.newValue;
      return isChanged ? [change] : [];
    } catch (error) {
      return [{ ...change, errorMessage: (error as Error).message }];
    }
  }
}

import { type Config, datanodeOptions, findUnusedSettings, namenodeOptions, type OptionTable } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { failure } from '../exceptions/index.js';
import type {
  GetReconfigurationStatusResponseProto,
  ListReconfigurablePropertiesResponseProto,
} from '../messages/index.js';
import type { RpcCall } from '../rpc/index.js';
import { tryReloadConfig } from '../users/index.js';

type Status = GetReconfigurationStatusResponseProto;
type Change = Status['changes'][number];

interface ReconfigurationDeps {
  /** The settings in use. Reconfigurable options get their new values here. */
  readonly config: Config;
  /** The daemon's options. */
  readonly options: OptionTable;
  /** Reads the configuration again from its files. Throws ConfigError if it is invalid. */
  readonly reread: () => Config;
  readonly clock: Clock;
  readonly log: Logger;
  /**
   * By key, the action for a setting that needs more than a new value. It runs in every reconfiguration, and resolves
   * to true if it changed something. If it rejects, the old value is kept.
   */
  readonly steps: Readonly<Record<string, (newer: Config) => Promise<boolean>>>;
}

/**
 * Lets a running daemon use changed settings (hdfs dfsadmin -reconfig; ReconfigurableBase). Unlike HDFS, the status also
 * names each changed setting that is not used, and says why. One invalid value refuses the whole reconfiguration.
 */
export class Reconfiguration {
  /** The keys that can change, sorted. */
  readonly properties: readonly string[];
  private readonly deps: ReconfigurationDeps;
  private last: Status = { startTime: 0, changes: [] };
  private running: Promise<void> | undefined;

  constructor(deps: ReconfigurationDeps) {
    this.deps = deps;
    const reconfigurable = Object.values(deps.options).filter((option) => option.reconfigurable);
    this.properties = [...new Set([...reconfigurable.map(({ key }) => key), ...Object.keys(deps.steps)])].sort();
  }

  /** The last reconfiguration. Its start time is 0 if there was none. It has no end time while it runs. */
  get status(): Status {
    return this.last;
  }

  /** Starts a reconfiguration. Returns a refusal if one is running, or if the configuration is invalid. */
  start(): Failure | undefined {
    const { clock, log, reread } = this.deps;
    if (this.running !== undefined) return failure('IOException', 'Another reconfiguration task is running.');
    const newer = tryReloadConfig(reread);
    if (isFailure(newer)) return newer;
    const startTime = clock.nowMs();
    this.last = { startTime, changes: [] };
    this.running = this.apply(newer).then((changes) => {
      this.last = { startTime, endTime: clock.nowMs(), changes };
      this.running = undefined;
      log.info('reloaded the settings', { changes });
    });
    return undefined;
  }

  /** Resolves when no reconfiguration is running. */
  async idle(): Promise<void> {
    await this.running;
  }

  private async apply(newer: Config): Promise<Change[]> {
    const { config, steps } = this.deps;
    const applied: Change[] = [];
    for (const name of this.properties) {
      const change = { name, oldValue: config.redacted(name) ?? '', newValue: newer.redacted(name) ?? '' };
      try {
        const hasWorked = await steps[name]?.(newer);
        if (hasWorked !== true && change.oldValue === change.newValue) continue;
        config.adopt(name, newer);
        applied.push(change);
      } catch (error) {
        applied.push({ ...change, errorMessage: (error as Error).message });
      }
    }
    return [...applied, ...this.unused(newer)];
  }

  /**
   * The changes that are not applied. Settings of the other kind of daemon are omitted, because both read the same
   * files.
   */
  private unused(newer: Config): Change[] {
    const { config, options } = this.deps;
    const has = (table: OptionTable, name: string): boolean => Object.values(table).some(({ key }) => key === name);
    const isForeign = (name: string) =>
      !has(options, name) && (has(namenodeOptions, name) || has(datanodeOptions, name));
    const { missing, needless, misspelt } = findUnusedSettings(newer);
    const why = (name: string): string => {
      const [reason] = [...missing].find(([, keys]) => keys.includes(name)) ?? [];
      if (reason !== undefined) return `This setting has no effect in rfs. ${reason.replace(/\.$/, '')}`;
      if (needless.includes(name)) return 'rfs does not need this setting';
      if (misspelt.has(name)) return `This key is unknown. A similar key is ${misspelt.get(name)}`;
      return 'This value needs a restart of the daemon, unless one of the -refresh commands reads it';
    };
    return config
      .changesTo(newer)
      .filter(({ name }) => !this.properties.includes(name) && !isForeign(name))
      .map((change) => ({ ...change, errorMessage: why(change.name) }));
  }
}

/** The handlers of the calls, which ReconfigurationProtocol and ClientDatanodeProtocol both have. */
export function reconfigurationCalls(settings: Reconfiguration) {
  return {
    listReconfigurableProperties: (call: RpcCall<ListReconfigurablePropertiesResponseProto>) =>
      call.reply({ name: [...settings.properties] }),
    getReconfigurationStatus: (call: RpcCall<Status>) => call.reply(settings.status),
    startReconfiguration: (call: RpcCall<Record<never, never>>) => {
      const refusal = settings.start();
      if (refusal === undefined) call.reply({});
      else call.fail(refusal);
    },
  };
}

import { type Address, type OptionType, types } from '@rfs/base/config';
import { parseOptions, UsageError, unwrapParagraphs } from '@rfs/cli/options';
import type { Terminal } from '@rfs/cli/terminal';
import yargs from 'yargs';

const USAGE = `$0 SOURCE TARGET [options]
  $0 verify SOURCE TARGET
  $0 promote [SOURCE] TARGET [--dry-run] [--json]
  $0 failback PROMOTED OLD_SOURCE [--dry-run] [--json]

Replicates a directory to another cluster, using snapshot diffs. Each side is rfs or Apache HDFS, as hdfs://HOST:PORT/PATH or
hdfs://NAMESERVICE/PATH, and requires superuser privileges. The target must be missing or empty at first, and no other client may write to it. Its
newest snapshot is always an earlier state of the source.

verify compares the newest snapshot of both sides. promote makes the target writable, and lists what the target lacks. It
needs no source, but only a source can show the changes since the last round. failback saves the state of the old source in a snapshot,
lists its unsent changes, and makes it a copy of the promoted directory.`;

/** The minimum number of directory arguments for each verb. The maximum is two. */
const VERBS = { mirror: 2, verify: 2, promote: 1, failback: 2 } as const;

/** Configuration directories for one of the two clusters. They override HADOOP_CONF_DIR and rfs.tls.directory. */
export interface ClusterConfigDirectories {
  readonly conf: string | undefined;
  readonly tls: string | undefined;
}

export interface MirrorArguments {
  readonly verb: keyof typeof VERBS;
  /** The last one is the target. */
  readonly directories: readonly string[];
  readonly isOnce: boolean;
  readonly isDryRun: boolean;
  readonly isJson: boolean;
  readonly isFull: boolean;
  readonly overwrites: boolean;
  readonly usesTargetLayout: boolean;
  readonly skipsFailed: boolean;
  readonly source: ClusterConfigDirectories;
  readonly target: ClusterConfigDirectories;
  readonly intervalMs: number;
  readonly keepMs: number;
  readonly lockWaitMs: number;
  /** In bytes per second. */
  readonly bandwidth: number | undefined;
  readonly streams: number;
  readonly metrics: Address | undefined;
}

/** The options that apply only to some verbs. */
const APPLIES_TO: Readonly<Record<string, readonly MirrorArguments['verb'][]>> = {
  once: ['mirror'],
  overwrite: ['mirror'],
  interval: ['mirror'],
  metrics: ['mirror', 'failback'],
  full: ['mirror', 'failback'],
  bandwidth: ['mirror', 'failback'],
  keep: ['mirror', 'failback'],
  'skip-failed': ['mirror', 'failback'],
  'dry-run': ['promote', 'failback'],
  json: ['promote', 'failback'],
  'target-layout': ['mirror', 'failback'],
};

/** Returns an exit code if there is nothing to do. Throws UsageError. */
export async function parseArguments(args: readonly string[], terminal: Terminal): Promise<MirrorArguments | number> {
  const parser = yargs([])
    .parserConfiguration({ 'parse-positional-numbers': false, 'duplicate-arguments-array': false })
    .usage(unwrapParagraphs(USAGE))
    .option('once', { type: 'boolean', describe: 'exit after one round' })
    .option('dry-run', { type: 'boolean', describe: 'only list what would be lost' })
    .option('json', { type: 'boolean', describe: 'print the loss report as one line of JSON' })
    .option('interval', { type: 'string', describe: 'time between the starts of two rounds (default 60s)' })
    .option('bandwidth', { type: 'string', describe: 'bandwidth limit in bytes per second, such as 100m' })
    .option('streams', { type: 'string', describe: 'number of files to copy concurrently (default 16)' })
    .option('keep', { type: 'string', describe: 'how long the target keeps hourly snapshots (default 1d)' })
    .option('metrics', { type: 'string', describe: 'serve /metrics at this HOST:PORT' })
    .option('target-layout', {
      type: 'boolean',
      describe: "use dfs.replication, dfs.blocksize and the target's erasure coding",
    })
    .option('skip-failed', { type: 'boolean', describe: 'complete a round without the entries that cannot be copied' })
    .option('source-conf', { type: 'string', describe: 'configuration directory for the first URI' })
    .option('source-tls', { type: 'string', describe: 'certificate directory for the first URI' })
    .option('target-conf', { type: 'string', describe: 'configuration directory for the last URI' })
    .option('target-tls', { type: 'string', describe: 'certificate directory for the last URI' })
    .option('full', {
      type: 'boolean',
      describe: 'compare all files in the first round, regardless of the snapshot diff',
    })
    .option('overwrite', {
      type: 'boolean',
      describe: 'with --once: replace the contents of the target, after saving them in a snapshot',
    })
    .option('lock-wait', { type: 'string', describe: 'how long to wait for the lock of another mirror (default 90s)' });
  const found = await parseOptions('rfs mirror', parser, args, terminal);
  if (typeof found === 'number') return found;
  const given = found as unknown as Readonly<Record<string, unknown>> & { readonly _: readonly string[] };
  const [first = '', ...rest] = given._;
  const verb = first !== 'mirror' && Object.hasOwn(VERBS, first) ? (first as keyof typeof VERBS) : 'mirror';
  const directories = verb === 'mirror' ? given._ : rest;
  if (directories.length < VERBS[verb] || directories.length > 2)
    throw new UsageError(
      `${VERBS[verb] === 1 ? 'one or two directories are' : 'two directories are'} expected; see rfs mirror --help`,
    );
  for (const [name, verbs] of Object.entries(APPLIES_TO)) {
    if (given[name] !== undefined && !verbs.includes(verb)) throw new UsageError(`--${name} does not apply to ${verb}`);
  }
  if (directories.length === 1 && (found['source-conf'] ?? found['source-tls']) !== undefined)
    throw new UsageError('--source-conf and --source-tls need a source');
  if (found.overwrite && !found.once)
    throw new UsageError('--overwrite requires --once, so that a service restart cannot overwrite the target again');
  const value = <T>(name: string, type: OptionType<T>): T | undefined => {
    if (given[name] === undefined) return undefined;
    const parsed = type.parse(String(given[name]));
    if (parsed === undefined) throw new UsageError(`--${name} ${given[name]}: ${type.expects} is expected`);
    return parsed;
  };
  return {
    verb,
    directories,
    isOnce: found.once === true || verb === 'failback',
    isDryRun: found['dry-run'] === true,
    isJson: found.json === true,
    isFull: found.full === true,
    overwrites: found.overwrite === true,
    usesTargetLayout: found['target-layout'] === true,
    skipsFailed: found['skip-failed'] === true,
    source: { conf: found['source-conf'], tls: found['source-tls'] },
    target: { conf: found['target-conf'], tls: found['target-tls'] },
    intervalMs: value('interval', types.durationSetting('s', 1)) ?? 60_000,
    keepMs: value('keep', types.durationSetting('s')) ?? 86_400_000,
    lockWaitMs: value('lock-wait', types.durationSetting('s')) ?? 90_000,
    bandwidth: value('bandwidth', types.byteSizeSetting(1)),
    streams: value('streams', types.integerSetting(1, 1024)) ?? 16,
    metrics: value('metrics', types.addressSetting()),
  };
}

import type { Config } from '../config.js';
import { HDFS_DEFAULT_OVER_CORE_SITE } from '../files.js';
import type { Option, OptionTable } from '../option.js';
import { balancerOptions } from '../options/balancer.js';
import { KEY_PORT_PLACEHOLDER } from '../options/call-queue.js';
import { clientOptions } from '../options/client.js';
import { datanodeOptions } from '../options/datanode.js';
import { namenodeOptions } from '../options/namenode.js';
import { s3Options } from '../options/s3.js';
import { kmsOptions } from '../options/security/kms.js';
import { HDFS_DEFAULTS } from './generated/defaults.js';
import { findHadoopKeyGroup, type HadoopKeyGroup, UNDOCUMENTED_HADOOP_KEYS } from './key-groups.js';
import { findSimilarKey } from './similar-keys.js';

/**
 * Names that look like settings of HDFS or rfs. Other names belong to the site, as does the class of any file system.
 */
const HDFS_LIKE_KEY = /^(?!fs\.(AbstractFileSystem\.)?[\w+-]+\.impl\b)(dfs|fs|hadoop|ipc|io|net|ha|rfs)\./;

/** Key prefixes that only HDFS and rfs use. */
const HDFS_ONLY_KEY = /^(dfs|rfs)\./;
const UNKNOWN = { status: 'missing', why: "This key is unknown to rfs and is not in HDFS's default files." } as const;
const NOT_SCOPED = { status: 'missing', why: 'This key cannot be set per nameservice or per node.' } as const;
const IN_CORE_SITE = {
  status: 'missing',
  why: "As in Hadoop, HDFS's default overrides core-site.xml. Set this key in hdfs-site.xml.",
} as const;

/** Options that are read with a suffix, although they do not describe the node itself. */
const SUFFIXED: ReadonlySet<Option<unknown>> = new Set([
  namenodeOptions.namenodeIds,
  datanodeOptions.reservedBytes,
  datanodeOptions.reservedPercent,
]);
/** The reserved space for one directory or storage type. The group is the key of the option. */
const RESERVED_SPACE_KEY = /^(dfs\.datanode\.du\.reserved(?:\.pct)?)\.(?:\/.*|disk|ssd|archive|ram_disk|nvdimm)$/;

/** The settings that no option of rfs uses. */
export interface UnusedSettings {
  /** Keys with a value other than HDFS's default that have no effect in rfs, by the reason. */
  readonly missing: ReadonlyMap<string, readonly string[]>;
  /** Keys that are set but not needed. */
  readonly needless: readonly string[];
  /** Unknown keys, each with the known key that it resembles. */
  readonly misspelt: ReadonlyMap<string, string>;
}

/**
 * Checks all keys that are set.
 * @param additional the settings of optional features
 */
export function findUnusedSettings(config: Config, additional: OptionTable = {}): UnusedSettings {
  const known = new KnownKeys(additional);
  const missing = new Map<string, string[]>();
  const needless: string[] = [];
  const misspelt = new Map<string, string>();
  for (const key of config.explicitKeys()) {
    const name = known.nameOf(key);
    const meant = name === undefined && HDFS_LIKE_KEY.test(key) ? findSimilarKey(key, known.names) : undefined;
    if (meant !== undefined) misspelt.set(key, meant);
    const isOverridden = config.sourceOf({ key }) === HDFS_DEFAULT_OVER_CORE_SITE;
    if (!isOverridden && (meant !== undefined || isDefault(config.raw(key) ?? '', name ?? key))) continue;
    const group = isOverridden ? IN_CORE_SITE : known.groupOf(key, name);
    if (group?.status === 'needless') needless.push(key);
    if (group?.status === 'missing') missing.set(group.why, [...(missing.get(group.why) ?? []), key]);
  }
  return { missing, needless, misspelt };
}

/** The keys of HDFS's default files and the keys of rfs. */
class KnownKeys {
  readonly names: ReadonlySet<string>;
  private readonly options: ReadonlyMap<string, Option<unknown>>;

  constructor(additional: OptionTable) {
    const tables = [
      namenodeOptions,
      datanodeOptions,
      clientOptions,
      balancerOptions,
      kmsOptions,
      s3Options,
      additional,
    ];
    this.options = new Map(tables.flatMap((table) => Object.values(table).map((option) => [option.key, option])));
    this.names = new Set([
      ...this.options.keys(),
      ...Object.keys(HDFS_DEFAULTS),
      ...Object.keys(UNDOCUMENTED_HADOOP_KEYS),
    ]);
  }

  /**
   * Undefined for a key that works or that belongs to the site.
   * @param name see `nameOf`
   */
  groupOf(key: string, name: string | undefined): Omit<HadoopKeyGroup, 'keys'> | undefined {
    if (name === undefined) return HDFS_ONLY_KEY.test(key) ? (findHadoopKeyGroup(key) ?? UNKNOWN) : undefined;
    const option = this.options.get(name);
    if (option === undefined) return findHadoopKeyGroup(name);
    const takesSuffix =
      option.scoped || name.includes('<') || name.includes(KEY_PORT_PLACEHOLDER) || SUFFIXED.has(option);
    return key === name || takesSuffix || !HDFS_ONLY_KEY.test(key) || findHadoopKeyGroup(key)?.status === 'elsewhere'
      ? undefined
      : NOT_SCOPED;
  }

  /** The key as the tables and default files write it: without a port, nameservice or node. */
  nameOf(key: string): string | undefined {
    const whole = key.replace(/^ipc\.\d+\./, `ipc.${KEY_PORT_PLACEHOLDER}.`);
    if (this.names.has(whole)) return whole;
    const reserved = RESERVED_SPACE_KEY.exec(key)?.[1];
    if (reserved !== undefined) return reserved;
    const filled = [...this.options.keys()].find((name) => name.includes('<') && key.startsWith(name.split('<')[0]!));
    if (filled !== undefined) return filled;
    for (let end = key.lastIndexOf('.'); end > 0; end = key.lastIndexOf('.', end - 1)) {
      const name = key.slice(0, end);
      if (this.names.has(name)) return this.mayContinue(name) ? name : undefined;
    }
    return undefined;
  }

  /**
   * `dfs.replication.mx` is not dfs.replication for a nameservice called mx, because the key dfs.replication.max
   * exists.
   */
  private mayContinue(name: string): boolean {
    return this.options.get(name)?.scoped === true || ![...this.names].some((other) => other.startsWith(`${name}.`));
  }
}

function isDefault(value: string, name: string): boolean {
  return value === '' || value.toLowerCase() === (HDFS_DEFAULTS[name] ?? UNDOCUMENTED_HADOOP_KEYS[name])?.toLowerCase();
}

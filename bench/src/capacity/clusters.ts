import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import type { Testbed } from '../disks/index.js';
import {
  type BenchmarkedSystemName,
  type QuorumDaemon,
  rfsUp,
  startApache,
  startApacheQuorum,
} from '../peers/index.js';

type Settings = Readonly<Record<string, string>>;

const ALL_CORES = cpus().map((_, core) => core);
const APACHE_TUNING: Settings = {
  // The usual rule is 20 times the natural logarithm of the number of datanodes.
  'dfs.namenode.handler.count': '92',
  'ipc.server.read.threadpool.size': '4',
  'dfs.namenode.fslock.fair': 'false',
  'dfs.namenode.audit.log.async': 'true',
  'dfs.namenode.datanode.registration.ip-hostname-check': 'false',
  'dfs.replication': '3',
};
/** On a saturated machine, the default timeout would cause elections. */
const RFS_TUNING: Settings = { 'rfs.raft.election-timeout': '5s' };
/** Tasks log in with delegation tokens. Kerberos would change only the logins of the datanodes, which are not measured. */
const TOKENS: Settings = {
  'dfs.namenode.delegation.token.always-use': 'true',
  'dfs.block.access.token.enable': 'true',
};

/** One column of the tables. */
export interface CapacitySystem extends BenchmarkedSystemName {
  readonly isApache: boolean;
  readonly settings: Settings;
}

export interface CapacitySetup {
  readonly title: string;
  /** Three rfs namenodes, or Apache's active namenode with three journal nodes. */
  readonly isReplicated: boolean;
  /** With logins, block tokens and the audit log. Only for a single namenode. */
  readonly isProduction: boolean;
}

export interface CapacityCluster {
  /** The daemons that serve clients, with the active one first. */
  readonly namenodes: readonly QuorumDaemon[];
  readonly journalNodes: readonly QuorumDaemon[];
  stop(): Promise<void>;
}

/** Where the namenode of a production setup writes its audit log. */
export const auditLogOf = (testbed: Testbed): string => join(testbed.directory, 'audit.log');

/** Starts namenodes without datanodes, which may use all cores. */
export function startCapacityCluster(
  testbed: Testbed,
  system: CapacitySystem,
  setup: CapacitySetup,
): Promise<CapacityCluster> {
  return (system.isApache ? startApacheCluster : startRfsCluster)(testbed, system, setup);
}

async function startRfsCluster(
  testbed: Testbed,
  { settings, checkout }: CapacitySystem,
  { isReplicated, isProduction }: CapacitySetup,
): Promise<CapacityCluster> {
  const all = { ...RFS_TUNING, ...(isProduction && { ...TOKENS, 'rfs.audit.file': auditLogOf(testbed) }), ...settings };
  const args = [
    ...['--no-restart', '--dir', testbed.subdirectory('cluster'), '--datanodes', '0'],
    ...['--namenodes', isReplicated ? '3' : '1'],
    ...Object.entries(all).flatMap(([name, value]) => ['-D', `${name}=${value}`]),
  ];
  const { description, stop } = await rfsUp(args, ALL_CORES, checkout);
  const rank = ({ state }: { state: string }): number => (state === 'active' ? 0 : 1);
  return { namenodes: description.namenodes.toSorted((a, b) => rank(a) - rank(b)), journalNodes: [], stop };
}

async function startApacheCluster(
  testbed: Testbed,
  { settings }: CapacitySystem,
  { isReplicated, isProduction }: CapacitySetup,
): Promise<CapacityCluster> {
  const directory = testbed.subdirectory('cluster');
  const properties = { ...APACHE_TUNING, ...(isProduction && TOKENS), ...settings };
  if (isReplicated) {
    const { active, others, stop } = await startApacheQuorum(directory, properties);
    return { namenodes: [active], journalNodes: others, stop };
  }
  if (isProduction) enableApacheAuditLog(testbed.subdirectory('cluster/conf'), auditLogOf(testbed));
  const { rpc, namenodePid, stop } = await startApache({ directory, datanodes: 0, properties, cores: ALL_CORES });
  return { namenodes: [{ rpc, pid: namenodePid }], journalNodes: [], stop };
}

function enableApacheAuditLog(conf: string, file: string): void {
  const lines = [
    'rootLogger=OFF',
    'logger.org.apache.hadoop.hdfs.server.namenode.FSNamesystem.audit=INFO,audit',
    'appender.audit=org.apache.log4j.FileAppender',
    `appender.audit.File=${file}`,
    'appender.audit.layout=org.apache.log4j.PatternLayout',
    'appender.audit.layout.ConversionPattern=%d{ISO8601} %p %c{2}: %m%n',
  ];
  writeFileSync(join(conf, 'log4j.properties'), lines.map((line) => `log4j.${line}\n`).join(''));
}

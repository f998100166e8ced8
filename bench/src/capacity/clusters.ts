import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join, resolve } from 'node:path';
import type { Testbed } from '../disks/index.js';
import {
  type BenchmarkedSystemName,
  type QuorumDaemon,
  rfsUp,
  runProgram,
  startApacheNamenodes,
} from '../peers/index.js';

type Settings = Readonly<Record<string, string>>;

/** The highest number of users in a row. */
export const MAX_USERS = 100;
const ALL_CORES = cpus().map((_, core) => core);
const APACHE_POM = resolve(import.meta.dirname, '../../hadoop/pom.xml');
/** The generator's users have no accounts, so each lookup of their groups would start a process. */
const USERS: Settings = {
  'hadoop.user.group.static.mapping.overrides': Array.from({ length: MAX_USERS }, (_, at) => `user-${at}=users`).join(
    ';',
  ),
};
const APACHE_TUNING: Settings = {
  // The usual rule is 20 times the natural logarithm of the number of datanodes.
  'dfs.namenode.handler.count': '92',
  'ipc.server.read.threadpool.size': '4',
  // HDFS-17366: the namespace and the blocks have separate locks.
  'dfs.namenode.lock.model.provider.class': 'org.apache.hadoop.hdfs.server.namenode.fgl.FineGrainedFSNamesystemLock',
  'dfs.namenode.fslock.fair': 'false',
  'dfs.namenode.audit.log.async': 'true',
  'dfs.namenode.datanode.registration.ip-hostname-check': 'false',
  'dfs.namenode.safemode.extension': '0',
  // By default, a standby applies the edits every two minutes, which would mostly be during the turn of another system.
  'dfs.ha.tail-edits.in-progress': 'true',
  'dfs.ha.tail-edits.period': '200ms',
  'dfs.ha.tail-edits.qjm.rpc.max-txns': '100000',
  'dfs.journalnode.edit-cache-size.bytes': String(64 << 20),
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
  /** As in `rfs up --namenodes`. For any value but 1, Apache has an active and a standby namenode, and three journal nodes. */
  readonly members: string;
  /** With logins, block tokens and the audit log. Only for a single namenode. */
  readonly isProduction: boolean;
}

export interface CapacityCluster {
  /** The active one is first. All get the reports of the datanodes. */
  readonly namenodes: readonly QuorumDaemon[];
  /** How many of the first namenodes serve clients. */
  readonly servingCount: number;
  readonly journalNodes: readonly QuorumDaemon[];
  stop(): Promise<void>;
}

/** Where the namenode of a production setup writes its audit log. */
export const auditLogOf = (testbed: Testbed): string => join(testbed.directory, 'audit.log');

/** Starts namenodes without datanodes, which may use all cores. */
export function startCapacityCluster(testbed: Testbed, system: CapacitySystem): Promise<CapacityCluster> {
  return (system.isApache ? startApacheCluster : startRfsCluster)(testbed, system);
}

async function startRfsCluster(
  testbed: Testbed,
  { settings, checkout, members, isProduction }: CapacitySystem,
): Promise<CapacityCluster> {
  const production = isProduction && { ...TOKENS, 'rfs.audit.file': auditLogOf(testbed) };
  const args = [
    ...['--no-restart', '--dir', testbed.subdirectory('cluster'), '--datanodes', '0', '--namenodes', members],
    ...Object.entries({ ...USERS, ...RFS_TUNING, ...production, ...settings }).flatMap(([name, value]) => [
      '-D',
      `${name}=${value}`,
    ]),
  ];
  const { description, stop } = await rfsUp(args, ALL_CORES, checkout);
  const inState = (wanted: string): QuorumDaemon[] => description.namenodes.filter(({ state }) => state === wanted);
  const namenodes = [...inState('active'), ...inState('standby')];
  return { namenodes, servingCount: namenodes.length, journalNodes: inState('journal'), stop };
}

async function startApacheCluster(
  testbed: Testbed,
  { settings, members, isProduction }: CapacitySystem,
): Promise<CapacityCluster> {
  const jars = testbed.subdirectory('jars');
  await runProgram('mvn', ['-q', '-B', '-f', APACHE_POM, 'dependency:copy-dependencies', `-DoutputDirectory=${jars}`]);
  if (isProduction) enableApacheAuditLog(testbed.subdirectory('cluster/conf-nn1'), auditLogOf(testbed));
  const daemons = await startApacheNamenodes(testbed.subdirectory('cluster'), {
    layout: members === '1' ? 'SOLE' : 'WITH_STANDBY',
    settings: { ...USERS, ...APACHE_TUNING, ...(isProduction && TOKENS), ...settings },
    jars,
  });
  return { ...daemons, servingCount: 1 };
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

import { type ChildProcess, spawn } from 'node:child_process';
import { cpSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { findFreePort } from '@rfs/base/network';
import { HARequestSource } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection } from '../load/index.js';
import { hadoopClassPath } from './apache.js';
import { runProgram, sleep, waitForPort } from './processes.js';
import type { QuorumCluster, QuorumDaemon } from './quorum.js';

const NAMENODE = 'org.apache.hadoop.hdfs.server.namenode.NameNode';
const START_POLL_MS = 200;
const START_ATTEMPTS = 100;
const JOURNAL_NODE = 'org.apache.hadoop.hdfs.qjournal.server.JournalNode';
const JOURNAL_NODES = 3;
const NAMENODE_IDS = ['nn1', 'nn2'];

type Settings = Readonly<Record<string, string>>;

interface ApacheNamenodesOptions {
  /**
   * Except when it is the sole one, the active namenode writes its edits to its own directory and to three journal nodes, and two of
   * these must have them (QuorumJournalManager). That requires a second namenode in the settings, even if it is never started.
   */
  readonly layout: 'SOLE' | 'WITHOUT_STANDBY' | 'WITH_STANDBY';
  readonly settings?: Settings;
  /** A directory with the jars of another version of Hadoop. */
  readonly jars?: string;
}

interface ApacheNamenodes {
  /** The active one is first. */
  readonly namenodes: readonly QuorumDaemon[];
  readonly journalNodes: readonly QuorumDaemon[];
  stop(): Promise<void>;
}

/** Starts Apache's namenodes and journal nodes, without datanodes. The active namenode reads its settings from `directory`/conf-nn1. */
export async function startApacheNamenodes(
  directory: string,
  { layout, settings, jars }: ApacheNamenodesOptions,
): Promise<ApacheNamenodes> {
  const addresses = (count: number): Promise<string[]> => Promise.all(Array.from({ length: count }, freeAddress));
  const journals = await addresses(layout === 'SOLE' ? 0 : JOURNAL_NODES);
  const ids = NAMENODE_IDS.slice(0, layout === 'SOLE' ? 1 : 2);
  const [rpcs, https] = [await addresses(ids.length), await addresses(ids.length)];
  const suffixes = layout === 'SOLE' ? [''] : ids.map((id) => `.bench.${id}`);
  const common = {
    'fs.defaultFS': `hdfs://${layout === 'SOLE' ? rpcs[0] : 'bench'}`,
    'hadoop.tmp.dir': join(directory, 'tmp'),
    ...Object.fromEntries(suffixes.map((suffix, at) => [`dfs.namenode.rpc-address${suffix}`, rpcs[at]!])),
    ...Object.fromEntries(suffixes.map((suffix, at) => [`dfs.namenode.http-address${suffix}`, https[at]!])),
    ...(layout !== 'SOLE' && {
      'dfs.nameservices': 'bench',
      'dfs.ha.namenodes.bench': ids.join(','),
      'dfs.namenode.shared.edits.dir': `qjournal://${journals.join(';')}/bench`,
      'dfs.ha.standby.checkpoints': 'false',
    }),
    ...settings,
  };
  const logOf = (name: string): string => join(directory, `${name}.log`);
  const classPathOf = (name: string, own: Settings): Promise<string> =>
    hadoopClassPath(configure(join(directory, `conf-${name}`), { ...common, ...own }), jars);
  const namenodeClassPath = (id: string): Promise<string> =>
    classPathOf(id, {
      'dfs.namenode.name.dir': `file://${directory}/${id}`,
      ...(layout !== 'SOLE' && { 'dfs.ha.namenode.id': id }),
    });
  const children: ChildProcess[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(children.map(kill));
  };
  const start = async (name: string, classes: string, program: string, rpc: string): Promise<QuorumDaemon> => {
    const child = java(classes, program, logOf(name));
    children.push(child);
    await waitForPort(rpc, { pid: child.pid!, log: logOf(name) });
    return { pid: child.pid!, rpc };
  };
  try {
    const journalNodes: QuorumDaemon[] = [];
    for (const [at, journal] of journals.entries()) {
      const classes = await classPathOf(`journal${at}`, {
        'dfs.journalnode.edits.dir': join(directory, `journal${at}`),
        'dfs.journalnode.rpc-address': journal,
        'dfs.journalnode.http-address': await freeAddress(),
      });
      journalNodes.push(await start(`journal${at}`, classes, JOURNAL_NODE, journal));
    }
    const format = ['-cp', await namenodeClassPath(ids[0]!), NAMENODE, '-format', '-nonInteractive'];
    await runProgram('java', format, logOf('format'));
    const started = ids.slice(0, layout === 'WITH_STANDBY' ? 2 : 1);
    // This has the effect of `namenode -bootstrapStandby`.
    for (const id of started.slice(1)) cpSync(join(directory, ids[0]!), join(directory, id), { recursive: true });
    const namenodes: QuorumDaemon[] = [];
    for (const [at, id] of started.entries())
      namenodes.push(await start(id, await namenodeClassPath(id), NAMENODE, rpcs[at]!));
    if (layout !== 'SOLE') await activate(rpcs[0]!);
    return { namenodes, journalNodes, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Apache's active namenode with three journal nodes. */
export async function startApacheQuorum(directory: string): Promise<QuorumCluster> {
  const { namenodes, journalNodes, stop } = await startApacheNamenodes(directory, { layout: 'WITHOUT_STANDBY' });
  return { name: 'apache', active: namenodes[0]!, others: journalNodes, stop };
}

async function freeAddress(): Promise<string> {
  return `127.0.0.1:${await findFreePort()}`;
}

/** The same call as `haadmin -transitionToActive`. A namenode opens its port before it accepts calls. */
async function activate(rpc: string, attempt = 1): Promise<void> {
  const operator = await LoadConnection.open(rpc, protocols.haService, userInfo().username);
  try {
    await operator.call('transitionToActive', { reqInfo: { reqSource: HARequestSource.REQUEST_BY_USER } });
    return;
  } catch (error) {
    if (attempt === START_ATTEMPTS) throw error;
  } finally {
    operator.close();
  }
  await sleep(START_POLL_MS);
  await activate(rpc, attempt + 1);
}

function configure(conf: string, properties: Settings): string {
  const lines = Object.entries(properties).map(([n, v]) => `<property><name>${n}</name><value>${v}</value></property>`);
  // The daemons require these directories, which Maven has only in the jar of the tests.
  for (const name of ['hdfs', 'journal']) mkdirSync(join(conf, 'webapps', name), { recursive: true });
  // Some classes read only core-site.xml, and for the others hdfs-default.xml overrides it.
  for (const file of ['core-site.xml', 'hdfs-site.xml'])
    writeFileSync(join(conf, file), `<configuration>${lines.join('\n')}</configuration>\n`);
  return conf;
}

function java(classes: string, program: string, logFile: string): ChildProcess {
  const log = openSync(logFile, 'a');
  return spawn('java', ['-Xmx2g', '-cp', classes, program], { stdio: ['ignore', log, log] });
}

function kill(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) {
      resolve();
      return;
    }
    child.once('exit', () => resolve());
    child.kill('SIGKILL');
  });
}

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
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
/**
 * FSNamesystem accepts shared edits only with high availability, which needs two namenodes. The second one is never
 * started.
 */
const ABSENT = 'nn2';

/**
 * Apache's active namenode. It writes its edits to its own directory and to three journal nodes, and two of these must
 * have them (QuorumJournalManager).
 */
export async function startApacheQuorum(
  directory: string,
  settings: Readonly<Record<string, string>> = {},
): Promise<QuorumCluster> {
  const address = async (): Promise<string> => `127.0.0.1:${await findFreePort()}`;
  const journals = await Promise.all(Array.from({ length: JOURNAL_NODES }, address));
  const [rpc, http] = [await address(), await address()];
  const common = {
    'dfs.nameservices': 'bench',
    'dfs.ha.namenodes.bench': `nn1,${ABSENT}`,
    'dfs.namenode.rpc-address.bench.nn1': rpc,
    'dfs.namenode.http-address.bench.nn1': http,
    [`dfs.namenode.rpc-address.bench.${ABSENT}`]: await address(),
    [`dfs.namenode.http-address.bench.${ABSENT}`]: await address(),
    'dfs.ha.namenode.id': 'nn1',
    'dfs.namenode.shared.edits.dir': `qjournal://${journals.join(';')}/bench`,
    'dfs.namenode.name.dir': `file://${directory}/name`,
    'dfs.ha.standby.checkpoints': 'false',
    'dfs.ha.automatic-failover.enabled': 'false',
    ...settings,
  };
  const logOf = (name: string): string => join(directory, `${name}.log`);
  const children: ChildProcess[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(children.map(kill));
  };
  try {
    const others: QuorumDaemon[] = [];
    for (const [i, journal] of journals.entries()) {
      const conf = configure(join(directory, `conf-journal${i}`), {
        ...common,
        'dfs.journalnode.edits.dir': join(directory, `journal${i}`),
        'dfs.journalnode.rpc-address': journal,
        'dfs.journalnode.http-address': await address(),
      });
      const child = java(await hadoopClassPath(conf), JOURNAL_NODE, logOf(`journal${i}`));
      children.push(child);
      others.push({ pid: child.pid as number, rpc: journal });
    }
    const conf = configure(join(directory, 'conf'), common);
    const classes = await hadoopClassPath(conf);
    await Promise.all(others.map(({ pid }, i) => waitForPort(journals[i]!, { pid, log: logOf(`journal${i}`) })));
    await runProgram('java', ['-cp', classes, NAMENODE, '-format', '-nonInteractive'], logOf('format'));
    const namenode = java(classes, NAMENODE, logOf('namenode'));
    children.push(namenode);
    await waitForPort(rpc, { pid: namenode.pid as number, log: logOf('namenode') });
    await activate(rpc);
    return { name: 'apache', active: { pid: namenode.pid as number, rpc }, others, stop };
  } catch (error) {
    await stop();
    throw error;
  }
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

function configure(conf: string, properties: Readonly<Record<string, string>>): string {
  const xml = (all: Readonly<Record<string, string>>): string => {
    const lines = Object.entries(all).map(([n, v]) => `<property><name>${n}</name><value>${v}</value></property>`);
    return `<configuration>${lines.join('\n')}</configuration>\n`;
  };
  mkdirSync(conf, { recursive: true });
  writeFileSync(join(conf, 'core-site.xml'), xml({ 'fs.defaultFS': 'hdfs://bench' }));
  writeFileSync(join(conf, 'hdfs-site.xml'), xml(properties));
  return conf;
}

function java(classes: string, program: string, logFile: string): ChildProcess {
  const log = openSync(logFile, 'a');
  return spawn('java', ['-Xmx1g', '-cp', classes, program], { stdio: ['ignore', log, log] });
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

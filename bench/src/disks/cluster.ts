import type { ChildProcess } from 'node:child_process';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findFreePort } from '@rfs/base/network';
import { APACHE_MODES, type BenchmarkedSystemName, hadoopClassPath, rfsCommand, sleep } from '../peers/index.js';
import { writeNameDirectory } from '../scale/index.js';
import type { EmulatedDisk } from './emulated-disk.js';
import { ChildRequestFailed, hasExited, type Testbed, waitForExit } from './testbed.js';

const LOAD = resolve(import.meta.dirname, '../../java/DiskLoad.java');
const START_TIMEOUT_MS = 240_000;
const POLL_MS = 100;
export const APACHE_MAIN_CLASSES = {
  namenode: 'org.apache.hadoop.hdfs.server.namenode.NameNode',
  datanode: 'org.apache.hadoop.hdfs.server.datanode.DataNode',
};

export type HadoopSettings = Readonly<Record<string, string | number | boolean>>;

const COMMON: HadoopSettings = {
  'dfs.namenode.safemode.extension': 0,
  'dfs.namenode.safemode.threshold-pct': 0,
  'dfs.namenode.datanode.registration.ip-hostname-check': false,
  'dfs.namenode.redundancy.considerLoad': false,
  'dfs.block.scanner.volume.bytes.per.second': 0,
  'dfs.datanode.hostname': '127.0.0.1',
  // The client then notices within 50 ms that a restarted datanode serves.
  'dfs.client.retry.window.base': 10,
};

/** The result of the first load of a request to bench/java/DiskLoad.java. */
export interface DiskLoadResult {
  readonly perSecond: number;
  readonly megabytes: number;
  readonly megabytesPerSecond: number;
  readonly medianMs: number;
  readonly maxMs: number;
}

/** A namenode on the machine's own disk, datanodes on modelled disks, and Hadoop's client. */
export class DiskBenchCluster {
  /** Runs a request of bench/java/DiskLoad.java. */
  readonly load: (request: string) => Promise<DiskLoadResult>;
  private readonly testbed: Testbed;
  private readonly peer: BenchmarkedSystemName;
  private readonly settings: HadoopSettings;
  private readonly jars: string;
  /** The directories and addresses of each datanode. */
  private readonly datanodes: readonly HadoopSettings[];
  /** By the names of their logs. */
  private readonly daemons = new Map<string, ChildProcess>();

  private constructor(
    testbed: Testbed,
    peer: BenchmarkedSystemName,
    settings: HadoopSettings,
    datanodes: readonly HadoopSettings[],
    jars: string,
  ) {
    this.datanodes = datanodes;
    this.testbed = testbed;
    this.peer = peer;
    this.settings = settings;
    this.jars = jars;
    this.load = startHadoopLoadClient(testbed, jars);
  }

  /**
   * Starts the namenode and the client.
   * @param disks those of each datanode. Each block has a replica on every datanode
   * @param files the namespace begins with this many files of bench/src/scale, each with one block
   */
  static async start(
    testbed: Testbed,
    peer: BenchmarkedSystemName,
    disks: readonly (readonly EmulatedDisk[])[],
    files = 0,
  ): Promise<DiskBenchCluster> {
    const address = async (): Promise<string> => `127.0.0.1:${await findFreePort()}`;
    const nameDirectory = join(testbed.directory, 'name');
    const settings = {
      ...COMMON,
      ...APACHE_MODES.get(peer.name),
      'fs.defaultFS': `hdfs://${await address()}`,
      'hadoop.tmp.dir': testbed.subdirectory('tmp'),
      'dfs.namenode.name.dir': `file://${nameDirectory}`,
      'dfs.namenode.http-address': await address(),
      'dfs.replication': disks.length,
    };
    const datanodes: HadoopSettings[] = [];
    for (const own of disks) {
      datanodes.push({
        'dfs.datanode.data.dir': own.map(({ mountPoint }) => join(mountPoint, 'data')).join(),
        'dfs.datanode.address': await address(),
        'dfs.datanode.http.address': await address(),
        'dfs.datanode.ipc.address': await address(),
      });
    }
    const conf = writeConfiguration(testbed, settings);
    const cluster = new DiskBenchCluster(testbed, peer, settings, datanodes, await hadoopClassPath(conf));
    if (files > 0) await writeNameDirectory(nameDirectory, files);
    else if (cluster.isApache) await cluster.runApache(APACHE_MAIN_CLASSES.namenode, '-format', '-nonInteractive');
    await cluster.startDaemon('namenode', 'namenode', conf, files > 0 && !cluster.isApache ? ['--adopt'] : []);
    return cluster;
  }

  get isApache(): boolean {
    return APACHE_MODES.has(this.peer.name);
  }

  /** hdfs://HOST:PORT */
  get uri(): string {
    return String(this.settings['fs.defaultFS']);
  }

  /** Starts the datanodes with additional settings, and waits until the request `probe` succeeds. */
  async startDatanodes(settings: HadoopSettings, probe = 'write name=/probe length=1000 count=1'): Promise<void> {
    const started: ChildProcess[] = [];
    for (const [at, own] of this.datanodes.entries()) {
      const conf = writeConfiguration(this.testbed, { ...this.settings, ...own, ...settings }, `conf${at}`);
      started.push(await this.startDaemon('datanode', `datanode${at}`, conf, []));
    }
    for (const deadlineMs = performance.now() + START_TIMEOUT_MS; ; await sleep(POLL_MS)) {
      for (const [name, daemon] of this.daemons) if (hasExited(daemon)) throw this.testbed.exitError(name);
      try {
        await this.load(probe);
        break;
      } catch (error) {
        if (!(error instanceof ChildRequestFailed) || performance.now() > deadlineMs) throw error;
      }
    }
    if (this.isApache && !readFileSync(`/proc/${started[0]!.pid}/maps`, 'utf8').includes('libhadoop.so')) {
      throw new Error('Apache runs without libhadoop.so');
    }
  }

  async killDatanodes(): Promise<void> {
    for (const [name, daemon] of this.daemons) {
      if (name === 'namenode') continue;
      daemon.kill('SIGKILL');
      await waitForExit(daemon);
    }
  }

  /** Stops the datanodes in the way that makes their next start fastest. Apache saves no replica map on SIGTERM. */
  async stopDatanodes(): Promise<void> {
    for (const [at, own] of this.datanodes.entries()) {
      const datanode = this.daemons.get(`datanode${at}`)!;
      const ipc = String(own['dfs.datanode.ipc.address']);
      if (this.isApache)
        await this.runApache('org.apache.hadoop.hdfs.tools.DFSAdmin', '-shutdownDatanode', ipc, 'upgrade');
      else datanode.kill('SIGTERM');
      await waitForExit(datanode);
      if (datanode.exitCode !== 0) throw this.testbed.exitError(`datanode${at}`);
    }
  }

  private async startDaemon(
    kind: keyof typeof APACHE_MAIN_CLASSES,
    name: string,
    conf: string,
    args: readonly string[],
  ): Promise<ChildProcess> {
    const command = this.isApache
      ? [...this.java(await hadoopClassPath(conf)), APACHE_MAIN_CLASSES[kind]]
      : [...(await rfsCommand(this.peer)), kind, '--conf', conf];
    const daemon = this.testbed.start(name, [...command, ...args]);
    this.daemons.set(name, daemon);
    return daemon;
  }

  private async runApache(...args: string[]): Promise<void> {
    const tool = this.testbed.start('tool', [...this.java(this.jars), '-XX:TieredStopAtLevel=1', ...args]);
    await waitForExit(tool);
    if (tool.exitCode !== 0) throw this.testbed.exitError('tool');
  }

  private java(jars: string): string[] {
    return ['java', '-Xmx1500m', '-cp', jars];
  }
}

/** Starts Hadoop's client with the class path `jars`. Returns a function that runs a request of bench/java/DiskLoad.java. */
export function startHadoopLoadClient(testbed: Testbed, jars: string): (request: string) => Promise<DiskLoadResult> {
  return testbed.startCoprocess('client', ['java', '-Xmx1500m', '-cp', jars, '-XX:TieredStopAtLevel=1', LOAD]);
}

/** Returns the directory. Each file is replaced in one step, because a program may be starting. */
export function writeConfiguration(testbed: Testbed, settings: HadoopSettings, subdirectory = 'conf'): string {
  const directory = testbed.subdirectory(subdirectory);
  const properties = Object.entries(settings).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>\n`,
  );
  for (const file of ['core-site.xml', 'hdfs-site.xml']) {
    writeFileSync(join(directory, 'new'), `<configuration>\n${properties.join('')}</configuration>\n`);
    renameSync(join(directory, 'new'), join(directory, file));
  }
  return directory;
}

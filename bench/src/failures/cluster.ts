import { type ChildProcess, execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { RECOMMENDED_CLIENT_PROPERTIES } from '@rfs/cli/cluster';
import {
  APACHE_MAIN_CLASSES,
  type HadoopSettings,
  hasExited,
  type Testbed,
  waitForExit,
  writeConfiguration,
} from '../disks/index.js';
import { type BenchmarkedSystemName, hadoopClassPath, rfsCommand, runProgram, sleep } from '../peers/index.js';

const HOSTS = resolve(import.meta.dirname, '../../../tools/testing/clients/hosts/hosts.sh');
const START_TIMEOUT_MS = 240_000;
const POLL_MS = 500;
/** Three heartbeats are the default of `dfs.namenode.stale.datanode.minimum.interval`. */
const APACHE_TUNING: HadoopSettings = {
  'dfs.namenode.avoid.read.stale.datanode': true,
  'dfs.namenode.avoid.write.stale.datanode': true,
  'dfs.namenode.stale.datanode.interval': 9000,
};

/** Whether a client has Hadoop's default settings, those of docs/use/clients.md#recommended-client-configuration, or also its timeout for batch jobs. */
export type ClientSettings = 'default' | 'recommended' | 'batch';

/** A cluster with an installed cluster's defaults. Each daemon has a network host, and all clients share another one. */
export class HostCluster {
  readonly datanodes: readonly string[];
  private readonly namenodes: readonly string[];
  private readonly testbed: Testbed;
  private readonly peer: BenchmarkedSystemName;
  private readonly daemons = new Map<string, ChildProcess>();

  /** @param namenodes more than one only for rfs */
  constructor(testbed: Testbed, peer: BenchmarkedSystemName, datanodes: number, namenodes: number) {
    const names = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}${index + 1}`);
    this.testbed = testbed;
    this.peer = peer;
    this.datanodes = names('dn', datanodes);
    this.namenodes = names('nn', namenodes);
  }

  get isApache(): boolean {
    return this.peer.name === 'apache';
  }

  /** Resolves when all namenodes know all datanodes. Needs root. */
  async start(): Promise<void> {
    const servers = [...this.namenodes, ...this.datanodes];
    this.testbed.defer(() => execFileSync('env', this.hostsArguments('down')));
    execFileSync('env', this.hostsArguments('up', ...servers, 'client'));
    this.writeConfigurations(servers);
    if (this.isApache) await this.run('nn1', await this.java('nn1', APACHE_MAIN_CLASSES.namenode, '-format'));
    await this.startDaemon('nn1', ...(this.namenodes.length > 1 ? ['--bootstrap'] : []));
    for (const host of servers.slice(1)) await this.startDaemon(host);
    await this.awaitHeartbeats();
  }

  /** Stops a daemon's process with SIGSTOP until `work` has ended. Its kernel still accepts connections. */
  async whileFrozen<T>(host: string, work: () => Promise<T>): Promise<T> {
    const daemon = this.daemons.get(host)!;
    daemon.kill('SIGSTOP');
    return work().finally(() => daemon.kill('SIGCONT'));
  }

  /** Restarts a datanode by the documented procedure of its system. */
  async restartDatanode(host: string): Promise<void> {
    const daemon = this.daemons.get(host)!;
    if (this.isApache) {
      const shutdown = ['org.apache.hadoop.hdfs.tools.DFSAdmin', '-shutdownDatanode', `${host}:9867`, 'upgrade'];
      await this.run('default', await this.java('default', ...shutdown));
    } else {
      await this.runRfs('ok-to-stop', '--wait', '--datanode', host);
      daemon.kill('SIGTERM');
    }
    await waitForExit(daemon);
    await this.startDaemon(host);
    await this.awaitHeartbeats();
  }

  /** Runs an `rfs` command on the clients' host, and throws if it fails. */
  async runRfs(...args: string[]): Promise<void> {
    await this.run('recommended', [...(await rfsCommand(this.peer)), ...args]);
  }

  /** Starts a program on the clients' host: see {@link Testbed.startCoprocess}. */
  startClient<Response>(settings: ClientSettings, command: readonly string[]): (request: string) => Promise<Response> {
    return this.testbed.startCoprocess(settings, ['env', ...this.onHost(settings, command)]);
  }

  /** @param role a daemon's host, or the settings of a client */
  async java(role: string, ...args: string[]): Promise<string[]> {
    const classes = await hadoopClassPath(this.testbed.subdirectory(`conf/${role}`));
    // No scene is limited by the speed of Java code, and these flags shorten a restart.
    return ['java', '-Xmx500m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classes, ...args];
  }

  private writeConfigurations(servers: readonly string[]): void {
    const { testbed, namenodes } = this;
    const secretFile = join(testbed.directory, 'secret');
    writeFileSync(secretFile, randomBytes(32).toString('hex'), { mode: 0o600 });
    const addresses: HadoopSettings =
      namenodes.length === 1
        ? { 'fs.defaultFS': 'hdfs://nn1:8020' }
        : {
            'fs.defaultFS': 'hdfs://bench',
            'dfs.nameservices': 'bench',
            'dfs.ha.namenodes.bench': namenodes.join(),
            'dfs.client.failover.proxy.provider.bench':
              'org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider',
            'dfs.client.failover.random.order': false,
            ...Object.fromEntries(namenodes.map((host) => [`dfs.namenode.rpc-address.bench.${host}`, `${host}:8020`])),
          };
    writeConfiguration(testbed, addresses, 'conf/default');
    writeConfiguration(testbed, { ...RECOMMENDED_CLIENT_PROPERTIES, ...addresses }, 'conf/recommended');
    const batch = { ...RECOMMENDED_CLIENT_PROPERTIES, 'dfs.client.socket-timeout': 10_000 };
    writeConfiguration(testbed, { ...batch, ...addresses }, 'conf/batch');
    const common = { ...addresses, ...(this.isApache ? APACHE_TUNING : { 'rfs.cluster.secret-file': secretFile }) };
    for (const host of servers) {
      const directories = {
        'dfs.namenode.name.dir': `file://${testbed.directory}/${host}/name`,
        'dfs.datanode.data.dir': `file://${testbed.directory}/${host}/data`,
      };
      writeConfiguration(testbed, { ...common, ...directories }, `conf/${host}`);
    }
  }

  private async startDaemon(host: string, ...args: string[]): Promise<void> {
    const kind = this.namenodes.includes(host) ? 'namenode' : 'datanode';
    const command = this.isApache
      ? await this.java(host, APACHE_MAIN_CLASSES[kind])
      : [...(await rfsCommand(this.peer)), kind];
    this.daemons.set(host, this.testbed.start(host, ['env', ...this.onHost(host, [...command, ...args])]));
  }

  /** Waits until each namenode has received a heartbeat from each datanode after this call began. */
  private async awaitHeartbeats(): Promise<void> {
    const startMs = performance.now();
    for (const namenode of this.namenodes) {
      for (; ; await sleep(POLL_MS)) {
        for (const [host, daemon] of this.daemons) if (hasExited(daemon)) throw this.testbed.exitError(host);
        const elapsedMs = performance.now() - startMs;
        if (elapsedMs > START_TIMEOUT_MS) throw new Error(`${namenode} lacks datanodes after ${START_TIMEOUT_MS} ms`);
        const ages = await this.heartbeatAgesMs(namenode);
        if (ages.filter((ageMs) => ageMs < elapsedMs).length === this.datanodes.length) break;
      }
    }
  }

  /** Upper bounds, for the datanodes that have reported their disks. Empty while the namenode starts. */
  private async heartbeatAgesMs(namenode: string): Promise<number[]> {
    const url = `http://${namenode}:9870/jmx?qry=Hadoop:service=NameNode,name=NameNodeInfo`;
    const json = await this.run('default', ['sh', '-c', `curl --silent --fail '${url}' || echo '{"beans":[]}'`]);
    const [bean] = (JSON.parse(json) as { beans: { LiveNodes?: string }[] }).beans;
    return Object.values<{ lastContact: number; capacity: number }>(JSON.parse(bean?.LiveNodes ?? '{}'))
      .filter(({ capacity }) => capacity > 0)
      .map(({ lastContact }) => (lastContact + 1) * 1000);
  }

  private run(role: string, command: readonly string[]): Promise<string> {
    return runProgram('env', this.onHost(role, command), join(this.testbed.directory, 'tool.log')).catch(() => {
      throw this.testbed.exitError('tool');
    });
  }

  /** The arguments of `env` that run a command with a role's host and configuration. */
  private onHost(role: string, command: readonly string[]): string[] {
    const host = [...this.namenodes, ...this.datanodes].includes(role) ? role : 'client';
    return [`HOSTS_CONF=${this.testbed.subdirectory(`conf/${role}`)}`, ...this.hostsArguments('on', host, ...command)];
  }

  private hostsArguments(...args: string[]): string[] {
    return [`HOSTS_DIR=${this.testbed.directory}`, 'bash', HOSTS, ...args];
  }
}

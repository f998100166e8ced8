import type { ChildProcess } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { APACHE_MAIN_CLASSES, type HadoopSettings, type Testbed, writeConfiguration } from '../disks/index.js';
import type { FakeDatanode, FakeDatanodeFleet } from '../fake-datanodes/index.js';
import { getFileInfoCall } from '../operations/index.js';
import { hadoopClassPath, rfsCommand } from '../peers/index.js';
import { type FsImageShape, RestartableDaemon, writeNameDirectory } from '../scale/index.js';
import type { ScenarioRun, SystemUnderTest } from './scenario.js';

/** The only deviations from the defaults. They shorten waits that no scene measures. */
const COMMON: HadoopSettings = {
  'dfs.namenode.datanode.registration.ip-hostname-check': false,
  // A datanode is dead after 31 s, and not after ten minutes.
  'dfs.namenode.heartbeat.recheck-interval': 500,
  'dfs.namenode.decommission.interval': 3,
  // The scenes end the safe mode themselves, when all datanodes have reported.
  'dfs.namenode.safemode.extension': 600_000,
};

export interface NamenodeClusterOptions extends FsImageShape {
  readonly files: number;
  /** The datanodes whose racks and names the namenodes get. */
  readonly fleet?: FakeDatanodeFleet;
  readonly settings?: HadoopSettings;
  /** Three namenodes instead of one. Only for rfs. */
  readonly isReplicated?: boolean;
}

/** Real namenodes of one system, started on a generated image. */
export class NamenodeCluster {
  /** The members that run, with the leader first. */
  private readonly namenodes: RestartableDaemon[];
  private readonly members: readonly RestartableDaemon[];
  private readonly testbed: Testbed;
  private readonly system: SystemUnderTest;
  readonly settings: HadoopSettings;

  private constructor({ testbed, system, settings }: ScenarioRun, options: NamenodeClusterOptions) {
    this.testbed = testbed;
    this.system = system;
    this.members = Array.from(
      { length: options.isReplicated ? 3 : 1 },
      (_, at) => new RestartableDaemon(this.path(`nn${at}.log`)),
    );
    this.namenodes = [...this.members];
    const datanodes = options.fleet?.datanodes ?? [];
    const racks = datanodes.map(({ host, link }) => `${host} /rack-${link.rack}`);
    this.writeLines('hosts', [
      `127.0.0.1 localhost ${hostname()}`,
      ...datanodes.map(({ host }, at) => `${host} datanode-${at}`),
    ]);
    this.settings = {
      ...COMMON,
      'fs.defaultFS': `hdfs://${this.leader.rpc}`,
      'hadoop.tmp.dir': testbed.subdirectory('tmp'),
      'net.topology.node.switch.mapping.impl': 'org.apache.hadoop.net.TableMapping',
      'net.topology.table.file.name': this.writeLines('racks', racks),
      'dfs.hosts.exclude': this.writeLines('excluded', []),
      // On a busy machine, the default timeout would cause elections.
      ...(options.isReplicated && {
        'rfs.raft.peers': this.members.map(({ rpc }) => rpc).join(),
        'rfs.raft.election-timeout': '5s',
      }),
      ...options.settings,
      ...settings,
    };
    testbed.defer(() => {
      options.fleet?.stop();
      for (const member of this.members) void member.kill();
    });
  }

  /** Resolves when all namenodes respond. They are in safe mode, and the fleet is not connected. */
  static async start(run: ScenarioRun, options: NamenodeClusterOptions): Promise<NamenodeCluster> {
    const cluster = new NamenodeCluster(run, options);
    await writeNameDirectory(cluster.nameDirectoryOf(cluster.leader), options.files, options);
    await cluster.startNamenode(cluster.leader, run.system.isApache ? [] : ['--adopt']);
    const secretOf = (member: RestartableDaemon): string => join(cluster.nameDirectoryOf(member), 'cluster-secret');
    for (const member of cluster.members.slice(1)) {
      copyFileSync(secretOf(cluster.leader), secretOf(member));
      await cluster.startNamenode(member);
    }
    return cluster;
  }

  get leader(): RestartableDaemon {
    return this.namenodes[0]!;
  }

  /** Starts a namenode that is not running, and waits until it responds. */
  async startNamenode(namenode: RestartableDaemon, flags: readonly string[] = []): Promise<void> {
    const command = await this.command('namenode', `nn${this.members.indexOf(namenode)}`, {
      'dfs.namenode.name.dir': `file://${this.nameDirectoryOf(namenode)}`,
      'dfs.namenode.rpc-address': namenode.rpc,
      'dfs.namenode.http-address': namenode.http,
    });
    namenode.start([...command, ...flags]);
    await namenode.until(() => namenode.call(getFileInfoCall('/')));
  }

  /** Starts a real datanode, without waiting for it. */
  async startDatanode(name: string, directory: string): Promise<ChildProcess> {
    const command = await this.command('datanode', name, {
      'dfs.datanode.data.dir': directory,
      'dfs.datanode.hostname': '127.0.0.1',
      'dfs.datanode.address': '127.0.0.1:0',
      'dfs.datanode.http.address': '127.0.0.1:0',
      'dfs.datanode.ipc.address': '127.0.0.1:0',
    });
    return this.testbed.start(name, command);
  }

  /** Connects the fleet, waits for its full reports, and ends the safe mode. */
  async connect(fleet: FakeDatanodeFleet): Promise<void> {
    for (const { rpc } of this.namenodes) fleet.connect(rpc);
    await this.leader.until(() => fleet.haveReported());
    await this.leaveSafeMode();
  }

  async leaveSafeMode(): Promise<void> {
    const message = { action: SafeModeActionProto.SAFEMODE_LEAVE, checked: false };
    for (const namenode of this.namenodes) await namenode.call({ method: 'setSafeMode', message });
  }

  async decommission({ host }: FakeDatanode): Promise<void> {
    this.writeLines('excluded', [host]);
    for (const namenode of this.namenodes) await namenode.call({ method: 'refreshNodes', message: {} });
  }

  /** Kills the leader, and waits until another namenode leads. */
  async failOver(): Promise<void> {
    await this.findLeader();
    await this.namenodes.shift()!.kill();
    await this.findLeader();
  }

  private findLeader(): Promise<void> {
    return this.leader.until(async () => {
      const { State } = await this.leader.bean<{ State: string }>('Hadoop:service=NameNode,name=NameNodeStatus');
      if (State !== 'active') this.namenodes.push(this.namenodes.shift()!);
      return State === 'active';
    });
  }

  private async command(
    kind: keyof typeof APACHE_MAIN_CLASSES,
    name: string,
    settings: HadoopSettings,
  ): Promise<string[]> {
    const conf = writeConfiguration(this.testbed, { ...this.settings, ...settings }, `${name}-conf`);
    if (!this.system.isApache) return [...(await rfsCommand(this.system)), kind, '--conf', conf];
    const heap = kind === 'namenode' ? ['-Xms1g', '-Xmx2g'] : ['-Xmx500m'];
    return [
      'java',
      ...heap,
      `-Djdk.net.hosts.file=${this.path('hosts')}`,
      '-cp',
      await hadoopClassPath(conf),
      APACHE_MAIN_CLASSES[kind],
    ];
  }

  private nameDirectoryOf(namenode: RestartableDaemon): string {
    return this.testbed.subdirectory(`nn${this.members.indexOf(namenode)}`);
  }

  private path(name: string): string {
    return join(this.testbed.directory, name);
  }

  /** Returns the path of the file. */
  private writeLines(name: string, lines: readonly string[]): string {
    writeFileSync(this.path(name), lines.map((line) => `${line}\n`).join(''));
    return this.path(name);
  }
}

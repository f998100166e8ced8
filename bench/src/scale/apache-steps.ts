import type { ChildProcess } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { hadoopClassPath, runProgram } from '../peers/index.js';
import { writeNameDirectory } from './image.js';
import { DATANODE_COUNT, datanodeLoopbackAddress } from './layout.js';
import { waitForFreeResources } from './machine.js';
import { PhaseMeter } from './meter.js';
import { commonSettings, MeasuredNamenode, type ScaleBenchSteps, type ScaleOptions } from './namenode.js';

/** Apache needs about 300 bytes for a file with a block, and room for its collector. */
const HEAP_BYTES_PER_FILE = 400;
const MIN_HEAP_BYTES = 1e9;
const IMAGE_BYTES_PER_FILE = 80;
const LOG4J = [
  'log4j.rootLogger=WARN,out',
  'log4j.appender.out=org.apache.log4j.ConsoleAppender',
  'log4j.appender.out.layout=org.apache.log4j.SimpleLayout',
];

/** The steps with one namenode of Apache HDFS. A standby would halve the number of files that fit. */
export class ApacheScaleSteps implements ScaleBenchSteps {
  readonly steps = {
    'apache-restart': (meter: PhaseMeter) => this.restart(meter),
    'apache-fsck': (meter: PhaseMeter) => this.fsck(meter),
    'apache-rack': (meter: PhaseMeter) => this.loseRack(meter),
  };
  private readonly directory: string;
  private readonly logs: string;
  private readonly files: number;
  private readonly endMs: number;
  private readonly namenode: MeasuredNamenode;

  constructor({ directory, logs, files, endMs }: ScaleOptions) {
    this.endMs = endMs;
    this.directory = directory;
    this.logs = logs;
    this.files = files;
    this.namenode = new MeasuredNamenode(files, join(logs, 'apache.log'));
  }

  stop(): Promise<void> {
    return this.namenode.kill();
  }

  private async restart(meter: PhaseMeter): Promise<void> {
    const { namenode, files, directory } = this;
    const heapBytes = MIN_HEAP_BYTES + HEAP_BYTES_PER_FILE * files;
    await this.stop();
    rmSync(directory, { recursive: true, force: true });
    await waitForFreeResources(this.logs, { diskBytes: IMAGE_BYTES_PER_FILE * files, memoryBytes: heapBytes });
    await writeNameDirectory(join(directory, 'name'), files);
    const words = await this.commandLine(heapBytes);
    namenode.prepareDatanodes();
    await meter.startClient(namenode.rpc);
    await meter.phase('start: first response', () => {
      meter.watch(namenode.start(words));
      return namenode.untilItAnswers();
    });
    await meter.phase('... all locations are known', () => {
      namenode.connectDatanodes();
      return namenode.untilReported();
    });
    await meter.phase('... first change, after the safe mode', () => namenode.untilItChanges());
    meter.facts['heap, GB'] = heapBytes / 1e9;
  }

  private async fsck(meter: PhaseMeter): Promise<void> {
    await this.watch(meter);
    await this.namenode.fsck(meter, this.endMs);
  }

  private async loseRack(meter: PhaseMeter): Promise<void> {
    const { pid } = await this.watch(meter);
    await this.namenode.loseRack(meter, 'apache');
    await runProgram('jcmd', [String(pid), 'GC.run']);
    const { HeapMemoryUsage } = await this.namenode.bean<{ HeapMemoryUsage: { used: number } }>(
      'java.lang:type=Memory',
    );
    meter.facts['heap in use after a full collection, GB'] = HeapMemoryUsage.used / 1e9;
    await this.stop();
  }

  /** Starts the namenode unless it runs. */
  private async watch(meter: PhaseMeter): Promise<ChildProcess> {
    if (this.namenode.process === undefined) {
      const unused = new PhaseMeter(this.files);
      await this.restart(unused).finally(() => unused.close());
    }
    const child = this.namenode.process as ChildProcess;
    await meter.startClient(this.namenode.rpc);
    meter.watch(child);
    return child;
  }

  private async commandLine(heapBytes: number): Promise<string[]> {
    const { directory, namenode } = this;
    // The namenode looks up the name of each datanode.
    const hosts = Array.from(
      { length: DATANODE_COUNT },
      (_, index) => `${datanodeLoopbackAddress(index)} datanode-${index}`,
    );
    writeFileSync(join(directory, 'hosts'), [`127.0.0.1 localhost ${hostname()}`, ...hosts, ''].join('\n'));
    writeFileSync(join(directory, 'log4j.properties'), LOG4J.join('\n'));
    const settings = [
      ...commonSettings(directory),
      `fs.defaultFS=hdfs://${namenode.rpc}`,
      `dfs.namenode.http-address=${namenode.http}`,
      `dfs.namenode.name.dir=${join(directory, 'name')}`,
    ];
    const heap = `${Math.ceil(heapBytes / 2 ** 20)}m`;
    return [
      ...['java', `-Xms${heap}`, `-Xmx${heap}`, '-XX:+UseG1GC', `-Djdk.net.hosts.file=${join(directory, 'hosts')}`],
      ...['-cp', await hadoopClassPath(directory), 'org.apache.hadoop.hdfs.server.namenode.NameNode'],
      ...settings.flatMap((setting) => ['-D', setting]),
    ];
  }
}

import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import { type ClusterDescription, killHard, NamenodeProcess, ProcessCluster, until } from '../cluster/index.js';
import { AcknowledgedLoad, CrashTolerantNamenodeClient } from '../load/index.js';
import { diffRecordedDirectory, writeCrashImage } from './image-directory.js';
import { KEEP_UNSYNCED_WRITES, randomPowerLossModel } from './power-loss-model.js';
import { RecordedDisk } from './recorded-disk.js';
import { type DiskRecordingOptions, diskRecorderEnvironment } from './recorder.js';
import { printCheckResult } from './report.js';

type Namenode = ClusterDescription['namenodes'][number];

const PATHS = 1500;
const SETTINGS = [
  'rfs.journal.retained.bytes=0',
  'rfs.journal.segment.bytes=64k',
  'rfs.journal.compaction.interval=500ms',
];

/**
 * A namenode without its directory joins a group whose journals were cut, so it must fetch a complete state. It is killed
 * after a certain record of its disk operations. Then it is started again on what the kill, or a power loss, leaves on
 * disk. It must catch up and have everything that was acknowledged.
 */
export async function checkPowerLossDuringJoin(
  recorder: string,
  work: string,
  rounds: number,
  seed: string,
): Promise<void> {
  const words = SETTINGS.flatMap((setting) => ['-D', setting]);
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '0', '--no-restart', ...words);
  try {
    const joins = new Joins(cluster, recorder, work);
    await joins.begin();
    const records = await joins.whole();
    const random = seededRandom(`${seed}/joins`);
    for (let round = 1; round <= rounds; round++) {
      await joins.broken(round, 1 + random.below(records), random);
    }
    joins.close();
  } finally {
    await cluster.stop();
  }
}

class Joins {
  private readonly recorder: string;
  private readonly work: string;
  private readonly leader: Namenode;
  private readonly joiner: Namenode;
  private readonly caller: CrashTolerantNamenodeClient;
  private readonly load: AcknowledgedLoad;

  constructor(cluster: ProcessCluster, recorder: string, work: string) {
    const { namenodes } = cluster.description;
    this.recorder = recorder;
    this.work = work;
    this.leader = namenodes.find(({ state }) => state === 'active') as Namenode;
    this.joiner = namenodes.find(({ state }) => state !== 'active') as Namenode;
    this.caller = new CrashTolerantNamenodeClient(this.leader.rpc);
    this.load = new AcknowledgedLoad(this.caller, '/load');
  }

  /**
   * Fills the namespace until the beginning of the leader’s journal is cut. Then kills the namenode that is to join.
   */
  async begin(): Promise<void> {
    const { leader, load } = this;
    const journal = join(leader.dir, 'name/journal');
    const first = readdirSync(journal).sort()[0];
    const working = load.run();
    await until('enough is acknowledged', () => load.acknowledged >= PATHS);
    load.stop();
    await working;
    await until('the journal is cut', () => readdirSync(journal).sort()[0] !== first);
    killHard(this.joiner.pid);
  }

  /** Joins without a failure. Returns the number of records. */
  async whole(): Promise<number> {
    const recorded = this.record('whole');
    const { disk } = recorded;
    const wrong = await this.catchesUp(this.start(disk, diskRecorderEnvironment(recorded)));
    if (!readdirSync(join(disk, 'name')).includes('installed-state')) wrong.push('it fetched no state');
    const model = modelOf(recorded);
    wrong.push(...diffRecordedDirectory(disk, model.root));
    printCheckResult(`a namenode without a directory fetches a state: ${model.records} records`, wrong);
    return model.records;
  }

  /** Interrupts a join after record number `killAt`. Every second round is a power loss. */
  async broken(round: number, killAt: number, random: Random): Promise<void> {
    const powerLoss = round % 2 === 0;
    const recorded = { ...this.record(String(round)), killAt };
    const killed = this.start(recorded.disk, diskRecorderEnvironment(recorded));
    // A join with fewer records than the first one is not killed by the recorder.
    await Promise.race([killed.ended, this.caughtUp(killed)]);
    await killed.end('SIGKILL');
    const image = join(this.work, `join-${round}`, 'image');
    writeCrashImage(
      image,
      modelOf(recorded).root,
      random,
      powerLoss ? randomPowerLossModel(random) : KEEP_UNSYNCED_WRITES,
    );
    const wrong = await this.catchesUp(this.start(image));
    const how = powerLoss ? 'power loss' : 'kill -9';
    printCheckResult(`${how} at record ${killAt} of a join: it catches up, nothing is lost`, wrong);
  }

  close(): void {
    this.caller.close();
  }

  private record(name: string): DiskRecordingOptions {
    const directory = join(this.work, `join-${name}`);
    const disk = join(directory, 'disk');
    mkdirSync(disk, { recursive: true });
    return { recorder: this.recorder, disk, record: join(directory, 'record') };
  }

  private start(disk: string, environment?: Readonly<Record<string, string>>): NamenodeProcess {
    const words = ['--conf', join(this.joiner.dir, 'conf'), '--name-dir', `file://${disk}/name`];
    return new NamenodeProcess(words, environment);
  }

  /** Waits until the namenode has caught up, checks it and kills it. Returns what was wrong. */
  private async catchesUp(namenode: NamenodeProcess): Promise<string[]> {
    await namenode.rpc();
    await this.caughtUp(namenode);
    const own = new CrashTolerantNamenodeClient(this.joiner.rpc);
    const missing = await this.load.missing(own);
    own.close();
    await namenode.end('SIGKILL');
    return [...missing, ...namenode.complaints];
  }

  private caughtUp(namenode: NamenodeProcess): Promise<void> {
    const { joiner, leader } = this;
    return until('it has caught up', async () => {
      return namenode.isGone || (await applied(joiner.http)) >= (await applied(leader.http));
    });
  }
}

/** The disk as it was at the end of a record; also has the number of records. */
function modelOf({ record, disk }: DiskRecordingOptions): RecordedDisk {
  const bytes = readFileSync(record);
  const model = new RecordedDisk(bytes, disk);
  model.advance(bytes.length);
  return model;
}

/** Index of the last entry that a namenode has applied; -1 when it does not answer. */
async function applied(http: string): Promise<number> {
  const text = await fetch(`http://${http}/metrics`).then(
    (reply) => reply.text(),
    () => '',
  );
  return Number(/^rfs_applied_index (\d+)$/m.exec(text)?.[1] ?? -1);
}

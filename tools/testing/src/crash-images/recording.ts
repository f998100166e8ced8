import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { NamenodeProcess, until } from '../cluster/index.js';
import { AcknowledgedLoad, CrashTolerantNamenodeClient } from '../load/index.js';
import { LoadHistory } from './load-history.js';
import { type DiskRecordingOptions, diskRecorderEnvironment } from './recorder.js';

const WORDS = [
  ...['--rpc-address', '127.0.0.1:0', '--http-address', '127.0.0.1:0'],
  // Makes the store commit often and the journal begin many segments, even in a short run.
  ...['-D', 'rfs.namenode.store.flush-interval=20ms', '-D', 'rfs.journal.compaction.interval=500ms'],
  ...['-D', 'rfs.journal.segment.bytes=65536', '-D', 'rfs.journal.retained.bytes=65536'],
];

/** Number of acknowledged changes in each run of the namenode process. */
const PER_LIFE = 600;
export const CRASH_WORKLOAD_DIRECTORY = '/load';

/** The record of a namenode. */
export interface NamenodeDiskRecording {
  /** The recorded directory. The namenode uses the directory `name` in it. */
  readonly disk: string;
  readonly record: string;
  readonly history: LoadHistory;
}

/**
 * Records one namenode under load in the directory `work`. It is killed, started again and shut down. In its last run, it
 * cuts the part of the journal that is durable in the store, and then it is killed again.
 * @param recorder the library made from `tools/testing/clients/disks/record_disk.c`
 */
export async function recordNamenodeDiskWrites(work: string, recorder: string): Promise<NamenodeDiskRecording> {
  const disk = join(work, 'disk');
  const record = join(work, 'record');
  mkdirSync(disk);
  const history = new LoadHistory(() => (existsSync(record) ? statSync(record).size : 0));
  const life = new Life({ disk, record, recorder }, history);
  await life.begin();
  const oldest = firstSegment(disk);
  await life.change(PER_LIFE);
  await life.end('SIGKILL');
  await life.begin();
  await life.change(PER_LIFE);
  await life.pause();
  await life.end('SIGTERM');
  await life.begin();
  await life.change(PER_LIFE);
  await life.pause();
  await until('the journal is cut', () => firstSegment(disk) !== oldest);
  await life.change(PER_LIFE);
  await life.end('SIGKILL');
  return { disk, record, history };
}

class Life {
  private readonly recorded: DiskRecordingOptions;
  private readonly history: LoadHistory;
  private process: NamenodeProcess | undefined;
  private caller: CrashTolerantNamenodeClient | undefined;
  private number = 0;
  private load: AcknowledgedLoad | undefined;
  private working: Promise<void> = Promise.resolve();

  constructor(recorded: DiskRecordingOptions, history: LoadHistory) {
    this.recorded = recorded;
    this.history = history;
  }

  async begin(): Promise<void> {
    const { recorded } = this;
    const words = ['--name-dir', `file://${join(recorded.disk, 'name')}`, ...WORDS];
    this.process = new NamenodeProcess(words, diskRecorderEnvironment(recorded));
    const caller = new CrashTolerantNamenodeClient(await this.process.rpc());
    await until('the namenode takes changes', () => caller.takesChanges());
    this.caller = caller;
  }

  /** Changes the namespace until `count` more paths have a known state. The load continues after that. */
  async change(count: number): Promise<void> {
    const load = new AcknowledgedLoad(
      this.caller as CrashTolerantNamenodeClient,
      `${CRASH_WORKLOAD_DIRECTORY}/${this.number++}`,
      this.history,
    );
    this.load = load;
    this.working = load.run();
    await until('enough is acknowledged', () => load.acknowledged >= count);
  }

  /** Stops the load and waits for the calls that are in flight. */
  async pause(): Promise<void> {
    this.load?.stop();
    await this.working;
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    await this.process?.end(signal);
    await this.working;
    this.caller?.close();
  }
}

function firstSegment(disk: string): string | undefined {
  return readdirSync(join(disk, 'name/journal')).sort()[0];
}

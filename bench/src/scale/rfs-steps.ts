import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { daemonNodeJsFlags, RFS_PROGRAM_PATH, readMetrics, runProgram, sleep } from '../peers/index.js';
import { writeNameDirectory } from './image.js';
import { FSIMAGE_PATH } from './layout.js';
import { startChild, waitForFreeResources } from './machine.js';
import { PhaseMeter } from './meter.js';
import { commonSettings, MeasuredNamenode, type ScaleBenchSteps, type ScaleOptions } from './namenode.js';

/** What a file takes, for the checks of the machine's room. */
const BYTES_PER_FILE = { image: 80, store: 195, importMemory: 36, memory: 70 };
const RFS = [process.execPath, ...daemonNodeJsFlags(), RFS_PROGRAM_PATH];
const IDLE_MS = 15_000;
/** A namenode reports the pauses of at least the last minute. */
const PAUSE_POLL_MS = 45_000;
/** This file exists from a clean stop of the first namenode until the next start. */
const STOPPED_CLEANLY = 'stopped-cleanly';

type MemberId = 'nn1' | 'nn2' | 'jn1';

/** The steps with rfs. The group begins with one namenode. The catch-up adds a journal node and a second namenode. */
export class RfsScaleSteps implements ScaleBenchSteps {
  readonly steps = {
    import: (meter: PhaseMeter) => this.import(meter),
    restart: (meter: PhaseMeter) => this.restart(meter),
    'catch-up': (meter: PhaseMeter) => this.catchUp(meter),
    failover: (meter: PhaseMeter) => this.failover(meter),
    backup: (meter: PhaseMeter) => this.backup(meter),
    fsck: (meter: PhaseMeter) => this.fsck(meter),
    'planned-restart': (meter: PhaseMeter) => this.plannedRestart(meter),
    rack: (meter: PhaseMeter) => this.loseRack(meter),
  };
  private readonly directory: string;
  private readonly logs: string;
  private readonly files: number;
  private readonly endMs: number;
  private readonly members: Readonly<Record<MemberId, MeasuredNamenode>>;
  private readonly longestPausesMs = new WeakMap<ChildProcess, number>();
  private leader: MeasuredNamenode;

  constructor({ directory, logs, files, endMs }: ScaleOptions) {
    this.endMs = endMs;
    this.directory = directory;
    this.logs = logs;
    this.files = files;
    const member = (id: MemberId) => new MeasuredNamenode(files, join(logs, `${id}.log`));
    this.members = {
      nn1: member('nn1'),
      nn2: member('nn2'),
      jn1: member('jn1'),
    };
    this.leader = this.members.nn1;
    // A member that is stopped or starting does not respond. `notePause` fails if that lasts.
    const poll = () =>
      Promise.allSettled([this.members.nn1, this.members.nn2].map((each) => this.longestPauseMs(each)));
    setInterval(poll, PAUSE_POLL_MS).unref();
  }

  async stop(): Promise<void> {
    await Promise.all(Object.values(this.members).map((member) => member.kill()));
  }

  private async import(meter: PhaseMeter): Promise<void> {
    const { files, directory } = this;
    const { image, store, importMemory } = BYTES_PER_FILE;
    await this.stop();
    rmSync(directory, { recursive: true, force: true });
    await waitForFreeResources(this.logs, { diskBytes: (image + store) * files, memoryBytes: importMemory * files });
    const name = join(directory, 'nn1');
    meter.facts['image, GB'] = (await writeNameDirectory(name, files)) / 1e9;
    const log = join(this.logs, 'import.log');
    await meter.phase('import', async () => {
      const child = startChild([...RFS, 'adopt', '--prepare', ...this.settingsOf('nn1')], log);
      meter.watch(child);
      if ((await once(child, 'exit'))[0] !== 0) throw new Error(`the import has failed. See ${log}`);
    });
    this.start('nn1', '--adopt');
    await this.members.nn1.untilItAnswers();
    await this.stop();
    rmSync(join(name, FSIMAGE_PATH));
    const storeBytes = statSync(join(name, 'store/data.mdb')).size;
    Object.assign(meter.facts, { 'store, GB': storeBytes / 1e9, 'store, bytes a file': storeBytes / files });
    writeFileSync(join(directory, 'imported'), '');
  }

  /** Starts the first namenode, and waits until it knows all locations. */
  private async startAfter(event: string, meter: PhaseMeter): Promise<void> {
    const { nn1 } = this.members;
    if (!existsSync(join(this.directory, 'imported'))) await this.unmeasured(this.steps.import);
    await this.stop();
    await waitForFreeResources(this.logs, { memoryBytes: BYTES_PER_FILE.memory * this.files });
    if (existsSync(join(this.directory, 'jn1'))) this.start('jn1');
    this.leader = nn1;
    nn1.prepareDatanodes();
    await meter.startClient(nn1.rpc);
    await meter.phase(`start after ${event}: first response`, () => {
      meter.watch(this.start('nn1'));
      return nn1.untilItAnswers();
    });
    await this.learnLocations(nn1, meter);
  }

  /** It ends with a clean stop, so a repetition needs no preparation. */
  private async plannedRestart(meter: PhaseMeter): Promise<void> {
    if (!existsSync(join(this.directory, STOPPED_CLEANLY))) {
      if (this.members.nn1.process === undefined) await this.unmeasured((unused) => this.startAfter('kill -9', unused));
      await this.stopCleanly();
    }
    await this.startAfter('a clean stop', meter);
    await this.notePause(this.members.nn1, meter, 'the planned restart');
    await meter.close();
    const startMs = performance.now();
    await this.stopCleanly();
    meter.facts['a clean stop, s'] = (performance.now() - startMs) / 1000;
  }

  private async stopCleanly(): Promise<void> {
    await this.members.nn1.terminate();
    await this.stop();
    writeFileSync(join(this.directory, STOPPED_CLEANLY), '');
  }

  private async restart(meter: PhaseMeter): Promise<void> {
    const { nn1 } = this.members;
    // This start consumes the saved block map.
    if (existsSync(join(this.directory, STOPPED_CLEANLY)))
      await this.unmeasured((unused) => this.startAfter('a clean stop', unused));
    await this.startAfter('kill -9', meter);
    await meter.phase('... first change, after the safe mode', () => nn1.untilItChanges());
    await meter.phase('... all blocks are checked', () => nn1.untilIdle());
    await meter.phase(`... ${IDLE_MS / 1000} s with heartbeats only`, () => sleep(IDLE_MS));
    await this.notePause(nn1, meter, 'the restart');
  }

  /** The backup is not kept, so no disk is measured. */
  private async backup(meter: PhaseMeter): Promise<void> {
    const { rpc, http } = await this.watchLeader(meter);
    const words = [...RFS, 'backup', '-fs', `hdfs://${rpc}`, '-D', `dfs.namenode.http-address=${http}`, '-'];
    // With 0, `timeout` has no limit. It ends with 124 at the limit.
    const seconds = Number.isFinite(this.endMs) ? Math.max(1, (this.endMs - Date.now()) / 1000) : 0;
    const script = `timeout ${seconds} "$@" | wc -c; echo $PIPESTATUS`;
    await meter.phase('backup into a pipe', async () => {
      const [bytes, status] = (await runProgram('bash', ['-c', script, 'bash', ...words])).split('\n');
      if (status !== '0' && status !== '124') throw new Error(`rfs backup exited with ${status}`);
      meter.facts[status === '0' ? 'backup, GB' : 'backup until it was broken off, GB'] = Number(bytes) / 1e9;
    });
    await this.notePause(this.leader, meter, 'the backup');
  }

  private async fsck(meter: PhaseMeter): Promise<void> {
    const leader = await this.watchLeader(meter);
    await leader.fsck(meter, this.endMs);
    await this.notePause(leader, meter, 'fsck');
  }

  /** The client is at the leader. */
  private async catchUp(meter: PhaseMeter): Promise<void> {
    const { nn1, nn2, jn1 } = this.members;
    await nn2.kill();
    rmSync(join(this.directory, 'nn2'), { recursive: true, force: true });
    if (nn1.process === undefined) await this.startIdleLeader();
    // The leader makes a copy of its store, and the new member fetches that.
    await waitForFreeResources(this.logs, {
      diskBytes: 2 * BYTES_PER_FILE.store * this.files,
      memoryBytes: BYTES_PER_FILE.memory * this.files,
    });
    if (jn1.process === undefined) this.join('jn1');
    await this.watchLeader(meter);
    const applied = async ({ http }: MeasuredNamenode): Promise<number> =>
      (await readMetrics(http))('rfs_applied_index');
    nn2.prepareDatanodes();
    const goal = await applied(nn1);
    await meter.phase('a new member: it has the namespace', () => {
      meter.watch(this.join('nn2'));
      return nn2.until(async () => (await applied(nn2)) >= goal);
    });
    await this.learnLocations(nn2, meter);
    await nn2.until(async () => (await readMetrics(nn2.http))('rfs_safe_mode') === 0);
    await this.notePause(nn1, meter, 'the catch-up');
    await this.notePause(nn2, meter, 'the catch-up, new member');
  }

  /** The client is at the namenode that takes over. */
  private async failover(meter: PhaseMeter): Promise<void> {
    const { nn1, nn2 } = this.members;
    if (nn1.process === undefined || nn2.process === undefined) await this.unmeasured(this.steps['catch-up']);
    await nn2.until(async () => (await this.voters()) === 3);
    const [victim, next] = (await readMetrics(nn1.http))('rfs_raft_is_leader') === 1 ? [nn1, nn2] : [nn2, nn1];
    this.leader = next;
    await this.watchLeader(meter);
    await sleep(1000);
    next.forgetReports();
    await meter.phase('kill -9 of the leader: first change', () => {
      void victim.kill();
      return next.untilItChanges(10);
    });
    await meter.phase('... all datanodes have reported again', () => next.untilReported());
    await meter.phase('... all blocks are checked', () => next.untilIdle());
    await this.notePause(next, meter, 'the failover, new leader');
  }

  private async loseRack(meter: PhaseMeter): Promise<void> {
    // A second namenode would not hear of the copies.
    if (this.leader !== this.members.nn2) await this.members.nn2.kill();
    const leader = await this.watchLeader(meter);
    await leader.loseRack(meter, 'rfs');
    await this.notePause(leader, meter, 'the loss of the rack');
    await this.stop();
  }

  private async startIdleLeader(): Promise<void> {
    await this.unmeasured((unused) => this.startAfter('a stop', unused));
    await this.leader.untilItChanges();
    await this.leader.untilIdle();
  }

  /** Starts a namenode if none leads. */
  private async watchLeader(meter: PhaseMeter): Promise<MeasuredNamenode> {
    if (this.leader.process === undefined) await this.startIdleLeader();
    await meter.startClient(this.leader.rpc);
    meter.watch(this.leader.process as ChildProcess);
    return this.leader;
  }

  private async learnLocations(namenode: MeasuredNamenode, meter: PhaseMeter): Promise<void> {
    await meter.phase('... all blocks are in the map', () => {
      namenode.connectDatanodes();
      return namenode.until(async () => (await readMetrics(namenode.http))('rfs_blocks') >= this.files);
    });
    await meter.phase('... all locations are known', () => namenode.untilReported());
  }

  private async notePause(member: MeasuredNamenode, meter: PhaseMeter, end: string): Promise<void> {
    meter.facts[`longest pause of the process up to the end of ${end}, ms`] = await this.longestPauseMs(member);
  }

  private async longestPauseMs({ http, process: child }: MeasuredNamenode): Promise<number> {
    if (child === undefined) return 0;
    const recentMs = 1000 * (await readMetrics(http))('rfs_event_loop_delay_max_seconds');
    const longestMs = Math.max(recentMs, this.longestPausesMs.get(child) ?? 0);
    this.longestPausesMs.set(child, longestMs);
    return longestMs;
  }

  private async voters(): Promise<number> {
    const words = [RFS_PROGRAM_PATH, 'haadmin', '-fs', `hdfs://${this.leader.rpc}`, '-status', '--json'];
    return (await runProgram(process.execPath, words)).match(/"votes": *true/g)?.length ?? 0;
  }

  /** Runs a step that another one needs. */
  private async unmeasured(step: (meter: PhaseMeter) => Promise<void>): Promise<void> {
    const meter = new PhaseMeter(this.files);
    await step(meter).finally(() => meter.close());
  }

  private join(id: MemberId): ChildProcess {
    mkdirSync(join(this.directory, id), { recursive: true });
    copyFileSync(join(this.directory, 'nn1/cluster-secret'), join(this.directory, id, 'cluster-secret'));
    return this.start(id);
  }

  private start(id: MemberId, ...flags: string[]): ChildProcess {
    rmSync(join(this.directory, STOPPED_CLEANLY), { force: true });
    return this.members[id].start([
      ...RFS,
      id === 'jn1' ? 'journalnode' : 'namenode',
      ...flags,
      ...this.settingsOf(id),
    ]);
  }

  private settingsOf(id: MemberId): string[] {
    const { rpc, http } = this.members[id];
    const settings = [
      ...commonSettings(this.directory),
      `dfs.namenode.name.dir=${join(this.directory, id)}`,
      `dfs.namenode.rpc-address=${rpc}`,
      `dfs.namenode.http-address=${http}`,
      // On a busy machine, the default would cause elections. A leader that ends is noticed by its connections.
      'rfs.raft.election-timeout=5s',
      `rfs.raft.peers=${Object.values(this.members).map((member) => member.rpc)}`,
    ];
    return settings.flatMap((setting) => ['-D', setting]);
  }
}

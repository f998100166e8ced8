import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@rfs/base/env';
import { EC_CONVERSIONS_DIRECTORY } from '@rfs/protocol/attributes';
import { DatanodeInfoProto_AdminState as AdminState } from '@rfs/protocol/messages';
import {
  type ClusterDescription,
  isProcessAlive,
  killHard,
  requestProcessStop,
  resumeProcess,
  runRfs,
  suspendProcess,
} from '../cluster/index.js';
import { pick } from './model.js';
import type { MixedWorkloadContext } from './run.js';

const KINDS = ['decommission', 'freeze', 'pause', 'stop', 'flip', 'kill', 'power', 'flip', 'lose'] as const;
const REPLICAS_AT_ONCE = 4;
/** A freeze must end by itself: curl waits without a timeout when WebHDFS redirects it to the frozen datanode. */
const MAX_FREEZE_MS = 90_000;
/** Three times rfs.conversion.grace, as workload.sh sets it. */
const ABANDONED_MS = 30_000;

/** Pauses end before and after a datanode is silent (6 s) and a client times out (8 s, as workload.sh sets it). */
const MAX_PAUSE_MS = 12_000;
/** The most bytes that an unfinished replica loses with the power. */
const MAX_UNSYNCED_BYTES = 6000;

interface Daemon {
  readonly id: string;
  readonly pid: number;
}

interface FlippedByte {
  readonly path: string;
  readonly inode: number;
  readonly position: number;
  readonly value: number;
}

/** The data files of a datanode's replicas, also of unfinished ones and of those in its trash. */
export function replicaFiles(directory: string): string[] {
  const entries = unlessMissing(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return replicaFiles(path);
    return /\/BP-.*\/(finalized|rbw|tmp|rfs-trash)\//.test(path) && !/\.meta$|rfs-digests|rfs-probe/.test(path)
      ? [path]
      : [];
  });
}

/**
 * The faults of one round. Except for pauses, they all hit one datanode, so they stay within the redundancy of every
 * file. Now and then a leader is ended too. `rfs up` restarts what has exited.
 */
export class FaultInjector {
  private readonly run: MixedWorkloadContext;
  private readonly random: Random;
  private readonly kind: (typeof KINDS)[number];
  private readonly victimIndex: number;
  private readonly flipped: FlippedByte[] = [];

  constructor(run: MixedWorkloadContext, random: Random) {
    this.run = run;
    this.random = random;
    this.kind = pick(random, KINDS);
    this.victimIndex = random.below(run.daemons.datanodes.length);
  }

  private get victim(): ClusterDescription['datanodes'][number] {
    return this.run.daemons.datanodes[this.victimIndex] as ClusterDescription['datanodes'][number];
  }

  /** Causes the faults until `shouldContinue` returns false. */
  async inject(shouldContinue: () => boolean): Promise<void> {
    const { kind, random, victim } = this;
    this.run.note(`round with ${kind}`, victim.id);
    if (kind === 'decommission') await this.exclude(victim.data);
    const freezes = kind === 'freeze' && isRunning(victim);
    if (freezes) suspendProcess(victim.pid);
    const timeout = setTimeout(() => freezes && resumeProcess(victim.pid), MAX_FREEZE_MS);
    try {
      while (shouldContinue()) {
        await this.run.pause(2000 + random.below(4000));
        if (random.below(this.run.isLong ? 3 : 8) === 0) await this.killLeader();
        if (kind === 'kill' || (!freezes && random.below(6) === 0)) this.kill('datanode', this.victim);
        if (kind === 'flip' || kind === 'lose') for (let n = 0; n < REPLICAS_AT_ONCE; n++) this.damageReplica();
        if (kind === 'pause') await this.pauseSome();
        if (kind === 'stop') await this.stopVictim();
        if (kind === 'power') this.cutPower();
      }
    } finally {
      clearTimeout(timeout);
      if (freezes) resumeProcess(victim.pid);
    }
  }

  /** Waits until the victim is decommissioned and takes it back, or until each flipped byte has been found and is gone. */
  async awaitRepair(): Promise<void> {
    const { run } = this;
    if (this.kind === 'decommission') {
      await run.eventually(async () => {
        const report = (await run.dfs.datanodeReport()).find(({ id }) => this.victim.data.endsWith(`:${id.xferPort}`));
        return report?.adminState === AdminState.DECOMMISSIONED ? undefined : `${this.victim.id} is not decommissioned`;
      });
      await this.exclude('');
    }
    await run.eventually(async () => {
      const left = this.flipped.find(isStillFlipped);
      if (left !== undefined) await this.removeAbandonedCopies();
      return left && `byte ${left.position} of ${left.path} is still flipped`;
    });
  }

  /** A conversion that was killed leaves an open copy. Its last block is not repaired before the lease has expired. */
  private async removeAbandonedCopies(): Promise<void> {
    const { dfs } = this.run;
    if ((await dfs.getFileInfo(EC_CONVERSIONS_DIRECTORY)) === undefined) return;
    for await (const { path, modifiedMs } of dfs.list(EC_CONVERSIONS_DIRECTORY)) {
      if (Date.now() - modifiedMs > ABANDONED_MS) await dfs.delete(path, false);
    }
  }

  /** A leader that is spared transfers its leadership instead. In a round with stops, it ends in order. */
  private async killLeader(): Promise<void> {
    const { namenodes } = this.run.daemons;
    const leaders = namenodes.filter(({ state }) => state === 'active');
    if (leaders.length === 0 || !namenodes.every(isRunning)) return;
    const leader = pick(this.random, leaders);
    if (!this.isSpared(leader) && this.kind !== 'stop') return this.kill('leader', leader);
    if (!this.isSpared(leader) && this.random.below(2) === 0) return this.stop('leader', leader);
    const { code } = await runRfs(['haadmin', '-transitionToStandby', leader.id]);
    this.run.note('leadership transferred', `${leader.id}: exit code ${code}`);
  }

  private kill(role: string, daemon: Daemon): void {
    if (!isRunning(daemon) || this.isSpared(daemon)) return;
    killHard(daemon.pid);
    this.run.note(`${role} killed`, daemon.id);
  }

  private stop(role: string, daemon: Daemon): void {
    if (!isRunning(daemon) || this.isSpared(daemon)) return;
    requestProcessStop(daemon.pid);
    this.run.note(`${role} stopped`, daemon.id);
  }

  /** Stops the victim by SIGTERM, or as in a rolling upgrade. */
  private async stopVictim(): Promise<void> {
    const { victim } = this;
    if (this.isSpared(victim) || this.random.below(2) === 0) return this.stop('datanode', victim);
    const { code } = await runRfs(['dfsadmin', '-shutdownDatanode', victim.ipc, 'upgrade']);
    this.run.note('datanode shut down for an upgrade', `${victim.id}: exit code ${code}`);
  }

  /** Pauses some daemons for seconds. A long run measures latency, so it pauses only the victim. */
  private async pauseSome(): Promise<void> {
    const { run, random } = this;
    const { namenodes, datanodes } = run.daemons;
    const scopes: [string, readonly Daemon[]][] = [
      ['datanode', [this.victim]],
      ['datanode', [this.victim]],
      ['leaders', namenodes.filter(({ state }) => state === 'active')],
      ['all namenodes', namenodes],
      ['all datanodes', datanodes],
      ['all daemons', [...namenodes, ...datanodes]],
    ];
    const [scope, daemons] = pick(random, run.isLong ? scopes.slice(0, 1) : scopes);
    const pauseMs = random.below(MAX_PAUSE_MS);
    run.note(`${scope} paused`, `for ${pauseMs} ms`);
    for (const { pid } of daemons.filter(isRunning)) suspendProcess(pid);
    await sleep(pauseMs);
    for (const { pid } of daemons.filter(isRunning)) resumeProcess(pid);
  }

  /** Kills the victim, and leaves its disks as after a reboot in which unfinished replicas have lost their ends. */
  private cutPower(): void {
    const { victim } = this;
    if (!isRunning(victim) || this.isSpared(victim)) return;
    suspendProcess(victim.pid);
    for (const path of replicaFiles(victim.dir).filter((each) => each.includes('/rbw/'))) {
      const lostBytes = this.random.below(MAX_UNSYNCED_BYTES);
      withFile(path, (file) => ftruncateSync(file, Math.max(0, fstatSync(file).size - lostBytes)));
      writeFileSync(join(path.slice(0, path.indexOf('/BP-')), 'rfs-boot-id'), 'an earlier boot');
      this.run.note('replica shortened', path);
    }
    this.kill('datanode', victim);
  }

  private isSpared({ id }: Daemon): boolean {
    const { namenodes, datanodes } = this.run.daemons;
    return this.run.isLong && (id === namenodes[0]?.id || id === datanodes[0]?.id);
  }

  private damageReplica(): void {
    const finalized = replicaFiles(this.victim.dir).filter((each) => each.includes('/finalized/'));
    if (finalized.length === 0) return;
    const path = pick(this.random, finalized);
    if (this.kind === 'flip') withFile(path, (file) => this.flip(path, file));
    else {
      rmSync(path, { force: true });
      this.run.note('replica lost', path);
    }
  }

  private flip(path: string, file: number): void {
    const { size, ino: inode } = fstatSync(file);
    // A second flip could undo the first.
    if (size === 0 || this.flipped.some((each) => each.inode === inode)) return;
    // The end of a compressed replica is padding, which nothing checks.
    const position = this.random.below(size % 4096 === 4093 ? Math.max(28, size - 4096) : size);
    const value = byteAt(file, position) ^ 0xff;
    writeSync(file, Uint8Array.of(value), 0, 1, position);
    this.flipped.push({ path, inode, position, value });
    this.run.note('byte flipped', `${path} at ${position}`);
  }

  private exclude(hosts: string): Promise<void> {
    writeFileSync(join(this.run.directory, '..', 'excludes'), hosts);
    return this.run.eventually(async () => {
      const { code, err } = await runRfs(['dfsadmin', '-refreshNodes']);
      return code === 0 ? undefined : err;
    });
  }
}

function isRunning({ pid }: Daemon): boolean {
  return pid > 0 && isProcessAlive(pid);
}

function isStillFlipped({ path, inode, position, value }: FlippedByte): boolean {
  return withFile(path, (file) => fstatSync(file).ino === inode && byteAt(file, position) === value) === true;
}

/** -1 behind the end of the file. */
function byteAt(file: number, position: number): number {
  const byte = Buffer.alloc(1);
  return readSync(file, byte, 0, 1, position) === 1 ? byte.readUInt8() : -1;
}

function withFile<T>(path: string, use: (file: number) => T): T | undefined {
  const file = unlessMissing(() => openSync(path, 'r+'));
  if (file === undefined) return undefined;
  try {
    return use(file);
  } finally {
    closeSync(file);
  }
}

/** The datanode may delete a file or a directory at any moment. */
function unlessMissing<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return undefined;
  }
}

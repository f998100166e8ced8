import { unreachable } from '@rfs/base/assert';
import { pause, type Random } from '@rfs/base/env';
import { isDefect } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { DfsClient, type DfsOutputStream } from '@rfs/client/dfs';
import { SIM_SUPERUSER } from '../clients/calls.js';
import { SIM_EC_POLICY } from '../model/model-block-groups.js';
import { assertInvariant, InvariantViolation } from '../world/invariant.js';
import { drawInitialWallClockMs, type SimProcess } from '../world/process.js';
import { commonPrefixBytes, DIRECTORY, type Ledger, LedgerFile } from './ledger.js';
import { SimThreadNetwork } from './machines/sockets.js';
import type { SimHost } from './machines/tcp.js';
import { type ClientJob, longestTimeoutMs, pick } from './plan.js';
import type { DataPathWorld } from './world.js';

const MAX_FILES = 12;
const MAX_STEPS = 16;
const READER_PAUSE_MS = 3000;
const POLL_MS = 1000;
/** A client that wants a file closed asks this often. A new lease recovery would preempt the running one. */
const [RECOVERY_POLLS, POLLS_PER_RECOVERY] = [12, 4];
/** The timeout of a pipeline grows by 5 s for each of its datanodes. The rest is for the recovery. */
const TIMEOUT_SLACK_MS = 3 * 5000 + 3000;

/** What the clients of a run have done. */
export interface ClientCounts {
  files: number;
  flushes: number;
  reads: number;
  failedWrites: number;
}

/** One process with the product's client, and its workload. */
export class DataPathClient {
  readonly process: SimProcess;
  readonly dfs: DfsClient;
  private readonly ending = new AbortController();
  private readonly world: DataPathWorld;
  private readonly ledger: Ledger;
  private readonly counts: ClientCounts;
  private readonly random: Random;
  private readonly log: Logger;

  constructor(world: DataPathWorld, ledger: Ledger, counts: ClientCounts, host: SimHost) {
    const { site } = world;
    const random = site.random.fork(`${host.name} ${site.scheduler.eventCount}`);
    this.world = world;
    this.ledger = ledger;
    this.counts = counts;
    this.random = random;
    this.log = site.logOf(host.name);
    this.process = site.newProcess({ rate: 1, wallMs: drawInitialWallClockMs(random) });
    this.dfs = new DfsClient({
      authority: 'sim',
      config: world.configFor(host.name),
      user: SIM_SUPERUSER,
      clock: this.process,
      random: random.fork('client'),
      network: new SimThreadNetwork(site.tcp, host, this.process, random.fork('network')),
      linearizableReads: true,
    });
  }

  get isAlive(): boolean {
    return !this.process.hasEnded;
  }

  /** Runs random jobs until `stop` is called. Then the process exits. */
  async work(): Promise<void> {
    const { plan } = this.world;
    while (!this.ending.signal.aborted) {
      await pause(this.process, 1 + this.random.below(plan.thinkMs));
      await this.attempt(this.run(pick(this.random, plan.jobs)));
    }
    this.dfs.close();
    this.process.end();
  }

  /** The client finishes its job, and exits. */
  stop(): void {
    this.process.run(() => this.ending.abort());
  }

  /** Takes the lease of a file from its writer, which may be running. */
  takeLease({ path }: LedgerFile): void {
    this.process.run(() => void this.attempt(this.dfs.recoverLease(path)).catch(this.world.site.fail));
  }

  /**
   * Reads a range, in several parts with pauses in between. It must be from one version of the file, and reach as far as was
   * promised when the read began. Throws the client's errors.
   */
  async read(file: LedgerFile, position: number, lengthBytes: number, parts = 1): Promise<void> {
    const { path, formerVersions, flushedBytes } = file;
    const versionsBefore = formerVersions.length;
    const stream = await this.dfs.open(path);
    const into = new Uint8Array(lengthBytes);
    let count = 0;
    for (let part = 1; part <= parts; part++) {
      if (part > 1) await pause(this.process, this.random.below(READER_PAUSE_MS));
      count += await stream.read(position + count, into.subarray(count, Math.ceil((lengthBytes * part) / parts)));
    }
    const versions = [...formerVersions.slice(versionsBefore), file.untruncated ?? file.bytes];
    const right = Math.max(
      ...versions.map((each) => commonPrefixBytes(into.subarray(0, count), each.subarray(position))),
    );
    assertInvariant(right === count, 'read', () => `a reader of ${path} gets a wrong byte at ${position + right}`);
    if (versions.length > 1) return;
    const promised = Math.min(flushedBytes, file.flushedBytes, position + lengthBytes);
    assertInvariant(
      position + count >= promised,
      'read',
      () => `${path} ends at ${stream.lengthBytes} for a reader, but ${flushedBytes} bytes were acknowledged`,
    );
    this.counts.reads++;
  }

  /** Records the length of a file if it is closed, and returns true then. */
  async settleIfClosed(file: LedgerFile): Promise<boolean> {
    if (!(await this.dfs.isFileClosed(file.path))) return false;
    this.ledger.settled(file, (await this.dfs.getFileInfo(file.path))!.lengthBytes);
    return true;
  }

  /** Resolves to the error of `work`, unless that shows a bug. */
  async attempt(work: Promise<unknown>): Promise<Error | undefined> {
    try {
      await work;
      return undefined;
    } catch (error) {
      if (error instanceof InvariantViolation || isDefect(error)) throw error;
      this.log.info('failed', { error });
      return error as Error;
    }
  }

  private async run(job: ClientJob): Promise<void> {
    const { files, snapshotFiles } = this.ledger;
    const fits = (file: LedgerFile): boolean => {
      if (job === 'read' || job === 'delete') return job === 'read' || !file.owner?.isAlive;
      if (file.owner?.isAlive) return false;
      return job === 'recover' ? !file.isSettled : file.isSettled && !file.isStriped && !file.mayBeDamaged;
    };
    if (job === 'create') return files.length < MAX_FILES ? this.create() : this.run('delete');
    const candidates = [...files.filter(fits), ...(job === 'read' ? snapshotFiles.slice(-2) : [])];
    if (candidates.length === 0) return;
    const file = pick(this.random, candidates);
    const position = this.random.below(2) * this.random.below(file.bytes.length + 1);
    this.log.info(job, { path: file.path, lengthBytes: file.bytes.length, position });
    if (job === 'read')
      return this.read(file, position, file.bytes.length + 1 - position, pick(this.random, [1, 1, 1, 3]));
    file.owner = this;
    try {
      await this.change(job, file, position);
    } finally {
      file.owner = undefined;
    }
  }

  private async change(job: Exclude<ClientJob, 'create' | 'read'>, file: LedgerFile, position: number): Promise<void> {
    const { dfs, random } = this;
    switch (job) {
      case 'append': {
        const syncBlocks = random.below(4) === 0;
        file.isSettled = false;
        return this.write(file, await dfs.append(file.path, { syncBlocks }), syncBlocks);
      }
      case 'truncate':
        return this.truncate(file, position);
      case 'replicate':
        await this.setReplication(file);
        // The second change may come while the first is being carried out.
        if (random.below(2) === 0) return;
        await pause(this.process, random.below(POLL_MS));
        return this.setReplication(file);
      case 'recover':
        for (let polls = 0; polls < RECOVERY_POLLS && !(await this.settleIfClosed(file)); polls++) {
          if (polls % POLLS_PER_RECOVERY === 0) await dfs.recoverLease(file.path);
          await pause(this.process, POLL_MS);
        }
        return;
      case 'delete':
        // What was promised is checked first.
        if (!(await this.settleIfClosed(file)) && file.flushedBytes > 0 && !file.mayBeDamaged)
          return this.change('recover', file, 0);
        this.ledger.forget(file);
        return void (await dfs.delete(file.path, false));
      default:
        return unreachable(job);
    }
  }

  private async create(): Promise<void> {
    const { random } = this;
    const { plan } = this.world;
    const file = new LedgerFile(`${DIRECTORY}/f${++this.counts.files}`, plan.isStriped && random.below(2) === 0);
    const syncBlocks = random.below(4) === 0;
    const layout = file.isStriped
      ? { ecPolicyName: SIM_EC_POLICY.name }
      : { replication: pick(random, plan.replications) };
    this.log.info('create', { path: file.path, syncBlocks, ...layout });
    const stream = await this.dfs.create(file.path, { syncBlocks, ...layout });
    file.lowestReplication = layout.replication ?? 1;
    file.owner = this;
    this.ledger.files.push(file);
    await this.write(file, stream, syncBlocks);
    file.owner = undefined;
  }

  private async setReplication(file: LedgerFile): Promise<void> {
    const replication = this.world.plan.scenario === 'mixed' ? 1 + this.random.below(3) : 3;
    file.lowestReplication = Math.min(file.lowestReplication, replication);
    this.ledger.excuseLosses([file]);
    await this.dfs.setReplication(file.path, replication);
  }

  private async truncate(file: LedgerFile, lengthBytes: number): Promise<void> {
    if (this.world.plan.takesSnapshots && this.random.below(2) === 0) await this.takeSnapshot(file);
    // While the outcome is unknown, the call may still take effect at any time.
    this.ledger.forget(file);
    await this.dfs.truncate(file.path, lengthBytes);
    this.ledger.files.push(file);
    file.untruncated = file.bytes;
    file.bytes = file.bytes.subarray(0, lengthBytes);
    file.promiseAtMost(lengthBytes);
    file.isSettled = false;
    this.ledger.excuseLosses([file]);
  }

  private async takeSnapshot({ path, bytes }: LedgerFile): Promise<void> {
    await this.dfs.snapshots.allow(DIRECTORY);
    const snapshot = await this.dfs.snapshots.create(DIRECTORY, `s${this.world.site.scheduler.eventCount}`);
    const kept = new LedgerFile(snapshot + path.slice(DIRECTORY.length), false);
    kept.bytes = bytes;
    kept.flushedBytes = bytes.length;
    this.ledger.snapshotFiles.push(kept);
  }

  private async write(file: LedgerFile, stream: DfsOutputStream, syncBlocks: boolean): Promise<void> {
    const isProtected = this.isProtected;
    const error = await this.attempt(this.writeAndClose(file, stream, syncBlocks));
    if (error === undefined) return;
    assertInvariant(
      !isProtected,
      'availability',
      () => `a ${this.world.plan.scenario} fails the writer of ${file.path}: ${error.message}`,
    );
    this.counts.failedWrites++;
    stream.abort();
  }

  private async writeAndClose(file: LedgerFile, stream: DfsOutputStream, syncBlocks: boolean): Promise<void> {
    const { random, ledger } = this;
    const { plan } = this.world;
    const openedBytes = file.bytes.length;
    const firstBlockAt = openedBytes - (openedBytes % plan.blockBytes);
    const isSyncedSoFar = file.syncedBytes === file.bytes.length;
    file.syncsBlocks = isSyncedSoFar && (syncBlocks || plan.syncsOnClose);
    let checkPipeline = (): void => undefined;
    for (let steps = random.below(MAX_STEPS); steps >= 0 && !this.ending.signal.aborted; steps--) {
      const step = pick(random, plan.steps);
      await (step === 'idle'
        ? this.idle(file, file.bytes.length > openedBytes)
        : pause(this.process, random.below(plan.thinkMs)));
      if (step === 'write') {
        const added = random.bytes(1 + random.below(plan.writeBytes));
        const longer = new Uint8Array(file.bytes.length + added.length);
        longer.set(file.bytes);
        longer.set(added, file.bytes.length);
        file.bytes = longer;
        await this.timed(file, step, stream.write(added));
      } else if (step !== 'idle' && !file.isStriped) {
        await this.timed(file, step, stream[step]());
        // The first hsync covers only the current block. All later blocks are synced when they end.
        file.syncsBlocks ||= step === 'hsync' && isSyncedSoFar && file.bytes.length <= firstBlockAt + plan.blockBytes;
        ledger.flushed(file, step === 'hsync');
        checkPipeline();
        if (file.bytes.length > openedBytes) checkPipeline = this.watchPipeline(file);
      }
    }
    if (random.below(100) < plan.dyingPercent) return this.die();
    await this.timed(file, 'close', stream.close());
    checkPipeline();
    file.flushedBytes = file.bytes.length;
    if (file.syncsBlocks) file.syncedBytes = file.bytes.length;
    ledger.settled(
      file,
      ledger.inodeOf(file).blocks.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0),
    );
    ledger.excuseLosses([file]);
  }

  /** Returns a check that no stalled disk or paused namenode has broken the pipeline that is open now. Each recovery changes the stamp. */
  private watchPipeline(file: LedgerFile): () => void {
    const last = this.ledger.inodeOf(file).blocks.at(-1);
    const stamp = last?.stamp;
    const { scenario } = this.world.plan;
    return () =>
      assertInvariant(
        (scenario !== 'stalled disks' && scenario !== 'paused namenodes') || last?.stamp === stamp,
        'open pipeline',
        () => `${scenario} have broken the pipeline of ${file.path}`,
      );
  }

  private die(): Promise<never> {
    this.log.info('dies');
    this.process.end();
    return new Promise(() => undefined);
  }

  /** True if what begins now must neither fail nor wait for more than one timeout. */
  private get isProtected(): boolean {
    return this.world.site.scheduler.nowMs >= this.world.protectsWritersFromMs;
  }

  private async idle(file: LedgerFile, hasWritten: boolean): Promise<void> {
    const { idleMs, scenario } = this.world.plan;
    const last = this.ledger.inodeOf(file).blocks.at(-1);
    const stamp = last?.stamp;
    const isUndisturbed = scenario === 'short pauses' && file.flushedBytes === file.bytes.length && hasWritten;
    await pause(this.process, this.random.below(idleMs), this.ending.signal);
    assertInvariant(
      !isUndisturbed || last?.stamp === stamp,
      'idle writer',
      () => `a short pause has broken the pipeline of ${file.path}`,
    );
  }

  /** One silent datanode costs a writer at most one timeout. */
  private async timed({ path, bytes }: LedgerFile, step: string, call: Promise<void>): Promise<void> {
    const { plan } = this.world;
    const [beganMs, isProtected] = [this.process.monotonicMs(), this.isProtected];
    await call;
    const tookMs = Math.round(this.process.monotonicMs() - beganMs);
    this.log.info(step, { path, lengthBytes: bytes.length, tookMs });
    if (step !== 'write') this.counts.flushes++;
    assertInvariant(
      !isProtected || tookMs <= longestTimeoutMs(plan) + TIMEOUT_SLACK_MS,
      'timeout',
      () => `a ${plan.scenario} delays the ${step} of ${path} by ${tookMs} ms`,
    );
  }
}

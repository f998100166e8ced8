import { pause } from '@rfs/base/env';
import type { DfsOutputStream } from '@rfs/client/dfs';
import { pick } from '../../clients/workload.js';
import { assertInvariant } from '../../world/invariant.js';
import type { LedgerFile } from '../checks/ledger.js';
import type { FaultWindow } from '../checks/progress.js';
import { longestTimeoutMs } from '../plan.js';
import type { ClientContext } from './context.js';

const MAX_STEPS = 16;
/** The timeout of a pipeline grows by 5 s for each of its datanodes. The rest is for the recovery. */
const TIMEOUT_SLACK_MS = 3 * 5000 + 3000;

/** Writes to an open file in random steps, and closes it or dies. It checks what each step has promised. */
export class FileWriter {
  private readonly client: ClientContext;
  private readonly file: LedgerFile;
  private readonly stream: DfsOutputStream;
  private readonly faults: FaultWindow;
  /** The time for which the calls of the stream have waited while they were protected. */
  private waitedMs = 0;

  constructor(client: ClientContext, file: LedgerFile, stream: DfsOutputStream) {
    this.client = client;
    this.file = file;
    this.stream = stream;
    this.faults = client.progress.watch(file, client.process);
  }

  /** @param syncBlocks the stream was opened with SYNC_BLOCK */
  async write(syncBlocks: boolean): Promise<void> {
    const { client, file, faults, isProtected } = this;
    const { world } = client;
    const error = await client.attempt(this.writeAndClose(syncBlocks || world.plan.syncsOnClose));
    const mustSucceed = isProtected || faults.protectsWriter();
    if (mustSucceed && !faults.isCalm()) world.count('writers that had to survive faults');
    if (error === undefined) return;
    assertInvariant(
      !mustSucceed,
      'availability',
      () => `the writer of ${file.path} fails: ${error.message}; ${faults.describe()}`,
    );
    world.count('failed writers');
    this.stream.abort();
  }

  private async writeAndClose(syncsBlocks: boolean): Promise<void> {
    const { file, stream } = this;
    const { random, ledger, world, process, ending } = this.client;
    const { plan } = world;
    const { thinkMs } = world.cluster.plan;
    const openedBytes = file.bytes.length;
    const firstBlockAt = openedBytes - (openedBytes % plan.blockBytes);
    const isSyncedSoFar = file.syncedBytes === file.bytes.length;
    file.syncsBlocks = isSyncedSoFar && syncsBlocks;
    let checkPipeline = (): void => undefined;
    for (let steps = random.below(MAX_STEPS); steps >= 0 && !ending.aborted; steps--) {
      const step = pick(random, plan.steps);
      await (step === 'idle' ? this.idle(file.bytes.length > openedBytes) : pause(process, random.below(thinkMs)));
      if (step === 'write') {
        const added = random.bytes(1 + random.below(plan.writeBytes));
        const longer = new Uint8Array(file.bytes.length + added.length);
        longer.set(file.bytes);
        longer.set(added, file.bytes.length);
        file.bytes = longer;
        await this.timed(step, stream.write(added));
      } else if (step !== 'idle' && !file.isStriped) {
        await this.timed(step, stream[step]());
        // The first hsync covers only the current block. All later blocks are synced when they end.
        file.syncsBlocks ||= step === 'hsync' && isSyncedSoFar && file.bytes.length <= firstBlockAt + plan.blockBytes;
        ledger.flushed(file, step === 'hsync');
        checkPipeline();
        if (file.bytes.length > openedBytes) checkPipeline = this.watchPipeline();
      }
    }
    if (random.below(100) < plan.dyingPercent) return this.die();
    await this.timed('close', stream.close());
    checkPipeline();
    const hasSynced = syncsBlocks && file.bytes.length > openedBytes;
    // A datanode in trouble may have finalized a replica without acknowledging it.
    ledger.closed(
      file,
      file.isStriped ? 0 : firstBlockAt / plan.blockBytes,
      (machine) => hasSynced && this.faults.hasSpared(machine),
    );
  }

  /** Returns a check that no stalled disk or paused namenode has broken the pipeline that is open now. Each recovery changes the stamp. */
  private watchPipeline(): () => void {
    const { file } = this;
    const last = this.client.ledger.inodeOf(file).blocks.at(-1);
    const stamp = last?.stamp;
    const { scenario } = this.client.world.plan;
    return () =>
      assertInvariant(
        (scenario !== 'stalled disks' && scenario !== 'paused namenodes') || last?.stamp === stamp,
        'open pipeline',
        () => `${scenario} have broken the pipeline of ${file.path}`,
      );
  }

  private die(): Promise<never> {
    this.client.log.info('dies');
    this.client.process.end();
    return new Promise(() => undefined);
  }

  /** True if what begins now must neither fail nor wait for more than one timeout. */
  private get isProtected(): boolean {
    return this.client.world.site.scheduler.nowMs >= this.client.world.protectsWritersFromMs;
  }

  private async idle(hasWritten: boolean): Promise<void> {
    const { file } = this;
    const { idleMs, scenario } = this.client.world.plan;
    const last = this.client.ledger.inodeOf(file).blocks.at(-1);
    const stamp = last?.stamp;
    const isUndisturbed = scenario === 'short pauses' && file.flushedBytes === file.bytes.length && hasWritten;
    await pause(this.client.process, this.client.random.below(idleMs), this.client.ending);
    assertInvariant(
      !isUndisturbed || last?.stamp === stamp,
      'idle writer',
      () => `a short pause has broken the pipeline of ${file.path}`,
    );
  }

  /** One silent datanode costs a writer at most one timeout. */
  private async timed(step: string, call: Promise<void>): Promise<void> {
    const { path, bytes } = this.file;
    const { plan } = this.client.world;
    const [beganMs, isProtected] = [this.client.process.monotonicMs(), this.isProtected];
    await call;
    const tookMs = Math.round(this.client.process.monotonicMs() - beganMs);
    this.client.log.info(step, { path, lengthBytes: bytes.length, tookMs });
    if (step !== 'write') this.client.world.count('flushes');
    if (!isProtected) return;
    // In a rolling restart, each call may meet another datanode's restart.
    this.waitedMs = tookMs + (plan.scenario === 'silent datanode' ? this.waitedMs : 0);
    assertInvariant(
      this.waitedMs <= longestTimeoutMs(plan) + TIMEOUT_SLACK_MS,
      'timeout',
      () => `a ${plan.scenario} delays the writer of ${path} by ${this.waitedMs} ms, ${tookMs} of them in its ${step}`,
    );
  }
}

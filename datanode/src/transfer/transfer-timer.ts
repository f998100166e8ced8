import type { Clock, Timer } from '@rfs/base/env';
import { longestStep, STEP_NAMES, Step, StepTimer } from '@rfs/base/slow-operations';
import type { ThreadChannel } from '@rfs/base/threads';
import type { ClientOperationHeaderProto } from '@rfs/protocol/messages';
import { blockTokenGrantOf } from '@rfs/protocol/tokens';
import { type DiskLatencyTotals, formatBlock } from '../store/index.js';
import type { MainThreadPeerCalls } from './main-thread-calls.js';
import { blockFromProto } from './proto-conversions.js';

/** An interval is kept from this fraction of the threshold on. See `SlowOperation.isBelowThreshold`. */
const KEPT_FRACTION = 1 / 2;
/** The steps that can make an interval slow. */
const WAITS = [Step.disk, Step.sync, Step.nextDatanode, Step.mainThread, Step.leader];
/** A running transfer is checked at this interval, so that a hang and a stream that stays open are reported too. */
const CHECK_INTERVAL_MS = 5000;

/** What a timer needs of its worker. `DataTransferDeps` documents the members. */
interface TransferTimerDeps {
  readonly clock: Clock;
  readonly main: Pick<ThreadChannel<Pick<MainThreadPeerCalls, 'slow'>>, 'notify'>;
  readonly settings: { readonly slowIoMs: number };
}

/**
 * Times a read or a write, and reports it to the main thread if it is slow. A healthy transfer of a large block waits for
 * seconds in total, so the threshold applies to intervals: the opening, the wait of one packet, and the closing. Only the
 * waits for a bandwidth limit are added up.
 *
 * While a running transfer stays slow, each report replaces the previous one. After a check that finds no new delay, the
 * times begin again at zero, so the next report covers only the time around its delay.
 */
export class TransferTimer extends StepTimer {
  /** ip:port of the next datanode. */
  peer: string | undefined;
  private readonly deps: TransferTimerDeps;
  private readonly operation: 'readBlock' | 'writeBlock';
  private readonly client: string;
  private readonly header: ClientOperationHeaderProto;
  private nextCheck: Timer;
  /** The times of `WAITS` when the current interval began. */
  private readonly intervalStart = WAITS.map(() => 0);
  /** The times of the slow intervals, indexed by `Step`. */
  private slowTimes: number[] | undefined;
  private longestIntervalMs = 0;
  /** The start in the previous report, and the sum of its delays. */
  private reported: { readonly startMs: number; readonly delayMs: number } | undefined;
  private disk: DiskLatencyTotals | undefined;
  private queuedBeforeMs = 0;
  private latencyBeforeMs = 0;

  /**
   * The caller must call `finish`.
   * @param client the address that the request came from
   */
  constructor(
    deps: TransferTimerDeps,
    operation: TransferTimer['operation'],
    client: string,
    header: ClientOperationHeaderProto,
  ) {
    super(deps.clock, Step.client);
    this.deps = deps;
    this.operation = operation;
    this.client = client;
    this.header = header;
    this.nextCheck = this.checkLater();
  }

  /** Called when the disk of the replica is known. */
  useDisk(disk: DiskLatencyTotals): void {
    this.disk = disk;
    this.queuedBeforeMs = disk.queuedMs;
    this.latencyBeforeMs = disk.latencyMs;
  }

  /** Ends an interval, and begins the next. */
  endInterval(): void {
    const { times, intervalStart } = this;
    const waitedMs = this.intervalWaitMs();
    this.longestIntervalMs = Math.max(this.longestIntervalMs, waitedMs);
    if (waitedMs > this.keptMs) this.slowTimes = this.withInterval(this.slowTimes, Step.mainThread);
    for (let i = 0; i < WAITS.length; i++) intervalStart[i] = times[WAITS[i]!]!;
  }

  /** Ends the transfer. */
  finish(): void {
    this.nextCheck.cancel();
    this.endInterval();
    this.report(this.slowTimes, this.longestIntervalMs);
  }

  private get keptMs(): number {
    return this.deps.settings.slowIoMs * KEPT_FRACTION;
  }

  private checkLater(): Timer {
    return this.clock.setTimer(CHECK_INTERVAL_MS, () => this.check());
  }

  private check(): void {
    this.nextCheck = this.checkLater();
    const waitedMs = this.intervalWaitMs();
    // A blocked main thread would not get this report either, so a call that is still pending waits for the store.
    const slowTimes = waitedMs > this.keptMs ? this.withInterval(this.slowTimes, Step.disk) : this.slowTimes;
    if (this.report(slowTimes, Math.max(this.longestIntervalMs, waitedMs))) return;
    this.restart();
    this.intervalStart.fill(0);
    this.slowTimes = undefined;
    this.longestIntervalMs = 0;
    this.reported = undefined;
    if (this.disk !== undefined) this.useDisk(this.disk);
  }

  /** For how long the current interval has waited until now. */
  private intervalWaitMs(): number {
    const { times, intervalStart } = this;
    this.update();
    let waitedMs = 0;
    for (let i = 0; i < WAITS.length; i++) waitedMs += times[WAITS[i]!]! - intervalStart[i]!;
    return waitedMs;
  }

  /** The sum of `slowTimes` and the current interval, whose wait for the main thread counts as `mainThreadStep`. */
  private withInterval(slowTimes: readonly number[] | undefined, mainThreadStep: Step): number[] {
    const sum = STEP_NAMES.map((_, step) => slowTimes?.[step] ?? 0);
    for (const [i, step] of WAITS.entries())
      sum[step === Step.mainThread ? mainThreadStep : step]! += this.times[step]! - this.intervalStart[i]!;
    return sum;
  }

  /** Returns false if there is no delay, or it has been reported. */
  private report(slowTimes: readonly number[] | undefined, longestIntervalMs: number): boolean {
    const { times, keptMs } = this;
    const { baseHeader, clientName } = this.header;
    // Background work is meant to wait for its limit.
    const limitedMs = clientName === '' ? 0 : times[Step.bandwidthLimit]!;
    // Packets for a busy disk wait in the socket buffers, so only the previous datanode may see long intervals.
    const diskMs = times[Step.disk]! + times[Step.sync]!;
    const isDiskBound = diskMs > keptMs && diskMs > times[Step.client]! + times[Step.nextDatanode]!;
    if (slowTimes === undefined && limitedMs <= keptMs && !isDiskBound) return false;
    const delays = STEP_NAMES.map((_, step) => slowTimes?.[step] ?? 0);
    delays[Step.bandwidthLimit] = limitedMs;
    if (isDiskBound) for (const step of [Step.disk, Step.sync]) delays[step] = Math.max(delays[step]!, times[step]!);
    const delayMs = delays.reduce((sum, ms) => sum + ms);
    if (delayMs === this.reported?.delayMs) return false;
    const summary = this.summary(this.withDiskQueue(times));
    this.reported = { startMs: this.reported?.startMs ?? summary.startMs, delayMs };
    this.deps.main.notify('slow', {
      operation: this.operation,
      ...summary,
      startMs: this.reported.startMs,
      ...longestStep(this.withDiskQueue(delays)),
      isBelowThreshold: Math.max(longestIntervalMs, limitedMs) <= this.deps.settings.slowIoMs || undefined,
      block: formatBlock(blockFromProto(baseHeader.block)),
      user: blockTokenGrantOf(baseHeader.token).effectiveUser,
      client: this.client,
      clientName,
      volume: this.disk?.directory,
      peer: this.peer,
    });
    return true;
  }

  /** Transfers share open files, so the queue gets the fraction that it had in all requests to the disk meanwhile. */
  private withDiskQueue(times: readonly number[]): readonly number[] {
    const { disk } = this;
    if (disk === undefined || disk.latencyMs === this.latencyBeforeMs) return times;
    const fraction = (disk.queuedMs - this.queuedBeforeMs) / (disk.latencyMs - this.latencyBeforeMs);
    const divided = [...times];
    for (const step of [Step.disk, Step.sync]) {
      divided[Step.diskQueue]! += times[step]! * fraction;
      divided[step]! *= 1 - fraction;
    }
    return divided;
  }
}

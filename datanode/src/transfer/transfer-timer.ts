import type { Clock } from '@rfs/base/env';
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

/**
 * Times a read or a write. A healthy transfer of a large block waits for seconds in total, so the threshold applies to
 * intervals: the opening, the wait of one packet, and the closing. Only the waits for a bandwidth limit are added up.
 */
export class TransferTimer extends StepTimer {
  /** ip:port of the next datanode. */
  peer: string | undefined;
  private readonly thresholdMs: number;
  /** The times of `WAITS` when the current interval began. */
  private readonly intervalStart = WAITS.map(() => 0);
  /** The times of the slow intervals, indexed by `Step`. */
  private slowTimes: number[] | undefined;
  private longestIntervalMs = 0;
  private disk: DiskLatencyTotals | undefined;
  private queuedBeforeMs = 0;
  private latencyBeforeMs = 0;

  constructor(clock: Clock, thresholdMs: number) {
    super(clock, Step.client);
    this.thresholdMs = thresholdMs;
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
    this.update();
    let waitedMs = 0;
    for (let i = 0; i < WAITS.length; i++) waitedMs += times[WAITS[i]!]! - intervalStart[i]!;
    this.longestIntervalMs = Math.max(this.longestIntervalMs, waitedMs);
    if (waitedMs > this.thresholdMs * KEPT_FRACTION) {
      this.slowTimes ??= STEP_NAMES.map(() => 0);
      for (const [i, step] of WAITS.entries()) this.slowTimes[step]! += times[step]! - intervalStart[i]!;
    }
    for (let i = 0; i < WAITS.length; i++) intervalStart[i] = times[WAITS[i]!]!;
  }

  /** Ends the transfer, and reports it to the main thread if it was slow. */
  finish(
    main: Pick<ThreadChannel<Pick<MainThreadPeerCalls, 'slow'>>, 'notify'>,
    operation: 'readBlock' | 'writeBlock',
    client: string,
    { baseHeader, clientName }: ClientOperationHeaderProto,
  ): void {
    this.endInterval();
    const { times } = this;
    // Background work is meant to wait for its limit.
    const limitedMs = clientName === '' ? 0 : times[Step.bandwidthLimit]!;
    const keptMs = this.thresholdMs * KEPT_FRACTION;
    // Packets for a busy disk wait in the socket buffers, so only the previous datanode may see long intervals.
    const diskMs = times[Step.disk]! + times[Step.sync]!;
    const isDiskBound = diskMs > keptMs && diskMs > times[Step.client]! + times[Step.nextDatanode]!;
    if (this.slowTimes === undefined && limitedMs <= keptMs && !isDiskBound) return;
    const slowTimes = this.slowTimes ?? STEP_NAMES.map(() => 0);
    slowTimes[Step.bandwidthLimit] = limitedMs;
    if (isDiskBound) for (const step of [Step.disk, Step.sync]) slowTimes[step] = times[step]!;
    this.separateDiskQueue(times);
    this.separateDiskQueue(slowTimes);
    main.notify('slow', {
      operation,
      ...this.summary(),
      ...longestStep(slowTimes),
      isBelowThreshold: Math.max(this.longestIntervalMs, limitedMs) <= this.thresholdMs || undefined,
      block: formatBlock(blockFromProto(baseHeader.block)),
      user: blockTokenGrantOf(baseHeader.token).effectiveUser,
      client,
      clientName,
      volume: this.disk?.directory,
      peer: this.peer,
    });
  }

  /** Transfers share open files, so the queue gets the fraction that it had in all requests to the disk meanwhile. */
  private separateDiskQueue(times: number[]): void {
    const { disk } = this;
    if (disk === undefined || disk.latencyMs === this.latencyBeforeMs) return;
    const fraction = (disk.queuedMs - this.queuedBeforeMs) / (disk.latencyMs - this.latencyBeforeMs);
    for (const step of [Step.disk, Step.sync]) {
      times[Step.diskQueue]! += times[step]! * fraction;
      times[step]! *= 1 - fraction;
    }
  }
}

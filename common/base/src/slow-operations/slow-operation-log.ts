import type { Clock } from '../env/index.js';
import type { Logger } from '../log/index.js';
import type { StepName } from './step-timer.js';

/** A transfer, a call or a journal write that was slow. */
export interface SlowOperation {
  /** `readBlock`, `writeBlock`, `journalWrite`, or the method of a call. */
  readonly operation: string;
  /** In ms since 1970. */
  readonly startMs: number;
  readonly tookMs: number;
  /** The time of each step. They add up to `tookMs`. */
  readonly timesMs: Partial<Record<StepName, number>>;
  /** The step that made the operation slow, and by how much. */
  readonly step: StepName;
  readonly slowMs: number;
  /** True for a transfer that was not slow by its threshold. It is kept only to explain a wait of the previous datanode. */
  readonly isBelowThreshold?: boolean | undefined;
  readonly user?: string | undefined;
  /** The address that the request came from. */
  readonly client?: string | undefined;
  readonly clientName?: string | undefined;
  readonly path?: string | undefined;
  /** As in `BP-1:blk_1073741825_1001`. */
  readonly block?: string | undefined;
  /** The data directory, or the directory of a journal. */
  readonly volume?: string | undefined;
  /** ip:port of the next datanode of a pipeline. */
  readonly peer?: string | undefined;
}

/** Receives the operations that have waited for longer than `thresholdMs`. */
export interface SlowOperationSink {
  readonly thresholdMs: number;
  record(operation: SlowOperation): void;
}

/** In ms since 1970. Both ends are included. */
export interface TimeRange {
  readonly sinceMs: number;
  readonly untilMs: number;
}

const LOG_PERIOD_MS = 10_000;
const LINES_PER_PERIOD = 10;
/** The record has the slowest operations of each period, so that a bad hour does not displace the rest of the day. */
const RECORD_PERIOD_MS = 10 * 60_000;
const KEPT_PER_PERIOD = 32;
const KEPT_PERIODS = 144;
const MAX_LISTED = 500;
/** Clients choose these texts. */
const MAX_NAME_LENGTH = 128;
const MAX_PATH_LENGTH = 1024;

/** These begin like the warnings of HDFS's BlockReceiver, so that existing searches match. */
const WRITE_MESSAGES: Partial<Record<StepName, string>> = {
  nextDatanode: 'Slow BlockReceiver write packet to mirror took too long',
  diskQueue: 'Slow BlockReceiver write data to disk cost too much time',
  disk: 'Slow BlockReceiver write data to disk cost too much time',
  sync: 'Slow flushOrSync took too long',
};

function messageOf({ operation, step }: SlowOperation): string {
  if (operation === 'writeBlock') return WRITE_MESSAGES[step] ?? 'Slow BlockReceiver';
  if (operation === 'readBlock') return 'Slow BlockSender';
  return operation === 'journalWrite' ? 'Slow journal write' : 'Slow RPC';
}

/** Copies the start of a text, because a slice would keep all of it in memory. */
function truncate(text: string | undefined, length: number): string | undefined {
  return text === undefined || text.length <= length ? text : Buffer.from(text.slice(0, length)).toString();
}

/** A running transfer is logged again when its cause changes, or its delay passes a power of two. */
function hasSimilarLine(earlier: SlowOperation | undefined, { step, slowMs }: SlowOperation): boolean {
  return (
    earlier?.step === step && earlier.isBelowThreshold !== true && Math.clz32(earlier.slowMs) === Math.clz32(slowMs)
  );
}

function slowestFirst(a: SlowOperation, b: SlowOperation): number {
  return Number(a.isBelowThreshold === true) - Number(b.isBelowThreshold === true) || b.slowMs - a.slowMs;
}

/** Logs the slow operations of a daemon at a limited rate, and keeps the slowest recent ones in bounded memory. */
export class SlowOperationLog {
  private readonly clock: Clock;
  private readonly log: Logger;
  /** Oldest first. A period begins with its first operation. */
  private readonly periods: { readonly endMs: number; readonly operations: SlowOperation[] }[] = [];
  private logPeriodEndMs = Number.NEGATIVE_INFINITY;
  private lines = 0;
  private omitted = 0;

  constructor(clock: Clock, log: Logger) {
    this.clock = clock;
    this.log = log;
  }

  /**
   * Adds an operation. Its log line has the number of lines that were omitted before it. A transfer replaces an earlier
   * report with the same start.
   */
  record(reported: SlowOperation): void {
    const operation = {
      ...reported,
      user: truncate(reported.user, MAX_NAME_LENGTH),
      clientName: truncate(reported.clientName, MAX_NAME_LENGTH),
      path: truncate(reported.path, MAX_PATH_LENGTH),
    };
    const nowMs = this.clock.monotonicMs();
    const earlier = operation.block === undefined ? undefined : this.removeEarlierReport(operation);
    this.keep(operation, nowMs);
    if (operation.isBelowThreshold !== true && !hasSimilarLine(earlier, operation)) this.write(operation, nowMs);
  }

  /** The slowest recorded operations that overlap the range, slowest first. */
  list({ sinceMs, untilMs }: TimeRange): SlowOperation[] {
    return this.periods
      .flatMap(({ operations }) => operations)
      .filter(({ startMs, tookMs }) => startMs <= untilMs && startMs + tookMs >= sinceMs)
      .sort(slowestFirst)
      .slice(0, MAX_LISTED);
  }

  private removeEarlierReport({ startMs, block, operation }: SlowOperation): SlowOperation | undefined {
    for (const { operations } of this.periods.slice(-2)) {
      const index = operations.findIndex(
        (each) => each.startMs === startMs && each.block === block && each.operation === operation,
      );
      if (index >= 0) return operations.splice(index, 1)[0];
    }
    return undefined;
  }

  private keep(operation: SlowOperation, nowMs: number): void {
    const { periods } = this;
    if (nowMs >= (periods.at(-1)?.endMs ?? nowMs)) periods.push({ endMs: nowMs + RECORD_PERIOD_MS, operations: [] });
    if (periods.length > KEPT_PERIODS) periods.shift();
    const { operations } = periods.at(-1)!;
    if (operations.push(operation) <= KEPT_PER_PERIOD) return;
    // The step with the most operations loses its fastest, so that many victims do not displace their one cause.
    const counts = new Map<StepName, number>();
    for (const { step } of operations) counts.set(step, (counts.get(step) ?? 0) + 1);
    operations.sort((a, b) => counts.get(a.step)! - counts.get(b.step)! || slowestFirst(a, b)).pop();
  }

  private write(operation: SlowOperation, nowMs: number): void {
    if (nowMs >= this.logPeriodEndMs) {
      this.logPeriodEndMs = nowMs + LOG_PERIOD_MS;
      this.lines = 0;
    }
    if (this.lines++ >= LINES_PER_PERIOD) {
      this.omitted++;
      return;
    }
    this.log.warn(messageOf(operation), { ...operation, omittedLines: this.omitted || undefined });
    this.omitted = 0;
  }
}

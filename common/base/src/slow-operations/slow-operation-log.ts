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

/** The records of a time range. */
export interface SlowOperationList {
  /** Users take turns, each with the slowest first. So the start of the list is fair too. */
  readonly operations: SlowOperation[];
  /** The number of records that may belong to the range, and were dropped because of a limit. */
  readonly droppedCount: number;
}

interface Period {
  readonly endMs: number;
  readonly operations: SlowOperation[];
  /** The number of dropped records, and the range that covers them. */
  readonly dropped: { count: number; sinceMs: number; untilMs: number };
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

/** Without block tokens, a datanode knows only the name of a client. */
function accountOf({ user, clientName }: SlowOperation): string {
  return user || clientName || '';
}

/** The number of operations that were slow by their thresholds. */
export function countAboveThreshold(operations: readonly SlowOperation[]): number {
  return operations.filter(({ isBelowThreshold }) => isBelowThreshold !== true).length;
}

/** Logs the slow operations of a daemon at a limited rate, and keeps the slowest recent ones in bounded memory. */
export class SlowOperationLog {
  private readonly clock: Clock;
  private readonly log: Logger;
  /** Oldest first. A period begins with its first operation. */
  private readonly periods: Period[] = [];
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

  /** The slowest recorded operations that overlap the range. */
  list({ sinceMs, untilMs }: TimeRange): SlowOperationList {
    const found = this.periods
      .flatMap(({ operations }) => operations)
      .filter(({ startMs, tookMs }) => startMs <= untilMs && startMs + tookMs >= sinceMs)
      .sort(slowestFirst);
    const inTurns = [...Map.groupBy(found, accountOf).values()]
      .flatMap((own) => [...own.entries()])
      .sort(([a], [b]) => a - b)
      .map(([, operation]) => operation);
    let droppedCount = countAboveThreshold(inTurns.slice(MAX_LISTED));
    for (const { dropped } of this.periods) {
      if (dropped.sinceMs <= untilMs && dropped.untilMs >= sinceMs) droppedCount += dropped.count;
    }
    return { operations: inTurns.slice(0, MAX_LISTED), droppedCount };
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
    if (nowMs >= (periods.at(-1)?.endMs ?? nowMs)) {
      const dropped = { count: 0, sinceMs: Number.POSITIVE_INFINITY, untilMs: Number.NEGATIVE_INFINITY };
      periods.push({ endMs: nowMs + RECORD_PERIOD_MS, operations: [], dropped });
    }
    if (periods.length > KEPT_PERIODS) periods.shift();
    const { operations, dropped } = periods.at(-1)!;
    if (operations.push(operation) <= KEPT_PER_PERIOD) return;
    // The busiest user loses the fastest operation of the most frequent step, so that neither one user displaces the
    // others, nor many victims their one cause.
    const [accounts, steps] = [Map.groupBy(operations, accountOf), Map.groupBy(operations, ({ step }) => step)];
    const { isBelowThreshold, startMs, tookMs } = operations
      .sort(
        (a, b) =>
          accounts.get(accountOf(a))!.length - accounts.get(accountOf(b))!.length ||
          steps.get(a.step)!.length - steps.get(b.step)!.length ||
          slowestFirst(a, b),
      )
      .pop()!;
    if (isBelowThreshold === true) return;
    dropped.count++;
    dropped.sinceMs = Math.min(dropped.sinceMs, startMs);
    dropped.untilMs = Math.max(dropped.untilMs, startMs + tookMs);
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

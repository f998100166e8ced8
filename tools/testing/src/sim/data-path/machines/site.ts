import type { Random } from '@rfs/base/env';
import { isDefect } from '@rfs/base/failure';
import type { LogFields, Logger } from '@rfs/base/log';
import { assertInvariant, InvariantViolation } from '../../world/invariant.js';
import { type ClockFaults, SimProcess } from '../../world/process.js';
import type { SimScheduler } from '../../world/scheduler.js';
import type { SimTcp } from './tcp.js';

/** The number of events that are queued at once. */
const BATCH = 256;
/** The time for the cluster to start, and for the clients to finish after the faults. */
const WAIT_MS = 900_000;

/** What all machines with real datanodes and clients share: the event loop, the network and the log. */
export class SimSite {
  readonly scheduler: SimScheduler;
  readonly tcp: SimTcp;
  readonly random: Random;
  private readonly print: ((line: string) => void) | undefined;
  private readonly step: () => boolean;
  private failure: InvariantViolation | undefined;

  /**
   * @param step runs the next event, and returns false when there is none
   * @param print gets the lines of all logs
   */
  constructor(tcp: SimTcp, random: Random, step: () => boolean, print: ((line: string) => void) | undefined) {
    this.scheduler = tcp.scheduler;
    this.tcp = tcp;
    this.random = random;
    this.step = step;
    this.print = print;
  }

  /** Ends the run because of an error that nothing may cause. */
  readonly fail = (error: unknown): void => {
    this.failure ??=
      error instanceof InvariantViolation ? error : new InvariantViolation('exception', String((error as Error).stack));
  };

  /**
   * Runs events until `isDone` returns true. Rejects with the first violation. Each event is a task of Node's event loop,
   * so all promises and streams have come to rest before the next one. That makes asynchronous code deterministic.
   */
  async runUntil(isDone: () => boolean): Promise<void> {
    let isOver = false;
    const step = (): void => {
      try {
        isOver ||= this.failure !== undefined || isDone() || !this.step();
      } catch (error) {
        this.fail(error);
      }
    };
    process.on('uncaughtException', this.fail);
    while (!isOver) {
      for (let count = 0; count < BATCH; count++) setImmediate(step);
      await new Promise((resolve) => setImmediate(resolve));
    }
    process.off('uncaughtException', this.fail);
    if (this.failure !== undefined) throw this.failure;
  }

  runFor(durationMs: number): Promise<void> {
    const untilMs = this.scheduler.nowMs + durationMs;
    return this.runUntil(() => this.scheduler.nowMs >= untilMs);
  }

  /** Like {@link runUntil}, but a long wait is a violation with the text `otherwise`. */
  async waitFor(otherwise: string, isDone: () => boolean): Promise<void> {
    const untilMs = this.scheduler.nowMs + WAIT_MS;
    await this.runUntil(() => isDone() || this.scheduler.nowMs > untilMs);
    assertInvariant(isDone(), 'liveness', () => `${otherwise} after ${WAIT_MS} ms`);
  }

  newProcess(clock: ClockFaults): SimProcess {
    return new SimProcess(this.scheduler, clock, (work) => work());
  }

  /** A log in which any error that shows a bug ends the run. */
  logOf(name: string): Logger {
    const write = (message: string, facts: LogFields = {}): void => {
      if (facts.error instanceof InvariantViolation || isDefect(facts.error)) this.fail(facts.error);
      this.print?.(
        `${(this.scheduler.nowMs / 1000).toFixed(4)} ${name}: ${message} ${JSON.stringify(facts, withErrorsAsText)}`,
      );
    };
    const log: Logger = { debug: write, info: write, warn: write, error: write, child: () => log, writes: () => true };
    return log;
  }
}

function withErrorsAsText(_key: string, value: unknown): unknown {
  return value instanceof Error ? value.message : value;
}

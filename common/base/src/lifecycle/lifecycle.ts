import type { Clock, Timer } from '../env/index.js';
import type { Logger } from '../log/index.js';

interface Opened {
  readonly name: string;
  readonly close: () => void | Promise<void>;
}

/**
 * Closes the components that a composition root opened, in reverse order, so that each can still use those opened
 * before it. If a component fails to close or exceeds the remaining time, this is logged and the others are still
 * closed.
 */
export class Lifecycle {
  private readonly clock: Clock;
  private readonly logger: Logger;
  private readonly closeTimeoutMs: number;
  private readonly opened: Opened[] = [];
  private closing: Promise<boolean> | undefined;
  /** When closing times out, in monotonic ms. */
  private deadlineMs = 0;

  /** @param closeTimeoutMs the time for closing all components together */
  constructor(clock: Clock, logger: Logger, closeTimeoutMs: number) {
    this.clock = clock;
    this.logger = logger;
    this.closeTimeoutMs = closeTimeoutMs;
  }

  /**
   * Opens a component and remembers how to close it. If opening fails, closes all components opened before and throws
   * the error.
   */
  async open<T>(name: string, open: () => T | Promise<T>, close: (component: T) => void | Promise<void>): Promise<T> {
    if (this.closing !== undefined) throw new Error(`${name} is not opened: the process is shutting down`);
    let component: T;
    try {
      component = await open();
    } catch (error) {
      await this.close();
      throw error;
    }
    this.opened.push({ name, close: () => close(component) });
    if (this.closing !== undefined) {
      // The shutdown began while this component was being opened.
      await this.closeAll();
      throw new Error(`${name} was closed again: the process is shutting down`);
    }
    return component;
  }

  /** Adds something that was opened elsewhere and must be closed at the end. */
  add(name: string, close: () => void | Promise<void>): void {
    this.opened.push({ name, close });
  }

  /** Closes all components, once. Returns true when every component closed in time and without an error. */
  close(): Promise<boolean> {
    this.closing ??= this.closeAll();
    return this.closing;
  }

  /** Restarts the timeout, for a component whose long closing makes progress. Returns false if it has expired. */
  extendTimeout(): boolean {
    const nowMs = this.clock.monotonicMs();
    if (nowMs >= this.deadlineMs) return false;
    this.deadlineMs = nowMs + this.closeTimeoutMs;
    return true;
  }

  private async closeAll(): Promise<boolean> {
    this.deadlineMs = this.clock.monotonicMs() + this.closeTimeoutMs;
    let succeeded = true;
    for (let component = this.opened.pop(); component !== undefined; component = this.opened.pop()) {
      succeeded = (await this.closeOne(component)) && succeeded;
    }
    return succeeded;
  }

  private closeOne(component: Opened): Promise<boolean> {
    return new Promise((resolve) => {
      const watch = (deadlineMs: number): Timer =>
        this.clock.setTimer(Math.max(0, deadlineMs - this.clock.monotonicMs()), () => {
          if (this.deadlineMs > deadlineMs) {
            timer = watch(this.deadlineMs);
            return;
          }
          this.deadlineMs = 0;
          this.logger.error('a component did not close in time', { component: component.name });
          resolve(false);
        });
      let timer = watch(this.deadlineMs);
      const finish = (error?: unknown): void => {
        timer.cancel();
        if (error !== undefined) this.logger.error('a component failed to close', { component: component.name, error });
        resolve(error === undefined);
      };
      Promise.resolve()
        .then(component.close)
        .then(
          () => finish(),
          (error: unknown) => finish(error ?? new Error('no reason given')),
        );
    });
  }
}

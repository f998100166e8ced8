import type { Clock } from '@rfs/base/env';

const PAUSE_MS = 1000;

/**
 * Runs an action for many callers, but at most once a second. Callers that arrive in the meantime share the next run,
 * so each gets the result of a run that began after its request.
 */
export class CoalescedAction<Result> {
  private readonly clock: Clock;
  private readonly action: () => Promise<Result>;
  private waiting: ((result: Result) => void)[] = [];
  private isPaused = false;

  constructor(clock: Clock, action: () => Promise<Result>) {
    this.clock = clock;
    this.action = action;
  }

  request(done: (result: Result) => void): void {
    this.waiting.push(done);
    if (!this.isPaused) void this.run();
  }

  private async run(): Promise<void> {
    const callers = this.waiting;
    this.waiting = [];
    this.isPaused = true;
    const result = await this.action();
    for (const done of callers) done(result);
    this.clock.setTimer(PAUSE_MS, () => {
      this.isPaused = false;
      if (this.waiting.length > 0) void this.run();
    });
  }
}

import type { LogFacts, Logger } from '../log/index.js';

/** Logs that another daemon cannot be reached, once for each cause in a row, and that it can be reached again. */
export class ReachabilityLog {
  private readonly log: Logger;
  private readonly peer: string;
  private readonly facts: LogFacts;
  private lastCause: string | undefined;

  /** @param peer the subject of the messages, such as "the leader" */
  constructor(log: Logger, peer: string, facts: LogFacts) {
    this.log = log;
    this.peer = peer;
    this.facts = facts;
  }

  failed(cause: string): void {
    // The source port in a message differs at each attempt.
    const stable = cause.replace(/ - Local \(.*?\)/g, '');
    if (stable !== this.lastCause) this.log.warn(`${this.peer} cannot be reached`, { ...this.facts, cause });
    this.lastCause = stable;
  }

  reached(): void {
    if (this.lastCause !== undefined) this.log.info(`${this.peer} can be reached again`, this.facts);
    this.lastCause = undefined;
  }
}

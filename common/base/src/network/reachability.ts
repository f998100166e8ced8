import type { LogFields, Logger } from '../log/index.js';

const MAX_CAUSES = 10;

/** Logs that another daemon cannot be reached, once for each cause during an outage, and that it can be reached again. */
export class ReachabilityLog {
  private readonly log: Logger;
  private readonly peer: string;
  private readonly facts: LogFields;
  /**
   * The causes logged in the current outage. Attempts to reach a vanished host alternate between a timeout and
   * EHOSTUNREACH.
   */
  private readonly causes = new Set<string>();

  /** @param peer the subject of the messages, such as "the leader" */
  constructor(log: Logger, peer: string, facts: LogFields) {
    this.log = log;
    this.peer = peer;
    this.facts = facts;
  }

  failed(cause: string): void {
    // The source port in a message differs at each attempt.
    const stable = cause.replace(/ - Local \(.*?\)/g, '');
    if (this.causes.has(stable) || this.causes.size >= MAX_CAUSES) return;
    this.causes.add(stable);
    this.log.warn(`${this.peer} cannot be reached`, { ...this.facts, cause });
  }

  reached(): void {
    if (this.causes.size > 0) this.log.info(`${this.peer} can be reached again`, this.facts);
    this.causes.clear();
  }
}

import { type Clock, PeriodicTask } from '@rfs/base/env';
import { CUT_OFF_MS } from '../current-writer.js';

const INTERVAL_MS = 2000;
/** An outage postpones the timeouts of a pipeline by at most this time. */
const MAX_POSTPONED_MS = 600_000;

/** The block receiver that has got the last packet. */
export interface FinalWriterCheckListener {
  /** True while the next datanode has not acknowledged the last packet. */
  readonly awaitsSuccessor: boolean;
  /** Restarts the timeouts of the next datanode and of the client. */
  postponeTimeouts(): void;
  failWriterCheck(error: Error): void;
}

export interface FinalWriterCheckOptions {
  readonly clock: Clock;
  /** Resolves when a namenode has confirmed the writer, and rejects if one has refused it or the client has left. */
  readonly check: () => Promise<void>;
  /** True if the client can continue without this datanode, and the pipeline has a next datanode. */
  readonly mayLeave: boolean;
}

/**
 * Checks the writer before a replica is finalized, and tells an outage of the namenodes from a datanode that is cut off
 * from them (docs/contributing/security.md#former-writers). The next datanode acknowledges the last packet only
 * after its own check. Its ack is a reason to give up, but never to finalize, because the client chooses that datanode.
 */
export class FinalWriterCheck {
  /** Resolves when the writer is confirmed, or after `failWriterCheck`. */
  readonly ended: Promise<void>;
  isConfirmed = false;
  private readonly options: FinalWriterCheckOptions;
  private readonly listener: FinalWriterCheckListener;
  private readonly task: PeriodicTask;
  private isAsking = false;
  private postponedMs = 0;
  private cutOffMs = 0;

  constructor(options: FinalWriterCheckOptions, listener: FinalWriterCheckListener) {
    this.options = options;
    this.listener = listener;
    this.task = new PeriodicTask(options.clock, INTERVAL_MS, () => this.inspect()).start();
    this.ended = this.ask();
  }

  stop(): void {
    this.task.stop();
  }

  private async ask(): Promise<void> {
    this.isAsking = true;
    try {
      await this.options.check();
      this.isConfirmed = true;
    } catch (error) {
      this.listener.failWriterCheck(error as Error);
    }
    this.isAsking = false;
  }

  private inspect(): void {
    const { listener } = this;
    if (!listener.awaitsSuccessor) {
      if (this.isConfirmed || !this.options.mayLeave) this.stop();
      else if (this.cutOffMs < CUT_OFF_MS) this.cutOffMs += INTERVAL_MS;
      else
        listener.failWriterCheck(new Error('no namenode responds to this datanode, but one has to the next datanode'));
    } else if (!this.isAsking) {
      // An outage may have begun between the checks of the two datanodes.
      void this.ask();
    } else if (this.postponedMs < MAX_POSTPONED_MS) {
      this.postponedMs += INTERVAL_MS;
      listener.postponeTimeouts();
    }
  }
}

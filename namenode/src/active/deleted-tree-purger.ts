import type { Clock, Timer } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { ProposalSink } from '../consensus/replicator/index.js';
import { CommandKind, type StateMachine } from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';

/** In safe mode, and after a refused purge (no leader, or a full queue), the next one waits this long. */
const RETRY_MS = 1000;

/**
 * Deletes the rows of deleted trees in the background. A delete only detaches a tree. Then the leader proposes purges,
 * one after another, each for a limited number of entries. So even the deletion of a tree with a million entries does
 * not delay other calls.
 */
export class DeletedTreePurger implements ProposalSink {
  private readonly machine: StateMachine;
  private readonly safeMode: { readonly on: boolean };
  private readonly proposer: Proposer;
  private readonly clock: Clock;
  private readonly limit: number;
  private inFlight = false;
  private closed = false;
  private timer: Timer | null = null;

  constructor(
    machine: StateMachine,
    safeMode: DeletedTreePurger['safeMode'],
    proposer: Proposer,
    clock: Clock,
    limit: number,
  ) {
    this.machine = machine;
    this.safeMode = safeMode;
    this.proposer = proposer;
    this.clock = clock;
    this.limit = limit;
  }

  /** Starts a purge if needed: a tree may have been detached, or this node may have become the leader. */
  wake(): void {
    if (this.inFlight || this.closed || this.timer !== null) return;
    if (!this.machine.needsPurge || !this.proposer.leading) return;
    if (this.safeMode.on) this.wakeLater();
    else {
      this.inFlight = true;
      this.proposer.proposeInternal(CommandKind.PURGE, { limit: this.limit }, this);
    }
  }

  applied(_result: unknown, _index: LogIndex): void {
    this.inFlight = false;
    this.wake();
  }

  refused(_failure: Failure): void {
    this.inFlight = false;
    if (!this.closed) this.wakeLater();
  }

  close(): void {
    this.closed = true;
    this.timer?.cancel();
    this.timer = null;
  }

  private wakeLater(): void {
    this.timer = this.clock.setTimer(RETRY_MS, () => {
      this.timer = null;
      this.wake();
    });
  }
}

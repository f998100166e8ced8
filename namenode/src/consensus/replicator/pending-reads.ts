import type { Failure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { ReadIndexState } from '../raft/index.js';
import { applyLagRefusal, readIndexTimeoutRefusal } from './proposals/refusals.js';
import type { LinearizableReadSink } from './types.js';

interface ReadBatch {
  readonly context: number;
  readonly sinks: LinearizableReadSink[];
  /** The index that these reads wait for; undefined until the core reports it. */
  index: LogIndex | undefined;
  /** The age of the batch, in ticks. */
  age: number;
}

/** The ReadIndex request or its response may be lost, so the request is resent after this many ticks. */
const REPEAT_TICKS = 4;
/** Reads wait at most this many election timeouts for the leader's response. */
const RESPONSE_TIMEOUTS = 2;
/** Reads wait at most this many election timeouts until this member has applied the index that they need. */
const APPLY_TIMEOUTS = 10;

/** Linearizable reads. All reads of one event loop iteration share one read index (thesis 6.4). */
export class PendingReads {
  private collecting: LinearizableReadSink[] = [];
  private batches: ReadBatch[] = [];
  private context: number;

  /** Contexts count up from `context`, so that replies to requests from before a restart match no read. */
  constructor(context: number) {
    this.context = context;
  }

  get hasNew(): boolean {
    return this.collecting.length > 0;
  }

  add(sink: LinearizableReadSink): void {
    this.collecting.push(sink);
  }

  /** Makes one batch of the collected reads. Returns the context for the request to the core. */
  close(): number {
    const context = ++this.context;
    this.batches.push({ context, sinks: this.collecting, index: undefined, age: 0 });
    this.collecting = [];
    return context;
  }

  confirmed(states: readonly ReadIndexState[]): void {
    for (const { context, index } of states) {
      const batch = this.batches.find((candidate) => candidate.context === context);
      if (batch !== undefined) batch.index ??= index;
    }
  }

  /**
   * `count` ticks have passed. Returns the contexts whose request must be sent again. Refuses reads that have waited
   * too long.
   */
  tick(count: number, electionTicks: number): number[] {
    if (this.batches.length === 0) return [];
    const again: number[] = [];
    const overdue: ReadBatch[] = [];
    for (const batch of this.batches) {
      const requested = Math.floor(batch.age / REPEAT_TICKS);
      batch.age += count;
      const hasResponse = batch.index !== undefined;
      if (batch.age >= (hasResponse ? APPLY_TIMEOUTS : RESPONSE_TIMEOUTS) * electionTicks) overdue.push(batch);
      else if (!hasResponse && Math.floor(batch.age / REPEAT_TICKS) > requested) again.push(batch.context);
    }
    if (overdue.length > 0) {
      this.batches = this.batches.filter((batch) => !overdue.includes(batch));
      for (const { index, sinks } of overdue) {
        for (const sink of sinks) sink.refused(index === undefined ? readIndexTimeoutRefusal() : applyLagRefusal());
      }
    }
    return again;
  }

  /** Completes the reads whose read index is at most `applied`. */
  release(applied: LogIndex): void {
    if (this.batches.length === 0) return;
    const ready = this.batches.filter(({ index }) => index !== undefined && index <= applied);
    if (ready.length === 0) return;
    this.batches = this.batches.filter((batch) => !ready.includes(batch));
    for (const batch of ready) for (const sink of batch.sinks) sink.readable(applied);
  }

  refuseAll(failure: Failure): void {
    const refused = [...this.batches.flatMap((batch) => batch.sinks), ...this.collecting];
    this.batches = [];
    this.collecting = [];
    for (const sink of refused) sink.refused(failure);
  }
}

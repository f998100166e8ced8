import { RingBuffer } from '@rfs/base/collections';
import type { Failure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { MAX_LOG_ENTRY_BYTES } from '../../journal/index.js';
import type { RaftCore } from '../../raft/index.js';
import type { ReplicatorLimits } from '../options.js';
import type { ProposalSink, ReplicationObserver } from '../types.js';
import { notLeaderRefusal } from './refusals.js';

/** The maximum number of event-loop iterations that proposals wait while more keep arriving. */
const MAX_BATCHING_ITERATIONS = 8;

interface Outstanding {
  /** Null if the sink has already been notified. */
  sink: ProposalSink | null;
  readonly bytes: number;
}

/**
 * Pending proposals: the new ones, which were not given to the core yet, and those in the log, by index. It batches
 * them for group commit, and applies backpressure: beyond its limits, clients get a RetriableException.
 */
export class PendingProposals {
  private readonly limits: ReplicatorLimits;
  private newData: Uint8Array[] = [];
  private newSinks: ProposalSink[] = [];
  private newBytes = 0;
  /**
   * The number of new proposals in the previous iteration, and the number of iterations in a row in which it has grown.
   */
  private seenCount = 0;
  private iterations = 0;
  private readonly ring = new RingBuffer<Outstanding>();
  private firstIndex = 0;
  private bytes = 0;

  constructor(limits: ReplicatorLimits) {
    this.limits = limits;
  }

  /** The number of proposals whose sinks wait for a result. */
  get count(): number {
    return this.ring.length + this.newData.length;
  }

  /** The total size of the pending proposals. */
  get waitingBytes(): number {
    return this.bytes + this.newBytes;
  }

  /** Why a proposal of `length` bytes cannot be accepted; undefined when it can. */
  refusalFor(length: number, observer: ReplicationObserver): Failure | undefined {
    const long = tooLong(length);
    if (long !== undefined) return long;
    if (this.count < this.limits.waitingCount && this.waitingBytes + length <= this.limits.waitingBytes)
      return undefined;
    observer.proposalRefused();
    return failure('RetriableException', 'Too many changes are waiting for the journal');
  }

  push(data: Uint8Array, sink: ProposalSink): void {
    this.newData.push(data);
    this.newSinks.push(sink);
    this.newBytes += data.length;
  }

  get hasNew(): boolean {
    return this.newData.length > 0;
  }

  /**
   * Called once per event-loop iteration to pass the new proposals to the core as one batch. Returns false to keep
   * waiting while each iteration brings more proposals: clients that get their responses together send their next
   * requests at about the same time, but not in the same iteration. Even a small batch costs each member a write,
   * messages and wake-ups. A single proposal does not wait.
   */
  propose(core: RaftCore): boolean {
    const data = this.newData;
    const sinks = this.newSinks;
    if (this.count > 1 && data.length > this.seenCount && ++this.iterations < MAX_BATCHING_ITERATIONS) {
      this.seenCount = data.length;
      return false;
    }
    this.seenCount = 0;
    this.iterations = 0;
    if (data.length === 0) return true;
    this.newData = [];
    this.newSinks = [];
    this.newBytes = 0;
    const first = core.propose(data);
    for (let i = 0; i < sinks.length; i++) {
      if (first === undefined) sinks[i]!.refused(notLeaderRefusal());
      else this.add((first + i) as LogIndex, sinks[i]!, data[i]!.length);
    }
    return true;
  }

  /** Adds the sink of the entry at `index`, which is above all earlier ones. */
  add(index: LogIndex, sink: ProposalSink, bytes: number): void {
    if (this.ring.length === 0) this.firstIndex = index;
    while (this.firstIndex + this.ring.length < index) this.ring.push({ sink: null, bytes: 0 });
    this.ring.push({ sink, bytes });
    this.bytes += bytes;
  }

  /** Returns the sink of `index`, or null when no caller waits for it. Must be called once for each index, in order. */
  take(index: LogIndex): ProposalSink | null {
    if (this.ring.length === 0 || index < this.firstIndex) return null;
    const oldest = this.ring.shift()!;
    this.firstIndex++;
    this.bytes -= oldest.bytes;
    return oldest.sink;
  }

  /** Tells all waiting sinks that the result is unknown. Their entries may still be applied. */
  refuseAll(refusal: Failure): void {
    const sinks = this.newSinks;
    this.newData = [];
    this.newSinks = [];
    this.newBytes = 0;
    for (let i = 0; i < this.ring.length; i++) {
      const outstanding = this.ring.at(i)!;
      const sink = outstanding.sink;
      outstanding.sink = null;
      sink?.refused(refusal);
    }
    for (const sink of sinks) sink.refused(refusal);
  }

  /**
   * Removes the proposals that are in the log, whose sinks were already notified. Other entries may reuse their
   * indexes.
   */
  clear(): void {
    this.ring.clear();
    this.bytes = 0;
  }
}

/** Returns a failure if an entry of `length` bytes exceeds the size limit. */
function tooLong(length: number): Failure | undefined {
  if (length <= MAX_LOG_ENTRY_BYTES) return undefined;
  return failure('IOException', `A change of ${length} bytes is above the limit of ${MAX_LOG_ENTRY_BYTES}`);
}

import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type { StoreReader, StoreSnapshot } from '@rfs/base/store';
import type { StateMachine } from '../namespace/index.js';
import { CooperativeScheduler, type TimeSlicedWork } from './scheduler.js';

/** The number of entries in one step of a permission scan. */
export const SCAN_ENTRIES_PER_STEP = 200;

/**
 * The time slice equals that of the call queue, so all long reads together get as much time as all other calls. The
 * reads of different users are interleaved, so that a short read does not wait for a long one. Each running read may
 * hold a store snapshot.
 */
const SLICING = { sliceMs: 1, concurrency: 8 };

/** The scheduler as the handlers of calls see it. */
export type ClientScanScheduler = Pick<ScanScheduler, 'addForClient' | 'addSnapshotScan'>;

type Source = Pick<StateMachine, 'snapshot' | 'reloads' | 'misses'> & {
  readonly tree: { readonly store: StoreReader };
};
/** Creates the work of a snapshot scan. Called while `store` has the same rows as the machine's tree. */
type Begin = (store: StoreReader) => TimeSlicedWork;

/**
 * The queue for long reads of the namespace. Block work has a separate queue, so block reports do not delay these
 * reads, and a user's `du` does not delay the repair of blocks.
 */
export class ScanScheduler extends CooperativeScheduler {
  private readonly machine: Source;
  private readonly sliceClock: Clock;

  constructor(machine: Source, clock: Clock, defer: (action: () => void) => void, logger: Pick<Logger, 'error'>) {
    super(machine.misses, clock, defer, logger, SLICING);
    this.machine = machine;
    this.sliceClock = clock;
  }

  /**
   * Adds work that reads one state of the namespace, while changes continue. The work gets a store snapshot only if it
   * outlasts its first time slice, because each one copies the write buffer and needs one of LMDB's few reader slots. If the
   * namespace is replaced by a Raft snapshot from the leader, the work begins again. `refuse` and `user` are those of
   * `addForClient`.
   */
  addSnapshotScan(begin: Begin, refuse: (refusal: Failure) => void, user?: string): void {
    const work = new SnapshotScan(this.machine, this.sliceClock, begin);
    this.addForClient(
      work,
      (refusal) => {
        work.close();
        refuse(refusal);
      },
      user,
    );
  }
}

class SnapshotScan implements TimeSlicedWork {
  private readonly machine: Source;
  private readonly clock: Clock;
  private readonly begin: Begin;
  private snapshot: StoreSnapshot | undefined;
  private work: TimeSlicedWork | undefined;
  private reloads = 0;
  /** The current rows during the first slice, in which nothing can change them, and afterwards their snapshot. */
  private readonly rows: StoreReader = {
    get: (key) => (this.snapshot ?? this.machine.tree.store).get(key),
    range: (...range) => (this.snapshot ?? this.machine.tree.store).range(...range),
  };

  constructor(machine: Source, clock: Clock, begin: Begin) {
    this.machine = machine;
    this.clock = clock;
    this.begin = begin;
  }

  step(): boolean {
    if (this.work === undefined || this.reloads !== this.machine.reloads) return this.runFirstSlice();
    const isDone = this.work.step() === true;
    if (isDone) this.close();
    return isDone;
  }

  close(): void {
    this.snapshot?.close();
    this.snapshot = undefined;
  }

  private runFirstSlice(): boolean {
    this.close();
    this.reloads = this.machine.reloads;
    this.work = this.begin(this.rows);
    const endMs = this.clock.monotonicMs() + SLICING.sliceMs;
    do if (this.work.step() === true) return true;
    while (this.clock.monotonicMs() < endMs);
    this.snapshot = this.machine.snapshot();
    return false;
  }
}

import type { Clock } from '@rfs/base/seams';
import type { StoreReader, StoreSnapshot } from '@rfs/base/store';
import type { StateMachine } from '../namespace/index.js';
import { type SlicedWork, Slices } from './slices.js';

type Source = Pick<StateMachine, 'snapshot' | 'reloads'>;
/** Is called while `store` has the same rows as the machine's tree. */
type Begin = (store: StoreReader) => SlicedWork;

/**
 * The queue for long reads of the namespace. The work on blocks has another one. So block reports do not delay these reads,
 * and a user's `du` does not delay the repair of blocks.
 */
export class Scans extends Slices {
  private readonly machine: Source;

  constructor(machine: Source, clock: Clock, nextTurn: (action: () => void) => void) {
    super(clock, nextTurn);
    this.machine = machine;
  }

  /**
   * Adds work that reads one state of the namespace, while changes go on. It gets that state when its turn comes, because
   * each open state needs memory and one of LMDB's few places for readers. If the namespace is replaced by a copy from the
   * leader, the work begins again.
   */
  addStable(begin: Begin): void {
    this.add(new StableWork(this.machine, begin));
  }
}

class StableWork implements SlicedWork {
  private readonly machine: Source;
  private readonly begin: Begin;
  private running: { readonly store: StoreSnapshot; readonly work: SlicedWork; readonly reloads: number } | undefined;

  constructor(machine: Source, begin: Begin) {
    this.machine = machine;
    this.begin = begin;
  }

  step(): boolean {
    const { reloads } = this.machine;
    if (this.running?.reloads !== reloads) {
      this.running?.store.close();
      const store = this.machine.snapshot();
      this.running = { store, work: this.begin(store), reloads };
    }
    if (!this.running.work.step()) return false;
    this.running.store.close();
    return true;
  }
}

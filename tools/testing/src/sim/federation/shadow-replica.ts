import { type FederationState, type NamespaceBlockListener, StateMachine } from '@rfs/namenode/namespace';
import { MemoryStore } from '@rfs/namenode/store';
import type { ComparableLogEntry } from '../checkers/history.js';
import { InvariantViolation } from '../world/invariant.js';

/** A shadow has no block map, so it ignores every event. */
const NOOP_LISTENER = new Proxy({}, { get: () => () => {} }) as NamespaceBlockListener;

/**
 * One more replica of a group, for the checks. It never fails, and applies each entry as soon as any member has. So the
 * shadows together show the whole federation at one moment.
 */
export class ShadowNamespaceReplica {
  /** The number that its nameservice has, or gets when it is added. */
  readonly number: number;
  readonly name: string;
  readonly store: MemoryStore;
  readonly machine: StateMachine;

  constructor(number: number, store = new MemoryStore()) {
    this.number = number;
    this.name = `ns${number + 1}`;
    this.store = store;
    this.machine = new StateMachine(store, NOOP_LISTENER, {
      defectFound: (index, error) => {
        throw new InvariantViolation('exception', `entry ${index} of ${this.name}: ${error.stack}`);
      },
    });
  }

  get federation(): FederationState | undefined {
    return this.machine.federation;
  }

  get epoch(): number {
    return this.federation?.epoch ?? 0;
  }

  get attributesVersion(): number {
    return this.federation?.participation.attributesVersion ?? 0;
  }

  /** Returns the reply or the refusal. */
  apply(entry: ComparableLogEntry): unknown {
    const results: unknown[] = [];
    this.machine.applyBatch([entry], results);
    return results[0];
  }
}

import type { Random } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { LogApplier } from '@rfs/namenode/consensus/replicator';
import type { CommittedEntry, StateMachine } from '@rfs/namenode/namespace';
import type { VerifiedStore } from '@rfs/namenode/store';
import type { SimMember, SimWorld } from '../world/types.js';
import type { HashedMemoryStore } from './hashed-store.js';
import { reloadStateMachine } from './states.js';

/** Before one in this many batches, a replica drops everything that it keeps in memory, as after a restart. */
const REOPENED_ONE_IN = 20;

/** A member's state machine. Everything that it applies is compared with the model and with the other members. */
export function createLogApplier(
  world: SimWorld,
  member: SimMember,
  store: VerifiedStore<HashedMemoryStore>,
  machine: StateMachine,
  random: Random,
): LogApplier {
  return {
    get appliedIndex(): LogIndex {
      return machine.appliedIndex as LogIndex;
    },
    get appliedTerm(): Term {
      return machine.appliedTerm as Term;
    },
    get unusable() {
      return store.damage;
    },
    congested: false,
    applyBatch: (entries, results) => {
      if (random.below(REOPENED_ONE_IN) === 0 && !store.engine.isSpoiled) reloadStateMachine(store, machine);
      const taken = (world.bugHooks.apply?.(entries, member) ?? entries) as readonly CommittedEntry[];
      machine.applyBatch(taken, results);
      recordAppliedBatch(world, member, entries, results, store.engine);
      member.running?.server?.services.applied();
    },
  };
}

/** Tells the history what a member has applied, and the state that it has then. */
export function recordAppliedBatch(
  { history }: SimWorld,
  { id }: SimMember,
  entries: readonly CommittedEntry[],
  results: readonly unknown[],
  store: HashedMemoryStore,
): void {
  const last = entries.length - 1;
  if (store.isSpoiled && history.hasState(entries[last]!.index, store.rowsHash)) store.isSpoiled = false;
  for (let i = 0; i <= last; i++)
    history.applied(id, entries[i]!, results[i], i === last && !store.isSpoiled ? store.rowsHash : undefined);
}

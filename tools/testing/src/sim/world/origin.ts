import type { Store } from '@rfs/base/store';
import { seededRandom } from '@rfs/base/system';
import { CLUSTER_IDENTITY_ENTRY_KIND, NOOP_BLOCK_LISTENER, StateMachine } from '@rfs/namenode/namespace';
import { advanceCounters, drawOldCounters, type NamespaceCounters } from '@rfs/namenode/namespace/counters.fixture';
import { VerifiedStore } from '@rfs/namenode/store';
import { HashedMemoryStore } from '../members/hashed-store.js';
import { bootstrapLogEntry } from '../model/commands.js';
import type { SimOptions } from '../options.js';

/** The counters after which the log of an old cluster begins; undefined for the one run in four that has a new cluster. */
export function drawOrigin({ seed }: SimOptions): NamespaceCounters | undefined {
  const random = seededRandom(`${seed} origin`);
  return random.below(4) === 0 ? undefined : drawOldCounters(random);
}

/** Writes an empty filesystem with these counters into an empty store. */
export function writeOldNamespace<S extends Store>(store: S, origin: NamespaceCounters): S {
  const entry = { index: 1, term: 1, kind: CLUSTER_IDENTITY_ENTRY_KIND, data: bootstrapLogEntry() };
  new StateMachine(store, NOOP_BLOCK_LISTENER).applyBatch([entry], []);
  advanceCounters(store, origin);
  return store;
}

/** The rows with which the members of an old cluster begin. */
export function oldStoreImage(origin: NamespaceCounters): HashedMemoryStore {
  return writeOldNamespace(new VerifiedStore(new HashedMemoryStore()), origin).engine.image();
}

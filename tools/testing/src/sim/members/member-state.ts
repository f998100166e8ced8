import type { RaftReplicator } from '@rfs/namenode/consensus/replicator';
import type { StateMachine } from '@rfs/namenode/namespace';
import type { ReplicatedLog } from '@rfs/namenode/runtime';
import type { StateReplication } from '@rfs/namenode/storage';
import type { VerifiedStore } from '@rfs/namenode/store';
import type { HashedMemoryStore } from './hashed-store.js';

/** What differs between a journal node, a namenode with its own store, and one with a remote store. */
export interface MemberStateBackend {
  /** All rows that the machine sees. */
  readonly store: HashedMemoryStore;
  readonly machine: StateMachine;
  /** The store as the machine uses it, and how the log reaches it. Absent on a journal node. */
  readonly namenode?: { readonly store: VerifiedStore; readonly replication: StateReplication };
  /** The journal is open. Returns the log that takes the proposals. */
  attach(replicator: RaftReplicator): ReplicatedLog;
  /** Called from time to time: the store becomes durable, and the journal may cut the entries that it contains. */
  compact(replicator: RaftReplicator): void;
}

import type { Config } from '@rfs/base/config';
import type { LogIndex } from '@rfs/base/ids';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Store } from '@rfs/base/store';
import type { IntegrityHistoryStore, IntegrityMonitor } from '../consensus/integrity/index.js';
import type { LogApplier, RaftGroupView, RaftReplicator } from '../consensus/replicator/index.js';
import type { RaftSnapshotStore } from '../consensus/state-transfer/index.js';
import type { NamenodeEnv } from '../environment/index.js';
import type { MemberIntegrityProto } from '../generated/raft.js';
import type { StateMachine } from '../namespace/index.js';
import type { ReplicatedLog } from '../runtime/index.js';
import type { RemoteStore, StoreLocation, VerifiedStore } from '../store/index.js';
import type { NameDirectories } from './directories/name-directories.js';

/** Receives notifications of changes of the state. There are none before the replicator starts. */
export interface NamenodeStateListener {
  /** A batch of the log was applied. */
  readonly applied: () => void;
  /**
   * Called when the whole state was replaced, for which there are no change events. `done` may be called
   * asynchronously.
   */
  readonly replaced: (done: () => void) => void;
}

/** How the log reaches a member's state. */
export interface StateReplication {
  readonly applier: LogApplier;
  /** The store; absent on a journal node, and with a remote store. */
  readonly engine?: RaftSnapshotStore;
  /**
   * Used without an engine: called when the journal restarts after `index`. Must call `done` when the applier has
   * reached that index.
   */
  readonly onReset?: (index: LogIndex, done: () => void) => void;
}

/** The components of a Raft member that its state uses. */
export interface AttachedMember {
  readonly replicator: RaftReplicator;
  readonly group: RaftGroupView;
  readonly integrity: IntegrityMonitor;
}

export interface NamenodeStateDeps {
  readonly config: Config;
  readonly env: NamenodeEnv;
  readonly directories: NameDirectories;
  readonly history: IntegrityHistoryStore;
  /** No other member is configured. */
  readonly isAlone: boolean;
  readonly openMachine: (store: Store, maxBatchBytes?: number) => StateMachine;
  readonly listener: NamenodeStateListener;
  readonly lifecycle: Lifecycle;
}

/** The namespace in its store, and all that depends on whether the store is local or remote. */
export interface NamenodeState {
  readonly store: VerifiedStore;
  readonly machine: StateMachine;
  /** The engine of `store`, if it is a remote store. */
  readonly remote?: RemoteStore;
  /** What another thread needs to open the store: the directory of LMDB, or the settings of the engine. */
  readonly location: StoreLocation;
  readonly sizes?: () => Partial<MemberIntegrityProto>;
  readonly replication: StateReplication;
  /** False while a remote store is ahead of the journal and may therefore belong to another log. */
  readonly isVerified?: () => boolean;
  /** See `Checkpointer.checkpointIndex`. */
  checkpointIndex(): number;
  /** See `Checkpointer.requiredIndex`. */
  readonly requireCheckpoint?: (index: number) => void;
  /** See `Checkpointer.scrubLocal`. */
  readonly scrubCheckpoint?: () => Iterable<void>;
  /** Called when the journal is open. Returns the log that takes the proposals. */
  attach(member: AttachedMember): ReplicatedLog;
}

import { loadConfig, replicatorOptions } from '@rfs/base/config';
import type { Clock, Disk, Random } from '@rfs/base/env';
import { JOURNAL_WRITE_BYTES } from '../journal/index.js';
import type { RaftMessage } from '../raft/index.js';
import type { CommittedEntryFetcher, Defer, LogApplier, ReplicationObserver, StateTransfer } from './types.js';

/** The limits of the replicator, and what happens when they are reached. */
export type ReplicatorLimits = Readonly<typeof DEFAULT_REPLICATOR_LIMITS>;

export const DEFAULT_REPLICATOR_LIMITS = {
  ...loadConfig(replicatorOptions, {}).getAll(replicatorOptions),
  /** The maximum number of proposals that wait to be applied. Additional proposals get a RetriableException. */
  waitingCount: 100_000,
  /** The maximum number of entries in one transaction of the state machine. */
  applyCount: 512,
  /** The maximum total size of the entries in one transaction. */
  applyBytes: 1 << 20,
  /** After this long the apply loop lets other work run. */
  applySliceMs: 10,
  /** When the state machine is congested, the apply loop checks again after this long. */
  applyPauseMs: 5,
  /** The maximum time for which the journal retains entries that are applied and durable elsewhere. */
  retainedMs: 86_400_000,
  /** The maximum number of bytes of one write to the journal. */
  writeBytes: JOURNAL_WRITE_BYTES,
  /** The delay before a write that failed on a full disk is retried. */
  fullRetryMs: 1000,
};

/** The connection to the other members, and the timing of elections. */
export interface RaftTransport {
  /** Sends the messages if it can. Messages may be lost. */
  send(messages: readonly RaftMessage[]): void;
  /** The length of one tick of the election clock. */
  readonly tickMs: number;
  /** The election timeout. After this many ticks without a message from the leader a follower becomes a candidate. */
  readonly electionTicks: number;
  /**
   * For this many ticks after a follower heard from its leader, it votes for no other member, even if the leader seems
   * to have exited; see `RaftCore.lost`.
   */
  readonly leaseTicks?: number;
  /** Ticks between a leader's heartbeats; 1 by default. */
  readonly heartbeatTicks?: number;
  /** Bytes of entries that stay in memory for members that are a little behind. */
  readonly cacheBytes?: number;
  /** The maximum number of bytes of entries in one append; 1 MiB by default. */
  readonly appendBytes?: number;
}

export interface ReplicatorOptions {
  readonly disk: Disk;
  /** The journal's own directory. */
  readonly directory: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly defer: Defer;
  readonly applier: LogApplier;
  readonly observer: ReplicationObserver;
  /** True when no other member is configured. Only then may an empty directory become a new cluster by itself. */
  readonly alone: boolean;
  /** True when the node will join a group: the directory may be empty, and `join` is called instead of `start`. */
  readonly joins?: boolean;
  /** True for a journal node: it applies nothing, becomes a candidate late, and never serves calls when it leads. */
  readonly isJournalNode?: boolean;
  /** The newest log version that this release supports, which is reported to the leader. 0 by default. */
  readonly knownVersion?: number;
  /** Undefined for a group with one member. */
  readonly peers?: RaftTransport;
  /** Undefined if no state can be fetched. A member whose next entry has been compacted then cannot catch up. */
  readonly transfer?: StateTransfer;
  /** Undefined if no entries can be fetched. A namenode whose journal has a gap then does not start. */
  readonly fetchEntries?: CommittedEntryFetcher;
  /** Returns the data of the identity entry when a new cluster is created. Called at most once. */
  readonly identity: () => Uint8Array;
  /** Returns the context of a new cluster's first membership. Called after `identity`. */
  readonly context?: () => Uint8Array;
  /**
   * Called once when the node cannot continue: a sync failed, the journal is corrupt, or the state machine threw an
   * error.
   */
  readonly fatal: (error: Error) => void;
  /** Called at each warning threshold as the journal grows towards `maxBytes`, at which writes are rejected. */
  readonly onJournalGrowth?: (bytes: number, maxBytes: number) => void;
  /** Called when a disk now counts as hung, and with undefined when all disks respond again. */
  readonly hung?: (disk: HungDiskKind | undefined) => void;
  /** Called when the journal turns out to have lost a write. A sole voter drops it, and any other member recovers. */
  readonly onLoss?: (isDropped: boolean) => void;
  readonly limits?: Partial<ReplicatorLimits>;
}

/** Identifies a hung disk by the data that it stores. */
export type HungDiskKind = 'journal' | 'state';

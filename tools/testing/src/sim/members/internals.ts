import type { BlockId, LogIndex, Term } from '@rfs/base/ids';
import type { BlockManager, Datanode, DatanodeStorageInfo } from '@rfs/namenode/blocks';
import type { Journal } from '@rfs/namenode/consensus/journal';
import type { LogEntry, Membership, PeerId, RaftCore } from '@rfs/namenode/consensus/raft';
import type { RaftReplicator } from '@rfs/namenode/consensus/replicator';
import type { StateMachine } from '@rfs/namenode/namespace';

/** The log of the Raft core. Checks read it, and planted bugs change it. */
export interface RaftLogInternals {
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly committed: LogIndex;
  readonly saved: LogIndex;
  term(index: LogIndex): Term | undefined;
  push(entry: LogEntry): void;
  slice(from: LogIndex, to: LogIndex, maxBytes: number): LogEntry[];
  commitTo(index: LogIndex): boolean;
  merge(
    prevIndex: LogIndex,
    prevTerm: Term,
    entries: readonly LogEntry[],
  ): { last: LogIndex; firstNew: LogIndex | undefined } | undefined;
}

/** The member in the Raft core. */
export interface RaftMemberInternals {
  readonly log: RaftLogInternals;
  readonly reads: { readonly confirmedTick: number; confirm(round: number): unknown };
  readonly role: string;
  readonly progress: ReadonlyMap<PeerId, { readonly match: LogIndex }>;
  membershipAt(index: LogIndex): Membership;
  readStates: { context: number; index: LogIndex }[];
}

/** Private parts of a replicator. The simulator’s checks only read them; only planted bugs change them. */
export interface ReplicatorInternals {
  readonly core: RaftCore | undefined;
  readonly elections: { readonly leaseMs: number; holdsLease(tick: number, nowMs?: number): boolean };
  readonly journal: Journal;
}

export function replicatorInternalsOf(replicator: RaftReplicator): ReplicatorInternals {
  return replicator as unknown as ReplicatorInternals;
}

export function raftMemberInternalsOf(core: RaftCore): RaftMemberInternals {
  return (core as unknown as { readonly member: RaftMemberInternals }).member;
}

/** A private component of a block manager. */
export function blockComponentOf<Component>(blocks: BlockManager, name: string): Component {
  const component = (blocks as unknown as { parts: Record<string, Component> }).parts[name];
  if (component === undefined) throw new Error(`the block manager has no component ${name}`);
  return component;
}

/** The part of a block manager that decides whether a block has enough replicas without a decommissioning datanode. */
export function datanodeAdminManagerOf(blocks: BlockManager): { isSufficient: () => boolean } {
  return blockComponentOf(blocks, 'adminManager');
}

/** The part of a block manager that orders copies of a block. */
export function reconstructionSchedulerOf(blocks: BlockManager): InnerWork {
  return blockComponentOf(blocks, 'scheduler');
}

interface InnerWork {
  blocksLeft: number;
  readonly deps: { readonly pulls: { planLastResort: () => undefined } };
  plan(slot: number): unknown;
}

/** The part of a block manager that keeps reports about blocks that are not in its log yet. */
export function earlyBlockReportsOf(blocks: BlockManager): { add: () => boolean } {
  return blockComponentOf(blocks, 'messages');
}

/** Calls `listener` whenever the block manager has chosen a replica for deletion. */
export function onMarkedExcess(blocks: BlockManager, listener: (datanode: Datanode, id: BlockId) => void): void {
  const replicas = blockComponentOf<InnerReplicas>(blocks, 'replicas');
  const { map } = replicas;
  const setFlags = replicas.setFlags.bind(replicas);
  replicas.setFlags = (slot, ref, flags) => {
    const before = replicas.excessCount;
    setFlags(slot, ref, flags);
    if (replicas.excessCount > before) listener(map.storageOf(slot, ref).datanode, map.replicaIdAt(slot, ref));
  };
}

interface InnerReplicas {
  readonly excessCount: number;
  readonly map: {
    storageOf(slot: number, ref: number): DatanodeStorageInfo;
    replicaIdAt(slot: number, ref: number): BlockId;
  };
  setFlags(slot: number, ref: number, flags: number): void;
}

/** The part of a state machine that records the changes for those who follow them. */
export function changeFeedOf(machine: StateMachine): { renamed: () => void } {
  return (machine as unknown as { view: { feed: { renamed: () => void } } }).view.feed;
}

/** The part of a state machine that keeps rows for snapshots. */
export function snapshotCopyOnWriteOf(machine: StateMachine): InnerCopyOnWrite {
  return (machine as unknown as { view: { copyOnWrite: InnerCopyOnWrite } }).view.copyOnWrite;
}

interface InnerCopyOnWrite {
  preserve: () => undefined;
  preserveRemovedBlock: () => boolean;
}

/** The part of a block manager that counts the internal blocks of a block group, in sets of bits. */
export function internalBlockCountsOf(blocks: BlockManager): InnerInternalBlockCounts {
  return blockComponentOf<{ internalBlocks: InnerInternalBlockCounts }>(blocks, 'redundancy').internalBlocks;
}

interface InnerInternalBlockCounts {
  readonly wanted: number;
  live: number;
  duplicated: number;
  count(map: unknown, slot: number): void;
}

/** The part of a block manager that checks a deletion again before it is sent. */
export function deletionDispatcherOf(blocks: BlockManager): {
  isStillInvalid: (datanode: Datanode, id: number) => boolean;
} {
  return blockComponentOf(blocks, 'deleter');
}

/** The part of a state machine that carries out one command. */
export function commandExecutorOf(machine: StateMachine): { execute: (entry: unknown) => unknown } {
  return machine as unknown as ReturnType<typeof commandExecutorOf>;
}

/** The part of a block manager that keeps the locations from a saved map. */
export function savedLocationsOf(blocks: BlockManager): { readerOf: () => () => number } {
  return blockComponentOf(blocks, 'saved');
}

/** The part of a block manager that maintains the epochs and hashes of replicas. */
export function replicaTrackerOf(blocks: BlockManager): { touchUnlisted: () => void } {
  return blockComponentOf(blocks, 'replicas');
}

/** The part of a block manager that judges reported replicas. */
export function reportProcessorOf(blocks: BlockManager): { unfinalized: () => void } {
  return blockComponentOf(blocks, 'reportProcessor');
}

import { formatAddress, requireAddress } from '@rfs/base/address';
import type { IncarnationProto } from '../../../generated/raft.js';
import type { PeerId } from '../../raft/index.js';
import type { LinearizableReadSink } from '../types.js';

/** A member of the group, as described in the newest membership of the log. */
export interface RaftMemberInfo {
  /** The Raft id, which is never used twice: a member that lost its disk gets a new one. */
  readonly id: PeerId;
  /** HDFS's namenode id, such as nn1. */
  readonly name: string;
  /** A journal node votes and keeps the journal, but applies no entries. */
  readonly role: 'namenode' | 'journal';
  /** host:port of its RPC port, where clients and datanodes reach it. */
  readonly rpc: string;
  /** host:port of its HTTP port. */
  readonly http: string;
  /** host:port where the other members connect to it. `peerAddress` has the default. */
  readonly peer?: string | undefined;
  /** The member stays a learner: it serves reads, and never votes. */
  readonly isReader?: boolean | undefined;
  /** For a learner: the name of the dead voter that it replaces once it has caught up. */
  readonly replaces?: string | undefined;
}

/** host:port where other members connect to this member. By default it is the port after the RPC port. */
export function peerAddress({ rpc, peer }: Pick<RaftMemberInfo, 'rpc' | 'peer'>): string {
  if (peer !== undefined) return peer;
  const { host, port } = requireAddress(rpc);
  return formatAddress({ host, port: port + 1 });
}

/** True when both describe the same node at the same addresses. */
export function isSameRaftMember(a: Omit<RaftMemberInfo, 'id'>, b: Omit<RaftMemberInfo, 'id'>): boolean {
  return a.name === b.name && a.role === b.role && a.rpc === b.rpc && a.http === b.http && a.peer === b.peer;
}

/** The `ancestors` of a group that is restored from a state of this incarnation. */
export function restoredGroupAncestors(incarnation: IncarnationProto | undefined): number[] {
  return incarnation === undefined || incarnation.id === 0 ? [] : [...incarnation.ancestors, incarnation.id];
}

/** The view of the Raft group that services use to decide whether to serve, hold or forward a request. */
export interface RaftGroup {
  readonly self: PeerId;
  /** True while this member leads and has applied its term's first entry. */
  readonly leading: boolean;
  /**
   * True while this member is `leading` and no other member can lead yet. A quorum has acknowledged recent messages of
   * this member, and does not yet vote for another candidate. A margin covers clock drift (thesis 6.4.1). The time
   * counts from sending, by a clock that continues while the process is paused, and is checked at each call. So a
   * leader that was paused gets false before it reads from its first socket. Always true for a leader that is the only
   * member. False during a transfer of leadership, which invalidates the lease.
   *
   * For a write, the caller may pass the time on the monotonic clock at which the request arrived. A deposed leader
   * cannot commit the changes that it accepts.
   */
  leased(nowMs?: number): boolean;
  /** True while `leased`, and everything committed is applied here: a read now returns the newest data. */
  readonly current: boolean;
  /** True while this member's state must not be used, because it is damaged or disputed. */
  readonly isWithdrawn: boolean;
  /** The time that this member's journal takes for a write and its sync, at best, in recent writes. */
  readonly journalWriteMs: number;
  /** The leader, as far as this member knows; undefined when there is none. */
  readonly leader: RaftMemberInfo | undefined;
  readonly members: readonly RaftMemberInfo[];
  /**
   * Distinguishes the groups that share this cluster id. Undefined while this node's log does not list it as a member.
   */
  readonly incarnation?: IncarnationProto | undefined;
  /**
   * On the leader: the newest log version that a member's release supports. Undefined if the member does not respond.
   */
  knownVersion(member: PeerId): number | undefined;
  /**
   * Calls the sink once everything is applied here that any member had committed before this call (thesis 6.4). A
   * follower asks its leader. Refused when there is no leader, or when the leader does not respond.
   */
  readIndex(sink: LinearizableReadSink): void;
  /**
   * Calls `listener` after every change of `leading`, `leader` or `members`. The returned function unregisters the
   * listener.
   */
  watch(listener: () => void): () => void;
}

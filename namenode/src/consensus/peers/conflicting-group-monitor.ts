// Finds a second Raft group of the same cluster that `checkConflictingGroups` could not reach at startup. All evidence
// comes over the member port, where both sides prove that they know the cluster secret.
import { type Clock, PeriodicTask } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { DescribeGroupResponseProto, GroupClaimProto } from '../../generated/raft.js';
import { peerAddress } from '../replicator/index.js';
import { describeGroupIncarnation, isRaftGroupRestoredFrom } from './conflicting-groups.js';

const POLL_MS = 2000;

export interface ConflictingGroupMonitorDeps {
  readonly clock: Clock;
  /** This member's present claim. */
  readonly claim: () => GroupClaimProto;
  /** The known member addresses to which this member has no Raft link. A healthy group has none. */
  readonly unlinkedAddresses: () => readonly string[];
  /** Sends this member's claim to an address, and returns the claim of the node there. */
  readonly exchange: (address: string, claim: GroupClaimProto) => Promise<GroupClaimProto | Failure>;
  /** See `checkRollback`. */
  readonly checkRollback: (other: DescribeGroupResponseProto) => string | undefined;
  /** Called when this member must stop permanently. */
  readonly onSuperseded: (reason: string) => void;
  /** Called when this member is tentative and must exit. Otherwise it would serve old data, and datanodes would obey neither group. */
  readonly onStray: (reason: string) => void;
  /** Called with the reason when this member must refuse changes, and with undefined when it may accept them again. */
  readonly onConflict: (reason: string | undefined) => void;
}

/** A working group that is in conflict with this one. */
interface Rival {
  readonly reason: string;
  /** The member addresses of its voters. */
  readonly voters: readonly string[];
  /** The voters that are known to have stopped or left it. A timeout proves neither. */
  readonly gone: Set<string>;
}

/**
 * Only the leader of a quorum speaks for its group, so a stray member stops nobody. A member stops if such a group
 * supersedes its own, or if it is tentative. If neither group gives way, it refuses changes until the other group
 * has lost its majority.
 */
export class ConflictingGroupMonitor {
  private readonly deps: ConflictingGroupMonitorDeps;
  private readonly polls: PeriodicTask;
  /** By incarnation id. */
  private readonly rivals = new Map<number, Rival>();
  /** The leaders that members of other groups have named since the last poll. */
  private readonly leaders = new Set<string>();
  private isClosed = false;
  private conflict: string | undefined;

  constructor(deps: ConflictingGroupMonitorDeps) {
    this.deps = deps;
    this.polls = new PeriodicTask(deps.clock, POLL_MS, () => this.poll());
  }

  /** Polls until `close` is called. */
  start(): void {
    this.polls.runNow();
  }

  close(): void {
    this.isClosed = true;
    this.polls.stop();
  }

  /** Exchanges claims once with each node that may belong to another group. */
  async poll(): Promise<void> {
    const { unlinkedAddresses, exchange, claim } = this.deps;
    const voters = [...this.rivals.values()].flatMap((rival) => rival.voters);
    const addresses = new Set([...unlinkedAddresses(), ...this.leaders, ...voters]);
    this.leaders.clear();
    await Promise.all(
      Array.from(addresses, async (address) => this.onResponse(address, await exchange(address, claim()))),
    );
  }

  /** Acts on the claim of another node, and returns this member's claim. */
  onClaim(other: GroupClaimProto): GroupClaimProto {
    const own = this.deps.claim();
    const isRunning = !this.isClosed && own.group.isStarting !== true;
    if (isRunning && own.group.clusterId === other.group.clusterId) this.compare(own, other);
    return own;
  }

  private onResponse(address: string, response: GroupClaimProto | Failure): void {
    if (!isFailure(response)) this.onClaim(response);
    else if (!hasSubcode(response, 'CONNECTION_REFUSED')) return;
    for (const [id, { voters, gone }] of this.rivals) {
      if (!isFailure(response) && response.group.incarnation?.id === id) gone.delete(address);
      else if (voters.includes(address)) gone.add(address);
      if (gone.size >= voters.length / 2) this.rivals.delete(id);
    }
    this.reportConflict();
  }

  private compare(own: GroupClaimProto, { group, hasLease, isTentative }: GroupClaimProto): void {
    const rollback = this.deps.checkRollback(group);
    if (rollback !== undefined) this.deps.onSuperseded(rollback);
    const [ours, theirs] = [own.group.incarnation, group.incarnation];
    const leader = group.members.find(({ member }) => member.id === group.leader)?.member;
    if (ours === undefined || theirs === undefined || ours.id === theirs.id || leader === undefined) return;
    this.leaders.add(peerAddress(leader));
    if (!hasLease || isTentative) return;
    const facts =
      `Cluster ${group.clusterId} has two Raft groups. This node belongs to ${describeGroupIncarnation(ours)}, and ` +
      `${leader.rpc} leads ${describeGroupIncarnation(theirs)}`;
    if (isRaftGroupRestoredFrom(theirs, ours)) this.deps.onSuperseded(`${facts}, which supersedes it`);
    else if (own.isTentative) this.deps.onStray(facts);
    else if (!isRaftGroupRestoredFrom(ours, theirs)) {
      const reason = `${facts}. Changes are refused until you stop the members of one group. See "rfs doctor"`;
      const voters = group.members.filter(({ voter }) => voter).map(({ member }) => peerAddress(member));
      this.rivals.set(theirs.id, { reason, voters, gone: new Set() });
      this.reportConflict();
    }
  }

  private reportConflict(): void {
    const [rival] = this.rivals.values();
    if (rival?.reason === this.conflict) return;
    this.conflict = rival?.reason;
    this.deps.onConflict(this.conflict);
  }
}

import type { Membership, PeerId } from '@rfs/namenode/consensus/raft';
import type { RaftMemberInfo } from '@rfs/namenode/consensus/replicator';
import { CommandKind, type NamespaceLimits } from '@rfs/namenode/namespace';
import { replicatorInternalsOf } from '../members/internals.js';
import { OPERATOR } from '../members/server.js';
import { SIM_ACCESS_POLICY_VERSIONS } from '../model/model-policies.js';
import type { SimMember, SimWorld } from '../world/types.js';
import { setAccessPoliciesCommand } from './policies.js';

const CHECK_MS = 700;
/** Configurations that the operator chooses from. */
const SETTINGS: readonly Pick<
  NamespaceLimits,
  'protectedDirectories' | 'protectedSubdirectories' | 'ownersSetQuota'
>[] = [
  { protectedDirectories: '', protectedSubdirectories: false, ownersSetQuota: false },
  { protectedDirectories: '/d0/a,/d1', protectedSubdirectories: false, ownersSetQuota: true },
  { protectedDirectories: '/d1/b,/d2', protectedSubdirectories: true, ownersSetQuota: false },
];
/** No result is needed: the membership managers continue from there, and the model reads the log. */
const NOBODY_WAITS = { applied: () => {}, refused: () => {} };

/**
 * The operator of the cluster. It gives a machine an empty disk when the old one is lost, or when the machine was
 * removed from the group. The group’s membership managers do the rest. Sometimes it takes the vote from a voter, or removes a
 * voter from the group.
 */
export class SimOperator {
  private readonly world: SimWorld;
  /** The members in the first entries of the log. */
  private readonly initialMembers: readonly RaftMemberInfo[];
  private safeUntilMs = 0;
  /** The configuration now. A namenode reads it when it starts, and writes it to the log when it becomes the leader. */
  settings = SETTINGS[0]!;
  /** The ids of the storages that exist, and the addresses of their datanodes. By default these are modelled. */
  existingStorages = (): string[] =>
    this.world.datanodes.flatMap(({ id, volume }) => [volume.storageId, `${id.ipAddr}:${id.xferPort}`]);

  constructor(world: SimWorld, initialMembers: readonly RaftMemberInfo[]) {
    this.world = world;
    this.initialMembers = initialMembers;
    this.inspect();
  }

  /** True while the membership is not complete. */
  get isBusy(): boolean {
    const membership = this.world.leader()?.running?.replicator.membership;
    return membership === undefined || !this.isComplete(membership);
  }

  /**
   * True when every machine runs, its disk can be trusted, and all members know that it is a voter. Then new faults are
   * allowed.
   */
  get isWhole(): boolean {
    return this.world.members.every(({ isHarmed, running }) => {
      const membership = running?.replicator.membership;
      return !isHarmed && membership !== undefined && this.isComplete(membership);
    });
  }

  /**
   * True when at least one machine runs, no disk is distrusted, and all running machines know all machines as voters.
   * So a quorum is enough.
   */
  get isSettled(): boolean {
    const { members } = this.world;
    if (members.every(({ running }) => running === undefined)) return false;
    return members.every(({ id, isHarmed, running }) => {
      const membership = running?.replicator.membership;
      return (
        id !== 0 && !isHarmed && (running === undefined || (membership !== undefined && this.isComplete(membership)))
      );
    });
  }

  /** False for the only namenode, because no other member has a state. */
  isReplaceable(member: SimMember): boolean {
    return this.world.members.some((other) => other !== member && !other.isJournalNode);
  }

  /** The member’s disk is lost or cannot be trusted. */
  lost(member: SimMember): void {
    member.crash();
    const { id } = member;
    member.replace();
    if (this.world.bugHooks.keepsName === true) {
      member.id = id;
      member.bootstrap(this.initialMembers);
    }
    this.world.crash(member, 200 + this.world.random.below(3000));
  }

  /** Takes the member’s vote away if the cluster is complete, and has another namenode. Its leader gives the vote back later. */
  demote(member: SimMember): void {
    const leader = this.world.leader();
    if (leader === undefined || !this.isWhole || !this.isReplaceable(member)) return;
    const { process, replicator } = leader.running!;
    const { voters, context } = replicator.membership!;
    const others = voters.filter((id) => id !== member.id);
    process.run(() => replicator.changeMembership({ voters: others, learners: [member.id], context }, NOBODY_WAITS));
  }

  /**
   * Distributes the votes again. Usually several change at once, which needs a joint membership. Other members may be
   * down. The leader keeps its own vote, and its membership manager gives the others back.
   */
  deal(): void {
    const { world } = this;
    const leader = world.leader();
    if (leader === undefined || leader.isJournalNode || world.members.some(({ id, isHarmed }) => id === 0 || isHarmed))
      return;
    const { process, replicator } = leader.running!;
    const { voters, learners, context } = replicator.membership!;
    const { durable } = replicator.retention.durableIndexReport;
    const all = [...voters, ...learners];
    const mayVote = (id: PeerId): boolean => voters.includes(id) || (replicator.progressOf(id)?.match ?? 0) > durable;
    const newVoters = all.filter((id) => id === leader.id || (mayVote(id) && world.random.below(2) === 0));
    if (world.members.some(({ id }) => !all.includes(id))) return;
    const rest = all.filter((id) => !newVoters.includes(id));
    process.run(() => replicator.changeMembership({ voters: newVoters, learners: rest, context }, NOBODY_WAITS));
  }

  /** Removes the member from the group, even if other members are down. It comes back as a new member. */
  remove(member: SimMember): void {
    const leader = this.world.leader();
    if (leader === undefined || !this.isSettled || !this.isReplaceable(member)) return;
    const { process, membershipManager } = leader.running!;
    process.run(() => membershipManager.remove(String(member.id), () => {}));
  }

  /** Changes the configuration. */
  configure(): void {
    this.settings = SETTINGS[this.world.random.below(SETTINGS.length)]!;
  }

  /** Turns safe mode on for a while. */
  secure(forMs: number): void {
    this.safeUntilMs = this.world.scheduler.nowMs + forMs;
    this.setSafeMode(true);
  }

  private setSafeMode(on: boolean): void {
    const { process, server } = this.world.leader()?.running ?? {};
    process?.run(() => server?.setSafeMode(on));
  }

  private changePolicies(): void {
    const { process, server } = this.world.leader()?.running ?? {};
    const command = setAccessPoliciesCommand(this.world.random.below(SIM_ACCESS_POLICY_VERSIONS.length + 1));
    process?.run(() =>
      server?.services.runtime.proposer.proposeInternal(CommandKind.SET_POLICIES, command, NOBODY_WAITS),
    );
  }

  private inspect(): void {
    this.world.scheduler.after(CHECK_MS, () => {
      const { history, isEnding, scheduler } = this.world;
      if (history.isSafe && (isEnding || scheduler.nowMs > this.safeUntilMs)) this.setSafeMode(false);
      if (this.world.plan.policies && !isEnding && this.world.random.below(5) === 0) this.changePolicies();
      for (const member of this.world.members) if (this.isOut(member)) this.lost(member);
      for (const member of this.world.members) this.settleIntegrity(member);
      if (isEnding) this.declareLostDisks();
      this.inspect();
    });
  }

  /** Runs `-declareLost` for each datanode that a lease recovery waits for, if its disk is really lost. */
  private declareLostDisks(): void {
    const { plan, everyMember } = this.world;
    const { process, server } = this.world.leader()?.running ?? {};
    // In a federation, the root group's operator has the datanodes, and acts for all groups.
    if (plan.datanodes === 0) return;
    const awaited = everyMember.flatMap(({ running }) =>
      running?.replicator.leading
        ? (running.server?.blocks.stats(running.process.monotonicMs()).awaitedDeadDatanodes ?? [])
        : [],
    );
    // After a refusal, the next inspection repeats the command.
    const sink = { reply: () => {}, fail: () => {} };
    for (const name of awaited.filter((each) => !this.existingStorages().includes(each)))
      process?.run(() => server?.services.calls.rpc.call('rfsDeclareLost', { name }, OPERATOR, sink));
  }

  /** Gives the commands that a member's status asks for: it knows which members are lost, and which state is wrong. */
  private settleIntegrity(member: SimMember): void {
    const { world } = this;
    if (member.running === undefined) return;
    const { process, replicator, integrity, store } = member.running;
    const { recovery } = replicator;
    const isLost = (id: PeerId): boolean =>
      world.members.every((other) => other.id !== id || other.corrupted || world.gone.has(other));
    if (recovery === undefined) member.hasLostWrites = false;
    else if (!member.hasLostWrites && recovery.missingVoters.length > 0 && recovery.missingVoters.every(isLost))
      process.run(() => integrity.acceptLoss());
    if (integrity.isTrusted || !integrity.own.problem?.includes('-repair')) return;
    if (integrity.needsRepair || store.isSpoiled) process.run(() => integrity.requestRepair());
  }

  /** Returns true when the member was removed from the group and this is committed. */
  private isOut({ id, running }: SimMember): boolean {
    const leader = this.world.leader();
    const { core } = leader === undefined ? { core: undefined } : replicatorInternalsOf(leader.running!.replicator);
    if (core === undefined || id === 0 || running === undefined || core.membershipIndex > core.committed) return false;
    const { voters, outgoing, learners, learnersNext } = core.membership;
    return ![...voters, ...outgoing, ...learners, ...learnersNext].includes(id);
  }

  private isComplete({ voters, outgoing, learners }: Membership): boolean {
    const { members, gone } = this.world;
    const all = members.every((member) => gone.has(member) || voters.includes(member.id));
    return all && outgoing.length === 0 && learners.length === 0;
  }
}

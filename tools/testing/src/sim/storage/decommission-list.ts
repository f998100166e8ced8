import type { BlockId } from '@rfs/base/ids';
import type { Datanode } from '@rfs/namenode/blocks';
import { EMPTY_HOST_LISTS, HostSet } from '@rfs/namenode/datanodes';
import { requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import { hasUnverifiedReplicaMap } from '../checkers/block-checker.js';
import { SIM_EC_POLICY } from '../model/model-block-groups.js';
import type { ModelBlock } from '../model/model-files.js';
import { SIM_BLOCK_MANAGER_CONFIG } from '../settings.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode, SimMember, SimNamenodeServices, SimWorld } from '../world/types.js';

/** A namenode reads a changed list within this time. */
const READ_MS = 2000;
/** Within this time the operator puts the datanode back into service, whether it is decommissioned by then or not. */
const BACK_MS = 90_000;

/**
 * The operator’s list of datanodes to decommission. Every namenode reads it when it starts and when it is told to. When
 * a leader reports that a datanode is decommissioned, the datanode may lose its disk at once, or continue.
 */
export class SimDecommissionList {
  private readonly cluster: () => SimWorld;
  private readonly excluded = new Set<SimDatanode>();
  /** How often a datanode was reported as decommissioned. */
  emptied = 0;

  /** `cluster` has the datanodes. In a federation the namenodes of all groups read this list. */
  constructor(cluster: () => SimWorld) {
    this.cluster = cluster;
  }

  private get world(): SimWorld {
    return this.cluster();
  }

  has(node: SimDatanode): boolean {
    return this.excluded.has(node);
  }

  /** Begins to decommission the datanode, if the others are enough for the replicas of every file. */
  begin(node: SimDatanode): void {
    const { world, excluded } = this;
    const serving = world.datanodes.length - excluded.size;
    const { groups, replication } = world.bounds;
    if (excluded.has(node) || serving <= (groups ? requiredDatanodeCount(SIM_EC_POLICY) : replication[1])) return;
    this.list(node, true);
    world.scheduler.after(world.random.below(BACK_MS), () => this.haveBack(node));
  }

  /** The namenode reads the list. */
  read({ hosts }: SimNamenodeServices): void {
    hosts.apply({ ...EMPTY_HOST_LISTS, excluded: new HostSet([...this.excluded].map(({ ip }) => ip)) });
  }

  /** Checks the state of a leaving datanode as soon as a leader reports it as decommissioned. */
  watch(member: SimMember, server: SimNamenodeServices): void {
    const { datanodes } = server.blocks;
    const set = datanodes.setAdminState.bind(datanodes);
    datanodes.setAdminState = (datanode, state) => {
      const before = datanode.adminState;
      set(datanode, state);
      const isDone = state === 'DECOMMISSIONED' && before === 'DECOMMISSION_INPROGRESS';
      if (isDone && server.isCurrent && member.running?.replicator.leading === true)
        this.checkCompletion(server, datanode);
    };
  }

  /** A datanode that the leader should have decommissioned by now; undefined when there is none. */
  unfinished(server: SimNamenodeServices): string | undefined {
    for (const node of this.excluded) {
      const { id } = node;
      const state = server.blocks.datanodes.get(id.datanodeUuid)?.adminState;
      if (state !== 'DECOMMISSIONED' && !this.world.blockChecker.isTied(node))
        return `${id.datanodeUuid} is to leave and ${state ?? 'unknown'} at ${server.name}`;
    }
    return undefined;
  }

  /**
   * Waits until no namenode counts on a datanode that lost its disk. Otherwise the namenodes would count on its old
   * replicas again.
   */
  private haveBack(node: SimDatanode): void {
    const { isEnding, scheduler, everyMember } = this.world;
    if (isEnding) return;
    const { hostName, datanodeUuid } = node.id;
    const isMissed = everyMember.every(({ running }) => {
      const known = [...(running?.server?.blocks.datanodes.all() ?? [])];
      return known.every(({ alive, uuid, registration }) => {
        return !alive || uuid === datanodeUuid || registration.hostName !== hostName;
      });
    });
    if (isMissed) this.list(node, false);
    else scheduler.after(READ_MS, () => this.haveBack(node));
  }

  private list(node: SimDatanode, leaves: boolean): void {
    const { scheduler, everyMember, random } = this.world;
    if (leaves) this.excluded.add(node);
    else this.excluded.delete(node);
    for (const member of everyMember) {
      scheduler.after(random.below(READ_MS), () => {
        const { running } = member;
        running?.process.run(() => running.server && this.read(running.server));
      });
    }
  }

  private checkCompletion(server: SimNamenodeServices, datanode: Datanode): void {
    const { world } = this;
    const node = world.datanodes.find(({ id }) => id.datanodeUuid === datanode.uuid);
    if (node === undefined) return;
    this.emptied++;
    this.checkSpared(server, node);
    if (world.isEnding || world.random.below(2) === 0 || !this.excluded.has(node) || node.replicas.size === 0) return;
    world.scheduler.after(0, () => {
      if (world.blockChecker.isLastExpectedLocation(node)) return;
      node.loseDisk();
      world.crashDatanode(node, 20 + world.random.below(READ_MS));
    });
  }

  /** For each block of the datanode, there must be enough replicas on other datanodes in service. */
  private checkSpared(server: SimNamenodeServices, node: SimDatanode): void {
    const { datanodes, blockChecker, groupChecker, history } = this.world;
    for (const block of history.blocks.byId.values()) {
      if (block.state !== 'complete') continue;
      const serving = this.inServiceFor(block, server);
      const others = datanodes.filter(({ id }) => serving.has(id.datanodeUuid));
      // Replicas that were lost with a disk still count until the namenode notices that their datanode is gone.
      // So do those that have vanished from a stopped datanode, until it registers again.
      const hasVanished = (other: SimDatanode): boolean =>
        other.vanished.has(block.id) &&
        !blockChecker.isRightAt(block, other) &&
        !hasUnverifiedReplicaMap(other, server);
      const unnoticed = serving.size - others.length + others.filter(hasVanished).length;
      if (block.file.isStriped) {
        if (unnoticed === 0) groupChecker.checkSpared(block, node, others);
        continue;
      }
      if (!blockChecker.isRightAt(block, node)) continue;
      const count = others.filter((other) => blockChecker.isRightAt(block, other)).length;
      const wanted = Math.min(block.file.replication, SIM_BLOCK_MANAGER_CONFIG.defaultReplication) - unnoticed;
      assertInvariant(count >= wanted, 'decommission', () => {
        const replica = `${node.id.datanodeUuid} as decommissioned, but its block ${block.id}_${block.stamp}`;
        return `${server.name} reports ${replica} has ${count} valid replicas in service instead of ${wanted}`;
      });
    }
  }

  /**
   * The UUIDs of the datanodes that are in service according to the namenode that is responsible for the block. In a
   * federation that may be another leader, which still counts a datanode that went down before `server` started.
   */
  private inServiceFor({ id }: ModelBlock, server: SimNamenodeServices): Set<string> {
    const leaders = this.world.everyMember.map(({ running }) =>
      running?.replicator.leading ? running.server : undefined,
    );
    const { blocks } = [server, ...leaders].find((each) => each?.blocks.pool.has(id as BlockId)) ?? server;
    return new Set([...blocks.datanodes.all()].filter(({ inService }) => inService).map(({ uuid }) => uuid));
  }
}

import type { BlockId } from '@rfs/base/ids';
import type { Datanode } from '@rfs/namenode/blocks';
import type { ModelBlock } from '../model/model-files.js';
import { SIM_BLOCK_MANAGER_CONFIG } from '../settings.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode, SimNamenodeServices, SimWorld } from '../world/types.js';
import { hasUnverifiedReplicaMap } from './block-checker.js';

/** A datanode whose disk is taken away returns within this time. */
const RESTART_MS = 2000;

/** Checks a modelled datanode that a leader reports as decommissioned. It may then lose its disk at once, or continue. */
export function checkModelledRelease(world: SimWorld, server: SimNamenodeServices, { uuid }: Datanode): void {
  const node = world.datanodes.find(({ id }) => id.datanodeUuid === uuid);
  if (node === undefined) return;
  checkSpared(world, server, node);
  if (world.isEnding || world.random.below(2) === 0 || !world.leaving.has(node) || node.replicas.size === 0) return;
  world.scheduler.after(0, () => {
    if (world.blockChecker.isLastExpectedLocation(node)) return;
    node.loseDisk();
    world.crashDatanode(node, 20 + world.random.below(RESTART_MS));
  });
}

/** For each block of the datanode, there must be enough replicas on other datanodes in service. */
function checkSpared(world: SimWorld, server: SimNamenodeServices, node: SimDatanode): void {
  const { datanodes, blockChecker, groupChecker, history } = world;
  for (const block of history.blocks.byId.values()) {
    if (block.state !== 'complete') continue;
    const serving = inServiceFor(world, block, server);
    const others = datanodes.filter(({ id }) => serving.has(id.datanodeUuid));
    // Replicas that were lost with a disk still count until the namenode notices that their datanode is gone.
    // So do those that have vanished from a stopped datanode, until it registers again.
    const hasVanished = (other: SimDatanode): boolean =>
      other.vanished.has(block.id) && !blockChecker.isRightAt(block, other) && !hasUnverifiedReplicaMap(other, server);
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
function inServiceFor(world: SimWorld, { id }: ModelBlock, server: SimNamenodeServices): Set<string> {
  const leaders = world.everyMember.map(({ running }) => (running?.replicator.leading ? running.server : undefined));
  const { blocks } = [server, ...leaders].find((each) => each?.blocks.pool.has(id as BlockId)) ?? server;
  return new Set([...blocks.datanodes.all()].filter(({ inService }) => inService).map(({ uuid }) => uuid));
}

import { type BlockId, idToText } from '@rfs/base/ids';
import type { Datanode } from '@rfs/namenode/blocks';
import { countNonEmptyDataBlocks } from '@rfs/protocol/erasure-coding';
import { internalBlocksOf, SIM_EC_POLICY, STRIPE_BYTES } from '../../model/model-block-groups.js';
import type { ModelBlock } from '../../model/model-files.js';
import { SIM_BLOCK_MANAGER_CONFIG } from '../../settings.js';
import { assertInvariant } from '../../world/invariant.js';
import type { SimNamenodeServices } from '../../world/types.js';
import type { DatanodeMachine } from '../machines/datanode.js';
import type { DataPathWorld } from '../world.js';
import { replicasOn } from './disk-replicas.js';
import type { Ledger } from './ledger.js';

/**
 * Checks the disks when a leader reports that a datanode is decommissioned or in maintenance: the datanodes in service
 * must have enough replicas of its blocks. A replica that a fault has taken counts while the leader lists it.
 */
export function checkRelease(
  { cluster, datanodes }: DataPathWorld,
  ledger: Ledger,
  { name, blocks }: SimNamenodeServices,
  leaving: Datanode,
): void {
  const { defaultReplication, maintenanceMinReplication } = SIM_BLOCK_MANAGER_CONFIG;
  const replicasOf = ledger.scanDisks();
  for (const block of cluster.history.blocks.byId.values()) {
    const { isStriped, replication, expected } = block.file;
    const assertSpared = (count: number, wanted: number): void =>
      assertInvariant(
        count >= wanted,
        'decommission',
        () =>
          `${name} reports ${leaving.registration.hostName} as ${leaving.adminState}, but ${block.id} has ${count} replicas in service instead of ${wanted}`,
      );
    const pipeline =
      block.state === 'open' && block === block.file.blocks.at(-1)
        ? expected.map(({ datanodeUuid }) => blocks.datanodes.get(datanodeUuid))
        : [];
    const isLeaving = ({ uuid }: DatanodeMachine): boolean => uuid === leaving.uuid;
    const isLostThere = (): boolean =>
      datanodes.some((machine) => isLeaving(machine) && machine.hasLosses) &&
      !idsOf(block, STRIPE_BYTES)
        .flatMap(replicasOf)
        .some(({ machine }) => isLeaving(machine));
    if (pipeline.includes(leaving) && !isLostThere())
      assertSpared(pipeline.filter((each) => each?.inService).length, isStriped ? SIM_EC_POLICY.dataUnits : 1);
    if (block.state !== 'complete') continue;
    const listed = blocks.inspect(block.id as BlockId)?.replicas.filter(({ good }) => good) ?? [];
    /** The UUIDs of the datanodes that have the block or internal block. */
    const holdersOf = (id: number): string[] => {
      const onDisk = replicasOf(id)
        .filter(({ stamp }) => stamp === block.stamp)
        .map(({ machine }) => machine.id.datanodeUuid);
      const unnoticed = listed
        .filter((replica) => replica.id === id)
        .map(({ storage }) => storage.datanode.uuid)
        .filter((uuid) => datanodes.every((machine) => machine.uuid !== uuid || machine.hasLosses));
      return [...new Set([...onDisk, ...unnoticed])];
    };
    const servingCountOf = (id: number): number =>
      holdersOf(id).filter((uuid) => blocks.datanodes.get(uuid)?.inService).length;
    const ids = idsOf(block, block.lengthBytes);
    // The leader cannot protect a replica that has not been reported to it.
    const own = ids.filter((id) => listed.some((each) => each.id === id && each.storage.datanode === leaving));
    if (own.length === 0) continue;
    const { underMaintenance } = leaving;
    // Replicas in maintenance are expected to return, so they count above the minimum.
    const maintained = holdersOf(block.id).filter((uuid) => blocks.datanodes.get(uuid)?.underMaintenance).length;
    const least = Math.min(replication, maintenanceMinReplication);
    const wanted = underMaintenance ? least : Math.max(least, Math.min(replication - maintained, defaultReplication));
    if (!isStriped) assertSpared(servingCountOf(block.id), wanted);
    else if (underMaintenance)
      assertSpared(ids.filter(servingCountOf).length, countNonEmptyDataBlocks(SIM_EC_POLICY, block.lengthBytes));
    else assertSpared(own.filter(servingCountOf).length, own.length);
  }
}

/** True if the datanode has a replica of a block that is unfinished, or that faults may have damaged beyond repair. */
export function isTied({ cluster }: DataPathWorld, ledger: Ledger, machine: DatanodeMachine): boolean {
  const stored = new Set(replicasOn(machine).map(({ idText }) => idText));
  const intact = ledger.files
    .filter(({ mayBeDamaged }) => !mayBeDamaged)
    .flatMap((file) => ledger.inodeOf(file).blocks);
  return [...cluster.history.blocks.byId.values()].some(
    (block) =>
      (block.state !== 'complete' && isExpectedAt(block, machine)) ||
      ((block.state !== 'complete' || (ledger.hasLosses && !intact.includes(block))) &&
        idsOf(block, STRIPE_BYTES).some((id) => stored.has(idToText(id as BlockId)))),
  );
}

/** True if the last pipeline of the block's file has the datanode. */
export function isExpectedAt({ file }: ModelBlock, { uuid }: DatanodeMachine): boolean {
  return file.expected.some(({ datanodeUuid }) => datanodeUuid === uuid);
}

function idsOf({ id, file }: ModelBlock, lengthBytes: number): number[] {
  return file.isStriped ? internalBlocksOf(id, lengthBytes).map((each) => each.id) : [id];
}

import type { BlockRef } from '@rfs/namenode/blocks';
import { pick } from '../clients/workload.js';
import type { SimNamenodeServices } from '../world/types.js';
import type { Nemesis } from './nemesis.js';

// The faults that are the same for modelled and real datanodes.

/** A datanode's place in the network. */
export interface PlacedDatanode {
  readonly endpoint: number;
  readonly rack: string;
}

/** Cuts a datanode off from some namenodes or from some of `all` datanodes. */
export function cutOffDatanode(nemesis: Nemesis, node: PlacedDatanode, all: readonly PlacedDatanode[]): void {
  const { world, random } = nemesis;
  const others = pick<readonly { readonly endpoint: number }[]>(random, [all, world.everyMember, world.everyMember]);
  world.network.divide(
    [node.endpoint],
    others.filter(() => random.below(2) === 0).map(({ endpoint }) => endpoint),
  );
  nemesis.healLater();
}

/** The switch of a rack fails. */
export function cutOffRack(nemesis: Nemesis, rack: string, all: readonly PlacedDatanode[]): void {
  const { everyMember, network } = nemesis.world;
  network.divide(
    all.filter((node) => node.rack === rack).map(({ endpoint }) => endpoint),
    [...everyMember, ...all.filter((node) => node.rack !== rack)].map(({ endpoint }) => endpoint),
  );
  nemesis.healLater();
}

/**
 * A reader or another datanode with a bad memory reports a good replica as damaged.
 * @returns true if the namenode believes it without asking the datanode
 */
export function blameReplica({ blocks }: SimNamenodeServices, datanodeUuid: string, block: BlockRef): boolean {
  const datanode = blocks.datanodes.get(datanodeUuid);
  const isReader = datanode?.isRfs === true && block.stamp % 2 === 0;
  if (isReader) blocks.readerReports.add(datanode, block, 'reader');
  else blocks.reportBadBlock(block, datanodeUuid, '');
  return !isReader;
}

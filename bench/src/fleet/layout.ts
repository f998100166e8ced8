import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import { blockGroupId, internalBlockId } from '@rfs/protocol/erasure-coding';
import { FakeDatanodeFleet } from '../fake-datanodes/index.js';
import { blockIdOf, EC_POLICY_LAYOUT, type FsImageShape, generationStampOf } from '../scale/index.js';

export const TB = 2 ** 40;

/** Racks of equal size, and the files of the image. */
export interface FleetLayout extends Required<FsImageShape> {
  readonly racks: number;
  readonly rackSize: number;
  readonly files: number;
}

/**
 * Creates datanodes with twelve disks, and gives them the replicas of the image. Every call gives the same placement.
 * @param spaceOf the space of the datanode with this index
 */
export function createFakeDatanodeFleet(
  layout: FleetLayout,
  spaceOf = (_index: number) => ({ capacityBytes: 96 * TB, usedBytes: 0 }),
): FakeDatanodeFleet {
  const { racks, rackSize, files, groups, replicaBytes: numBytes } = layout;
  const fleet = new FakeDatanodeFleet(
    Array.from({ length: racks * rackSize }, (_, index) => {
      const rack = Math.floor(index / rackSize);
      return { rack, host: `127.1.${rack}.${1 + (index % rackSize)}`, disks: 12, ...spaceOf(index) };
    }),
  );
  const random = seededRandom(1);
  for (let file = 0; file < files; file++) {
    // As in HDFS, each internal block has its own rack, and the second and third replicas share one.
    const perRack: number[] = file < groups ? Array(EC_POLICY_LAYOUT.width).fill(1) : [1, 2];
    const indexes = distinct(random, perRack.length, racks).flatMap((rack, at) =>
      distinct(random, perRack[at]!, rackSize).map((place) => rack * rackSize + place),
    );
    for (const [at, index] of indexes.entries()) {
      const blockId = file < groups ? internalBlockId(blockGroupId(file + 1), at) : blockIdOf(file);
      fleet.datanodes[index]!.store.add({ blockId, genStamp: generationStampOf(file), numBytes });
    }
  }
  return fleet;
}

/** `count` different random numbers below `limit`. */
function distinct(random: Random, count: number, limit: number): number[] {
  const numbers = new Set<number>();
  while (numbers.size < count) numbers.add(random.below(limit));
  return [...numbers];
}

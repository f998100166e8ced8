// The weighting that chooses among datanodes that are equally near and equally safe (docs/data/placement.md).
import type { BlockManagerConfig } from '../config.js';
import type { RandomSource } from '../types.js';
import type { Datanode } from './datanode.js';
import type { Topology } from './topology.js';

/** Added to the average load, so that a few transfers in an idle cluster do not make a datanode busy. */
const NEGLIGIBLE_TRANSFERS = 2;
/** A slow or busy datanode stays usable, whatever is reported about it. */
const MIN_SPEED = 0.01;

/**
 * The weight of a datanode by its load and latency: 1 for an idle and healthy one, and always above 0. It is halved at
 * `considerLoadFactor` times the average load. A write multiplies it by the free space.
 */
export function datanodeLoadWeight(
  { topology, config }: { readonly topology: Topology; readonly config: BlockManagerConfig },
  datanode: Datanode,
  nowMs: number,
): number {
  const busyLoad = config.considerLoadFactor * (topology.averageLoad + NEGLIGIBLE_TRANSFERS);
  const overload = busyLoad > 0 ? datanode.xceiverCount / busyLoad : 0;
  return Math.max(MIN_SPEED, 1 / (1 + overload * overload) / datanode.slowPeers.slowdown(nowMs));
}

/** A random number in (0, 1]. */
function fraction(random: RandomSource): number {
  return (random.below(2 ** 30) + 1) / 2 ** 30;
}

/**
 * A random sort key. Among several datanodes, each has the lowest key with odds of the square of its weight (Efraimidis
 * and Spirakis, 2006). A draw of two candidates halves a difference in weight, and the square restores it.
 */
export function weightedRandomSortKey(weight: number, random: RandomSource): number {
  return -Math.log(fraction(random)) / (weight * weight);
}

/**
 * Draws two suitable datanodes uniformly, and chooses one of them by weight. So no datanode is chosen more than twice
 * as often as the average, whatever it reports. Returns undefined if none is suitable.
 * @param weightOf 0 for an unsuitable datanode. Called at most once for each
 * @param givesUp ends the draw early
 */
export function chooseDatanodeByWeight(
  datanodes: readonly Datanode[],
  random: RandomSource,
  weightOf: (datanode: Datanode) => number,
  givesUp?: () => boolean,
): Datanode | undefined {
  let first: Datanode | undefined;
  let firstWeight = 0;
  // A Fisher-Yates shuffle that records only the positions that it has changed.
  let moved: Map<number, Datanode> | undefined;
  for (let left = datanodes.length; left > 0 && givesUp?.() !== true; left--) {
    const at = left > 1 ? random.below(left) : 0;
    const datanode = moved?.get(at) ?? (datanodes[at] as Datanode);
    const weight = weightOf(datanode);
    if (weight > 0) {
      if (first !== undefined)
        return weightedRandomSortKey(weight, random) < weightedRandomSortKey(firstWeight, random) ? datanode : first;
      first = datanode;
      firstWeight = weight;
    }
    if (at === left - 1) continue;
    moved ??= new Map();
    moved.set(at, moved.get(left - 1) ?? (datanodes[left - 1] as Datanode));
  }
  return first;
}

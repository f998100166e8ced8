import { isStriped, type Redundancy, requiredDatanodeCount } from './block-groups.js';

/** The number of replicas or internal blocks that a fully redundant block can lose and remain readable. */
function spareOf(redundancy: Redundancy): number {
  return isStriped(redundancy) ? redundancy.parityUnits : redundancy - 1;
}

/** Counts the occurrences of each rack. */
export function countByRack<Rack>(racks: Iterable<Rack>): Map<Rack, number> {
  const counts = new Map<Rack, number>();
  for (const rack of racks) counts.set(rack, (counts.get(rack) ?? 0) + 1);
  return counts;
}

/**
 * True if a fully redundant block remains readable after the loss of any rack. `racks` has the rack of each of its
 * replicas.
 */
export function survivesRackLoss<Rack>(redundancy: Redundancy, racks: Iterable<Rack>): boolean {
  return [...countByRack(racks).values()].every((count) => count <= spareOf(redundancy));
}

/** True when a block can be placed so that it survives the loss of any rack. `racks` has the rack of each datanode. */
export function canSurviveRackLoss<Rack>(redundancy: Redundancy, racks: Iterable<Rack>): boolean {
  let places = 0;
  for (const count of countByRack(racks).values()) places += Math.min(count, spareOf(redundancy));
  return places >= requiredDatanodeCount(redundancy);
}

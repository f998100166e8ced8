import { pushAll } from '@rfs/base/collections';
import type { BlockContext } from '../context.js';
import type { InternalBlockLocation } from '../datanodes/datanode.js';
import { CORRUPT, MISMATCHED, NOT_GOOD, RBW } from '../map/block-map.js';
import {
  countUnits,
  hasUnit,
  InternalBlockCounts,
  type InternalBlockSet,
  isReadable,
  replicasOf,
} from './internal-block-counts.js';

const units = new InternalBlockCounts();

/**
 * Where the internal blocks of a complete block group can be read. If the good replicas are too few, those that were
 * reported as damaged are listed too, because most of their bytes may be right (BlockManager.createLocatedBlock). A
 * replica with another stamp or length is never listed: it would decode to wrong bytes.
 * @param listsShort for a reader that salvages a prefix: replicas with the right stamp that have lost their end are listed too
 */
export function readableUnits(
  context: BlockContext,
  slot: number,
  listsShort = false,
): { found: InternalBlockLocation[]; corrupt: boolean } {
  const { wanted, minimum } = units.count(context, slot);
  const replicas = replicasOf(context, slot).filter(({ bits }) => isReadable(bits));
  const found: InternalBlockLocation[] = [];
  let listed: InternalBlockSet = 0;
  /** Adds the replicas without these flags, for the internal blocks that have none yet. Returns true if there were any. */
  const add = (without: number): boolean => {
    const more = replicas.filter(({ unit, flags }) => (flags & without) === 0 && hasUnit(wanted & ~listed, unit));
    for (const { unit } of more) listed |= 1 << unit;
    pushAll(found, more);
    return more.length > 0;
  };
  add(NOT_GOOD);
  // Excess replicas will be deleted soon, but they are better than none.
  add(CORRUPT | MISMATCHED | RBW);
  const isDamaged = countUnits(listed) < minimum;
  const corrupt = isDamaged && add(MISMATCHED | RBW);
  if (!listsShort) return { found, corrupt };
  const isShort = ({ ref }: { ref: number }) =>
    context.replicas.mismatchAt(slot, ref)?.stamp === context.map.stampOf(slot);
  return { found: [...found, ...replicas.filter(isShort)], corrupt: isDamaged };
}

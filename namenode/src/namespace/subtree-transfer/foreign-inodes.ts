import type { StoreReader } from '@rfs/base/store';
import type { Import } from '../../generated/mounts.js';
import { isNameInHashRange } from '../mounts/hash-ranges.js';
import type { InodeTree } from '../tree/tree.js';
import { inodeOfRow } from './inode-records.js';

/** Why a nameservice stores the rows of an inode that it does not own. */
export type ForeignInodeReason = Import | 'EVICTION';

/**
 * Undefined for an inode that this nameservice owns, or that is deleted. `store` is the store of `tree`, including
 * hidden rows.
 */
export function foreignInodeReasonOf(
  tree: InodeTree,
  store: StoreReader,
  inodeId: number,
): ForeignInodeReason | undefined {
  const { federation } = tree;
  if (federation === undefined) return undefined;
  const { imports, evictions } = federation.participation;
  for (let id = inodeId; imports.length + evictions.length > 0;) {
    const place = tree.entryOf(id);
    const row = place && store.get(tree.keys.entry(place.parent, place.name));
    if (place === undefined || row === undefined || inodeOfRow(row).id !== id) break;
    const { parent, name } = place;
    const shared = federation.shared.get(parent);
    if (shared !== undefined && !federation.isForeign(shared, name)) break;
    const running = imports.find(
      ({ top, looseId }) => looseId === parent || (top.directory === parent && isNameInHashRange(top.range, name)),
    );
    if (running !== undefined) return running;
    if (evictions.some(({ top }) => top.directory === parent)) return 'EVICTION';
    id = parent;
  }
  return undefined;
}

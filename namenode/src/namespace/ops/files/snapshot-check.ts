import { failure } from '@rfs/protocol/exceptions';
import { SnapshotCopyOnWrite } from '../../batch/copy-on-write.js';
import type { File } from '../../inodes/inode.js';
import type { Refusal } from '../../refusal.js';
import { newestRowVersion } from '../../snapshots/row-versions.js';
import type { InodeTree } from '../../tree/tree.js';

/**
 * Fails if a snapshot references the file's blocks, which must then stay in the file. `what` names the file in the
 * refusal.
 */
export function checkNotInSnapshot(tree: InodeTree, file: File, what: string): Refusal | undefined {
  const { snapshots, keys, store } = tree;
  if (snapshots.idle) return undefined;
  if (snapshots.newestIn(new SnapshotCopyOnWrite(tree).visibilityOf(file).anywhere) > 0) {
    return failure('SnapshotException', `${what} is in snapshot`);
  }
  for (let index = 0; index < file.blockCount; index++) {
    if (newestRowVersion(store, keys.block(file.id, index)) === undefined) continue;
    return failure('RetriableException', `${what} is being taken out of a deleted snapshot`);
  }
  return undefined;
}

import { isFailure } from '@rfs/base/failure';
import { catchStoreCorruption, RowMiss, type RowMissScope } from '@rfs/base/store';
import { isStagingName, STAGING_INFIX } from '@rfs/protocol/attributes';
import { joinPath, mayBeReservedPath, parsePath } from './path.js';
import type { InodeTree } from './tree.js';

/** The suffix of a file that Hadoop's shell or that of rfs is copying. */
const COPYING_SUFFIX = /(?:\.[\da-f]{8})?\._COPYING_$/;

/**
 * A path as its owner knows it, for reports. A path below `/.reserved`, as the mount uses it, is resolved if its rows are
 * available. A shell's temporary file becomes its target. A gateway's staged entry has no known target, so it becomes its
 * directory with a slash at the end.
 */
export function displayPathOf(
  { tree, misses }: { readonly tree: InodeTree; readonly misses: RowMissScope },
  path: string,
): string {
  const names = mayBeReservedPath(path)
    ? misses.orMiss(() => catchStoreCorruption(() => parsePath(tree, path)))
    : undefined;
  const resolved = names === undefined || names instanceof RowMiss || isFailure(names) ? path : joinPath(names);
  const parts = resolved.includes(STAGING_INFIX) ? resolved.split('/') : [];
  const staged = parts.findIndex(isStagingName);
  return staged < 0 ? resolved.replace(COPYING_SUFFIX, '') : `${parts.slice(0, staged).join('/')}/`;
}

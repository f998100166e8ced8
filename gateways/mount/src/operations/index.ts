// Maps each FUSE request to HDFS operations.
import type { FuseFileSystem } from '../fuse/index.js';
import { attributeOperations } from './attributes.js';
import { contentOperations } from './contents.js';
import type { MountContext } from './context.js';
import { directoryOperations } from './directories.js';
import { withInterruptions } from './interruptions.js';
import { lockOperations } from './locks.js';
import { namespaceOperations } from './namespace.js';
import { xattrOperations } from './xattrs.js';

export { MountContext, type MountContextOptions } from './context.js';
export { errnoOf } from './errors.js';
export { type ChangeEvent, invalidateKernelCache } from './invalidation.js';

/** All operations of one mount. */
export function createFuseFileSystem(context: MountContext): FuseFileSystem {
  return withInterruptions(context, {
    ...namespaceOperations(context),
    ...directoryOperations(context),
    ...contentOperations(context),
    ...lockOperations(context),
    ...attributeOperations(context),
    ...xattrOperations(context),
  });
}

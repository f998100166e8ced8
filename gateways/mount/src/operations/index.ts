// Maps each FUSE request to HDFS operations.
import type { FileSystem } from '../fuse/index.js';
import { attributeOperations } from './attributes.js';
import { contentOperations } from './contents.js';
import type { Context } from './context.js';
import { directoryOperations } from './directories.js';
import { nameOperations } from './names.js';
import { xattrOperations } from './xattrs.js';

export { Context, type ContextOptions } from './context.js';
export { errnoOf } from './errors.js';
export { type ChangeEvent, invalidate } from './invalidation.js';

/** All operations of one mount. */
export function fileSystemOf(context: Context): FileSystem {
  return {
    ...nameOperations(context),
    ...directoryOperations(context),
    ...contentOperations(context),
    ...attributeOperations(context),
    ...xattrOperations(context),
  };
}

import { acls } from './attributes/acls.js';
import { quotas } from './attributes/quotas.js';
import { storagePolicies } from './attributes/storage-policies.js';
import { xattrs } from './attributes/xattrs.js';
import { caching } from './caching.js';
import { namespaceChanges } from './changes.js';
import { encryptionZones } from './encryption/calls.js';
import { conversion } from './erasure-coding/conversion.js';
import { erasureCoding } from './erasure-coding/policies.js';
import { inotifyCalls } from './events/calls.js';
import { reads } from './reads.js';
import { removals } from './removals.js';
import { session } from './session.js';
import { snapshots } from './snapshots/calls.js';
import { symlinks } from './symlinks.js';
import { tokens } from './tokens/calls.js';
import { s3Keys } from './tokens/s3-keys.js';
import { undelete } from './undelete.js';
import { blockWrites } from './writes/blocks.js';
import { publishing } from './writes/publishing.js';
import { reopening } from './writes/reopening.js';

/** The calls of all subjects in this directory. */
export const clientCalls = {
  ...acls,
  ...quotas,
  ...storagePolicies,
  ...xattrs,
  ...namespaceChanges,
  ...encryptionZones,
  ...conversion,
  ...erasureCoding,
  ...inotifyCalls,
  ...reads,
  ...session,
  ...snapshots,
  ...symlinks,
  ...tokens,
  ...s3Keys,
  ...caching,
  ...blockWrites,
  ...publishing,
  ...reopening,
  ...removals,
  ...undelete,
};

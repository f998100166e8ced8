import { aclCalls } from './attributes/acls.js';
import { quotaCalls } from './attributes/quotas.js';
import { storagePolicyCalls } from './attributes/storage-policies.js';
import { xattrCalls } from './attributes/xattrs.js';
import { cacheAdminCalls } from './caching.js';
import { encryptionZoneCalls } from './encryption/calls.js';
import { ecConversionCalls } from './erasure-coding/conversion.js';
import { erasureCodingCalls } from './erasure-coding/policies.js';
import { inotifyCalls } from './events/calls.js';
import { frequentReadCalls } from './frequent-reads.js';
import { namespaceChangeCalls } from './namespace-change-calls.js';
import { readOnlyCalls } from './reads.js';
import { clientSessionCalls } from './session.js';
import { directorySnapshotCalls } from './snapshots/calls.js';
import { subtreeRemovalCalls } from './subtree-removal-calls.js';
import { symlinkCalls } from './symlinks.js';
import { delegationTokenCalls } from './tokens/calls.js';
import { s3KeyCalls } from './tokens/s3-keys.js';
import { undeleteCalls } from './undelete.js';
import { blockWriteCalls } from './writes/blocks.js';
import { publishStagedFileCalls } from './writes/publish-staged-file.js';
import { reopenAndRecoverLeaseCalls } from './writes/reopen-calls.js';

/** The calls of all subjects in this directory. */
export const clientCalls = {
  ...aclCalls,
  ...quotaCalls,
  ...storagePolicyCalls,
  ...xattrCalls,
  ...namespaceChangeCalls,
  ...encryptionZoneCalls,
  ...ecConversionCalls,
  ...erasureCodingCalls,
  ...inotifyCalls,
  ...frequentReadCalls,
  ...readOnlyCalls,
  ...clientSessionCalls,
  ...directorySnapshotCalls,
  ...symlinkCalls,
  ...delegationTokenCalls,
  ...s3KeyCalls,
  ...cacheAdminCalls,
  ...blockWriteCalls,
  ...publishStagedFileCalls,
  ...reopenAndRecoverLeaseCalls,
  ...subtreeRemovalCalls,
  ...undeleteCalls,
};

export {
  aclStatusJson,
  aclStatusReply,
  xattrNamesJson,
  xattrNamesReply,
  xattrsJson,
  xattrsReply,
} from './attributes.js';
export {
  ecCodecsReply,
  ecPoliciesReply,
  ecPolicyInfoJson,
  ecPolicyJson,
  ecPolicyReply,
} from './erasure-coding.js';
export {
  directoryListingReply,
  fileStatusesReply,
  fileStatusJson,
  fileStatusReply,
  formatListingEntries,
  LISTING_JSON_PREFIX,
  LISTING_JSON_SUFFIX,
} from './file-status.js';
export {
  type JsonSerializer,
  jsonBoolean,
  jsonInteger,
  jsonLong,
  jsonNullable,
  jsonObject,
  jsonString,
  quoteJsonString,
  withJsonRootKey,
} from './json-serializer.js';
export { blockLocationsJson, blockLocationsReply, locatedBlocksJson, locatedBlocksReply } from './located-blocks.js';
export {
  snapshotDiffJson,
  snapshotDiffPageJson,
  snapshotDiffPageReply,
  snapshotDiffReply,
  snapshotsJson,
  snapshotsReply,
  snapshottableDirectoriesJson,
  snapshottableDirectoriesReply,
} from './snapshots.js';
export { storagePoliciesReply, storagePolicyJson, storagePolicyReply } from './storage-policies.js';
export {
  contentSummaryJson,
  contentSummaryReply,
  fsStatusJson,
  fsStatusReply,
  quotaUsageJson,
  quotaUsageReply,
  serverDefaultsJson,
  serverDefaultsReply,
} from './summaries.js';
export { type TrashRootJson, trashRootJson, trashRootsReply } from './trash-roots.js';

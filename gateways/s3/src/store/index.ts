export {
  applyAcl,
  CANNED_ACL_NAMES,
  type CannedAcl,
  checkOpened,
  initialMode,
  isMarkedPublic,
  PublicBucket,
} from './acls.js';
export {
  type AttributeName,
  attributeOf,
  attributesVersionOf,
  type CorsRule,
  isHeaderValue,
  isObjectHeader,
  MAX_PARTS,
  type Pairs,
  removeAttribute,
  setAttribute,
} from './attributes.js';
export { Bucket, entriesIn, isDirectory, MAX_ATTEMPTS, type StoreEnv, tooManyAttempts } from './bucket.js';
export { type Completion, completeUpload } from './completion.js';
export type { Metadata, StoredDigest } from './description.js';
export { checkKey, isBucketName, isDirectoryKey, isKey, isServedName } from './keys.js';
export { commonPrefixOf, type Listing, type ListQuery, listObjects } from './listing.js';
export {
  type DeleteCondition,
  deleteObject,
  matchesEtag,
  metadataOf,
  noSuchKey,
  openObject,
  preconditionFailed,
  requireObject,
  type S3Object,
} from './objects.js';
export { type ObjectPart, unpackParts } from './parts.js';
export { type Conditions, type Content, changedMeanwhile, putObject } from './publish.js';
export { removeBucket } from './removal.js';
export {
  createUpload,
  findUpload,
  findUploads,
  noSuchUpload,
  partsOf,
  putPart,
  removeUpload,
  type Upload,
} from './uploads.js';

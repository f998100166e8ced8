export {
  applyCannedAcl,
  CANNED_ACL_NAMES,
  type CannedAcl,
  creationModeForAcl,
  isMarkedPublic,
  PublicBucket,
  requirePublicBucket,
} from './acls.js';
export {
  attributesVersionOf,
  type CorsRule,
  decodeS3XAttr,
  isHeaderValue,
  isStoredObjectHeader,
  MAX_PARTS,
  type NameValuePairs,
  removeS3XAttr,
  type S3XAttrName,
  setS3XAttr,
} from './attributes.js';
export {
  Bucket,
  isDirectory,
  listChildEntries,
  MAX_CONFLICT_ATTEMPTS,
  type ObjectStoreEnv,
  tooManyConflictsError,
} from './bucket.js';
export { type CompleteUploadRequest, completeUpload, publishedBy } from './complete-upload.js';
export { type DeleteCondition, deleteObject } from './delete-object.js';
export { checkObjectKey, isBucketName, isDirectoryKey, isServedBucketName, isValidObjectKey } from './keys.js';
export { commonPrefixOf, type Listing, type ListQuery, listObjects } from './listing.js';
export type { ObjectMetadata, StoredDigest } from './object-description.js';
export {
  matchesEtag,
  metadataOf,
  noSuchKey,
  openObject,
  preconditionFailed,
  requireObject,
  type S3Object,
} from './objects.js';
export { type ObjectPart, unpackParts } from './parts.js';
export { concurrentChangeError, type ObjectContent, putObject, type WritePreconditions } from './publish.js';
export { removeBucket } from './remove-bucket.js';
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

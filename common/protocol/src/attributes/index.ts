export {
  type AclEntry,
  AclScope,
  AclType,
  aclFromProto,
  aclToProto,
  entriesOf,
  isMinimalAcl,
  wholeAcl,
} from './acl.js';
export { aclEntryText, parseAclSpec } from './acl-text.js';
export { adminTableOf, DATANODE_REQUESTS, THROTTLES } from './admin-state.js';
export { contentVersionOf, parseContentVersion } from './content-version.js';
export { fieldsOf } from './json.js';
export { LIFECYCLE_XATTR, type Lifecycle, type LifecycleRule, parseLifecycle } from './lifecycle.js';
export { MIRROR_TARGET_XATTR, UNMIRRORED_TRASH } from './mirror.js';
export {
  FLIGHT_STAGING_PREFIX,
  IMPLICIT_ATTRIBUTE,
  IMPLICIT_XATTR,
  isStaging,
  MOUNT_STAGING_PREFIX,
  OBJECT_ATTRIBUTE,
  PUBLIC_ATTRIBUTE,
  STAGING_INFIX,
  STAGING_PREFIX,
  UPLOAD_ATTRIBUTE,
} from './staging.js';
export {
  COMPRESSIONS,
  type Compression,
  parseStorageSettings,
  STORAGE_XATTR,
  type StorageSettings,
} from './storage-settings.js';
export { CONVERSIONS_DIRECTORY, parseTieringRule, RULE_XATTR, SATISFY_XATTR, type TieringRule } from './tiering.js';
export {
  decodeXAttrValue,
  encodeXAttrValue,
  parseXAttrName,
  type XAttrEncoding,
  xattrText,
} from './xattr-text.js';

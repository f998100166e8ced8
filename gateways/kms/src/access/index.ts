export { type Caller, KmsAcls, type KeyPermission, type Permission, watchAcls } from './acls.js';
export { HdfsLogins } from './hdfs-logins.js';
export { KmsTokens } from './tokens.js';

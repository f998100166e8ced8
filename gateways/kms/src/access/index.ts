export { type Caller, type KeyPermission, KmsAcls, type Permission, watchAcls } from './acls.js';
export { HdfsLogins } from './hdfs-logins.js';
export { KmsTokens } from './tokens.js';

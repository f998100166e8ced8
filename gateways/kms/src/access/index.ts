export { type Caller, type KeyPermission, KmsAcls, type KmsPermission, watchAclFile } from './acls.js';
export { NamenodeBackedAuthenticator } from './namenode-backed-authenticator.js';
export { KmsDelegationTokens } from './tokens.js';

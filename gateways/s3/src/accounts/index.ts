export { AccessKeyCache } from './access-key-cache.js';
export type { Account, AccountResolver, UnauthenticatedCaller } from './accounts.js';
export { ClusterAccountResolver } from './cluster-account-resolver.js';

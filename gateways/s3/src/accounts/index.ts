export { AccessKeys } from './access-keys.js';
export type { Account, Accounts } from './accounts.js';
export { ClusterAccounts } from './cluster-accounts.js';

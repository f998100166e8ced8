export type { Account, Accounts } from './accounts.js';
export { ClusterAccounts } from './cluster-accounts.js';

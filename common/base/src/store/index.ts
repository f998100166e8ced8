export type { LocalStore, Store, StoreReader, StoreSnapshot, StoreWriter } from './contract.js';
export { missPolicy, orMiss, RowMiss } from './miss.js';

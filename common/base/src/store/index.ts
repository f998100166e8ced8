export type { LocalStore, Store, StoreReader, StoreSnapshot, StoreWriter } from './contract.js';
export { countWait, missPolicy, orMiss, RowMiss, readEach } from './miss.js';

export { type Key, KeyStore, type KeyVersion } from './key-store.js';
export { MasterKey, type SealedFile } from './master-key.js';

export { type Key, type KeyVersion, KeyStore } from './key-store.js';
export { MasterKey, type SealedFile } from './master-key.js';

export { type EncryptionZoneKey, KeyStore, type KeyVersion } from './key-store.js';
export { type EncryptedJsonFile, MasterKey } from './master-key.js';

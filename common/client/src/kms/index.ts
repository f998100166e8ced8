// Encryption at rest, as clients see it: the REST protocol of Hadoop's KMS, and the cipher of files.
export { cipherAt, type FileKey } from './cipher.js';
export { type KeyMetadata, KmsClient, type KmsClientOptions, type NewKey } from './client.js';

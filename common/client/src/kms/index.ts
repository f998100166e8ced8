// Encryption at rest, as clients see it: the REST protocol of Hadoop's KMS, and the cipher of files.
export { createCipherAtOffset, type FileEncryptionKey, OPENSSL_CIPHERS } from './cipher.js';
export { type KeyMetadata, KmsClient, type KmsClientOptions, type KmsKeySpec } from './client.js';
export { type Edek, edekFromJson, edekToJson } from './json.js';
export { KMS_TOKEN_HEADER, KMS_TOKEN_KIND } from './login.js';

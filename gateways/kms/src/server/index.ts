export { startKms } from './kms.js';
export { KMS_OPERATIONS } from './operations.js';

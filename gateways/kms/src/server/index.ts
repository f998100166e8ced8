export { startKms } from './kms.js';

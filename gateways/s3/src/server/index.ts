export { startS3Gateway } from './gateway.js';

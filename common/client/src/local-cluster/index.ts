export { UpProcess } from './up-process.js';

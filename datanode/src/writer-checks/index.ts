export { ClientWriterChecks } from './client-writers.js';

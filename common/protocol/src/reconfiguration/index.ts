export { Reconfiguration, reconfigurationCalls } from './reconfiguration.js';

export { LocalClusterProcess } from './local-cluster-process.js';

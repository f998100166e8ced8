export { Cluster, type ClusterDescription, removeDirectory } from './cluster.js';
export { wasSecure } from './security.js';

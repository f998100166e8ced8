export { Cluster, type ClusterDescription, removeDirectory } from './cluster.js';
export { nameservicesIn } from './federation.js';
export { wasSecure } from './security.js';

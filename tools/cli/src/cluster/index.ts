export { Cluster, type ClusterDescription, removeDirectory } from './cluster.js';
export { nameservicesIn, sparesIn } from './federation.js';
export { wasSecure } from './security.js';

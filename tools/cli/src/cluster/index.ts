export { LocalCluster, type LocalClusterDescription, removeDirectory } from './cluster.js';
export { countNameservicesIn, countSpareNamenodesIn } from './federation.js';
export { wasCreatedSecure } from './security.js';

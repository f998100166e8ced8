export { LocalCluster, type LocalClusterDescription, removeDirectory } from './cluster.js';
export { countNameservicesIn, countSpareNamenodesIn } from './federation.js';
export { RECOMMENDED_CLIENT_PROPERTIES } from './plan.js';
export { wasCreatedSecure } from './security.js';

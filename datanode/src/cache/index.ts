// Centralized caching: the replicas that the namenode wants locked in memory.

export { ReplicaCache } from './replica-cache.js';

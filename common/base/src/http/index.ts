export { type CrossSitePolicy, DATANODE_ID_PARAMETER, isFromBrowser } from './cross-site-policy.js';
export { installRequestGuards } from './request-guards.js';
export {
  attributeConnection,
  declareTransfer,
  limitRequests,
  MAX_WORKER_BUFFERED_BYTES,
  socketOf,
} from './request-limits.js';
export { crossSitePolicyFromConfig } from './settings.js';

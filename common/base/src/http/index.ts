export { type CrossSitePolicy, DATANODE_ID_PARAMETER, isFromBrowser } from './cross-site-policy.js';
export { installRequestGuards, serializePipelinedRequests } from './request-guards.js';
export { crossSitePolicyFromConfig } from './settings.js';

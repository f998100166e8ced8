export { type CrossSitePolicy, DATANODE_ID_PARAMETER, isFromBrowser } from './cross-site-policy.js';
export { installRequestGuards } from './request-guards.js';
export { attributeConnection, declareTransfer, limitRequests, socketOf } from './request-limits.js';
export { crossSitePolicyFromConfig } from './settings.js';

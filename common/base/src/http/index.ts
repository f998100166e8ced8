export { guardServer, oneAtATime } from './guard.js';
export { sitePolicyOf } from './settings.js';
export { DATANODE_ID_PARAMETER, isFromBrowser, type SitePolicy } from './site-policy.js';

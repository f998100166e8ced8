export { AccessList } from './access-list.js';
export { type FailedLogin, FailedLogins } from './failed-logins.js';
export { GroupMapping, openGroups } from './groups.js';
export { configurationOf, Impersonation } from './impersonation.js';
export type { Authorize } from './proxy-users.js';
export { ServiceAcls } from './service-acls.js';
export { datanodePolicy, datanodeUsers, type ServicePolicy, superuserPolicy } from './service-policy.js';
export { isSuperuser, type SuperuserRule, superuserRule } from './superusers.js';

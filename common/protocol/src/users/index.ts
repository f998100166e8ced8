export { UserGroupAccessList } from './access-list.js';
export { type FailedLogin, FailedLoginRecorder } from './failed-logins.js';
export type { LookupRequester } from './group-lookup.js';
export { GroupMapping, openGroupMapping } from './groups.js';
export { Impersonation, tryReloadConfig } from './impersonation.js';
export { ldapTrustStore } from './ldap-groups.js';
export type { ProxyUserAuthorizer } from './proxy-users.js';
export { ServiceAcls } from './service-acls.js';
export {
  datanodeAccessList,
  datanodeOnlyPolicy,
  type ServiceCaller,
  type ServicePolicy,
  superuserPolicy,
} from './service-policy.js';
export { isSuperuser, type SuperuserRule, superuserRule } from './superusers.js';

// Decisions by Ranger's policies. The code is pure: the namespace calls it while it applies the log.
export { PolicyEngine } from './engine.js';
export { countRegexGroups } from './name-conversion.js';
export { createPolicyPathMatcher } from './path-matcher.js';
export type {
  AccessPolicy,
  AccessPolicyCondition,
  AccessPolicyItem,
  AccessPolicyRole,
  AuditFilter,
  InclusiveRange,
  PolicyPathResource,
  PolicyPrincipals,
  PolicyResourceTag,
  PolicyValidityRecurrence,
  PolicyValiditySchedule,
  PrincipalNameConversion,
  RangerPolicySet,
  RegexSubstitution,
} from './policy-set.js';
export { ACCESS_BITS, policyItemsOf, undecidablePolicies } from './policy-set.js';
export type { AccessPolicyVerdict, AccessRequest } from './request.js';

// Decisions by Ranger's policies. The code is pure: the namespace calls it while it applies the log.
export { PolicyEngine } from './engine.js';
export { groupCountOf } from './names.js';
export { matcherOf } from './paths.js';
export type {
  AuditFilter,
  Condition,
  Item,
  NameConversion,
  Policy,
  PolicySet,
  Principals,
  Range,
  Recurrence,
  Resource,
  Role,
  Schedule,
  Substitution,
  Tag,
} from './policy-set.js';
export { ACCESS_BITS, itemsOf, undecidablePolicies } from './policy-set.js';
export type { AccessRequest, Verdict } from './request.js';

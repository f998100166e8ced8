// Ranger's JSON documents, and the form to which they are reduced.
export { JsonObject, PolicyError } from './json.js';
export {
  ACCESS_BITS,
  type AuditFilter,
  type Condition,
  type Item,
  type Policy,
  type PolicySet,
  type Principals,
  type Range,
  type Recurrence,
  type Resource,
  type Tag,
  undecidablePolicies,
  type Zone,
} from './policy-set.js';
export { type DocumentKind, type PluginSettings, reducePolicies } from './reduce.js';

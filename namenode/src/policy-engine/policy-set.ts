// The subset of Ranger's documents that decisions need. It is plain JSON and is written to the namenodes' log
// unchanged. It refers to no time zone or script, so that all namenodes reach the same decision.

/** The access types of HDFS, with the bits that they have in a mode. */
export const ACCESS_BITS = { read: 4, write: 2, execute: 1 } as const;

/** Paths, as patterns (RangerPolicyResource). */
export interface PolicyPathResource {
  readonly values: readonly string[];
  readonly isRecursive: boolean;
  readonly isExcludes: boolean;
}

export interface PolicyPrincipals {
  readonly users: readonly string[];
  readonly groups: readonly string[];
  readonly roles: readonly string[];
}

/** Both ends are included. */
export type InclusiveRange = readonly [from: number, to: number];

/** Periods that begin as in cron (RangerValidityRecurrence). January and Sunday are 1. */
export interface PolicyValidityRecurrence {
  readonly minutes: readonly InclusiveRange[];
  readonly hours: readonly InclusiveRange[];
  readonly daysOfMonth: readonly InclusiveRange[];
  readonly daysOfWeek: readonly InclusiveRange[];
  readonly months: readonly InclusiveRange[];
  readonly years: readonly InclusiveRange[];
  readonly lengthMinutes: number;
}

export interface PolicyValiditySchedule {
  /** Ms since the epoch. */
  readonly period: InclusiveRange;
  /** If empty, the whole period is valid. */
  readonly recurrences: readonly PolicyValidityRecurrence[];
}

export type AccessPolicyCondition =
  | { readonly kind: 'constant'; readonly holds: boolean }
  /** A script, or something else that rfs cannot evaluate. */
  | { readonly kind: 'undecidable'; readonly what: string }
  | { readonly kind: 'address'; readonly exact: readonly string[]; readonly prefixes: readonly string[] }
  /** Minutes of the day. A range may pass midnight. */
  | { readonly kind: 'timeOfDay'; readonly minutes: readonly InclusiveRange[] }
  | { readonly kind: 'schedules'; readonly schedules: readonly PolicyValiditySchedule[] }
  | { readonly kind: 'tags'; readonly present: 'any' | 'all' | 'none'; readonly types: readonly string[] }
  | { readonly kind: 'expiry'; readonly isAfter: boolean };

export interface AccessPolicyItem extends PolicyPrincipals {
  /** ACCESS_BITS */
  readonly access: number;
  readonly conditions: readonly AccessPolicyCondition[];
}

export interface AccessPolicy {
  readonly id: number;
  readonly version: number;
  readonly name: string;
  readonly priority: number;
  readonly isAudited: boolean;
  /** Empty outside of security zones. */
  readonly zone: string;
  /** In a tag policy the values are types of tags. */
  readonly resources: readonly PolicyPathResource[];
  readonly conditions: readonly AccessPolicyCondition[];
  readonly allow: readonly AccessPolicyItem[];
  readonly allowExceptions: readonly AccessPolicyItem[];
  readonly deny: readonly AccessPolicyItem[];
  readonly denyExceptions: readonly AccessPolicyItem[];
  readonly deniesAllElse: boolean;
}

export interface PolicySecurityZone {
  readonly name: string;
  readonly resource: PolicyPathResource;
  readonly hasTagService: boolean;
}

export interface PolicyResourceTag {
  readonly type: string;
  /** The tag's attribute `expiry_date`, in ms since the epoch; null if it is missing or invalid. */
  readonly expiryMs: number | null;
  /** The tag's validity periods. */
  readonly conditions: readonly AccessPolicyCondition[];
}

/** A role with all its members, including the members of nested roles. */
export interface AccessPolicyRole {
  readonly name: string;
  readonly users: readonly string[];
  readonly groups: readonly string[];
}

/** Determines whether matching decisions are audited. An empty or null field matches everything. */
export interface AuditFilter extends PolicyPrincipals {
  readonly result: string;
  readonly actions: readonly string[];
  readonly access: number;
  readonly resource: PolicyPathResource | null;
  readonly isAudited: boolean;
}

/** Replaces each match of a regular expression. */
export interface RegexSubstitution {
  /** In the syntax of RE2. */
  readonly pattern: string;
  /** Literal texts, and numbers of capturing groups. */
  readonly replacement: readonly (string | number)[];
}

/** Converts a name to the form that it has in Ranger: first its case, and then with each substitution in turn. */
export interface PrincipalNameConversion {
  readonly letterCase: 'none' | 'lower' | 'upper';
  readonly substitutions: readonly RegexSubstitution[];
}

export interface RangerPolicySet {
  readonly service: string;
  /** Ranger's `policyVersion`. */
  readonly version: number;
  /** Whether HDFS's permissions apply when no policy decides. */
  readonly fallsBack: boolean;
  /** Local time minus UTC, for recurrences and times of day. */
  readonly utcOffsetMs: number;
  /** The principals to whom every access is allowed. They are not HDFS superusers. */
  readonly privileged: PolicyPrincipals;
  readonly policies: readonly AccessPolicy[];
  readonly tagPolicies: readonly AccessPolicy[];
  readonly tagged: readonly { readonly resource: PolicyPathResource; readonly tags: readonly PolicyResourceTag[] }[];
  readonly zones: readonly PolicySecurityZone[];
  readonly roles: readonly AccessPolicyRole[];
  /** The groups that users have in Ranger. */
  readonly userGroups: readonly (readonly [user: string, groups: readonly string[]])[];
  readonly usesOnlyRangerGroups: boolean;
  /** Absent if names are not converted. */
  readonly conversions?: { readonly users: PrincipalNameConversion; readonly groups: PrincipalNameConversion };
  /** The first matching filter applies. */
  readonly auditFilters: readonly AuditFilter[];
  /** The parts of the documents that have no effect, for `rfs doctor`. Absent without any. */
  readonly warnings?: readonly string[];
}

export function policyItemsOf({
  allow,
  allowExceptions,
  deny,
  denyExceptions,
}: AccessPolicy): readonly AccessPolicyItem[] {
  return [...allow, ...allowExceptions, ...deny, ...denyExceptions];
}

/** For each policy that rfs cannot fully evaluate: its id, its name and the unsupported element. */
export function undecidablePolicies({ policies, tagPolicies }: RangerPolicySet): string[] {
  return [...policies, ...tagPolicies].flatMap((policy) => {
    const found = [policy, ...policyItemsOf(policy)]
      .flatMap(({ conditions }) => conditions)
      .find((condition) => condition.kind === 'undecidable');
    return found === undefined ? [] : [`${policy.id} "${policy.name}" (${found.what})`];
  });
}

// The subset of Ranger's documents that decisions need. It is plain JSON and is written to the namenodes' log
// unchanged. It refers to no time zone or script, so that all namenodes reach the same decision.

/** The access types of HDFS, with the bits that they have in a mode. */
export const ACCESS_BITS = { read: 4, write: 2, execute: 1 } as const;

/** Paths, as patterns (RangerPolicyResource). */
export interface Resource {
  readonly values: readonly string[];
  readonly isRecursive: boolean;
  readonly isExcludes: boolean;
}

export interface Principals {
  readonly users: readonly string[];
  readonly groups: readonly string[];
  readonly roles: readonly string[];
}

/** Both ends are included. */
export type Range = readonly [from: number, to: number];

/** Periods that begin as in cron (RangerValidityRecurrence). January and Sunday are 1. */
export interface Recurrence {
  readonly minutes: readonly Range[];
  readonly hours: readonly Range[];
  readonly daysOfMonth: readonly Range[];
  readonly daysOfWeek: readonly Range[];
  readonly months: readonly Range[];
  readonly years: readonly Range[];
  readonly lengthMinutes: number;
}

export interface Schedule {
  /** Ms since the epoch. */
  readonly period: Range;
  /** If empty, the whole period is valid. */
  readonly recurrences: readonly Recurrence[];
}

export type Condition =
  | { readonly kind: 'constant'; readonly holds: boolean }
  /** A script, or something else that rfs cannot evaluate. */
  | { readonly kind: 'undecidable'; readonly what: string }
  | { readonly kind: 'address'; readonly exact: readonly string[]; readonly prefixes: readonly string[] }
  /** Minutes of the day. A range may pass midnight. */
  | { readonly kind: 'timeOfDay'; readonly minutes: readonly Range[] }
  | { readonly kind: 'schedules'; readonly schedules: readonly Schedule[] }
  | { readonly kind: 'tags'; readonly present: 'any' | 'all' | 'none'; readonly types: readonly string[] }
  | { readonly kind: 'expiry'; readonly isAfter: boolean };

export interface Item extends Principals {
  /** ACCESS_BITS */
  readonly access: number;
  readonly conditions: readonly Condition[];
}

export interface Policy {
  readonly id: number;
  readonly version: number;
  readonly name: string;
  readonly priority: number;
  readonly isAudited: boolean;
  /** Empty outside of security zones. */
  readonly zone: string;
  /** In a tag policy the values are types of tags. */
  readonly resources: readonly Resource[];
  readonly conditions: readonly Condition[];
  readonly allow: readonly Item[];
  readonly allowExceptions: readonly Item[];
  readonly deny: readonly Item[];
  readonly denyExceptions: readonly Item[];
  readonly deniesAllElse: boolean;
}

export interface Zone {
  readonly name: string;
  readonly resource: Resource;
  readonly hasTagService: boolean;
}

export interface Tag {
  readonly type: string;
  /** The tag's attribute `expiry_date`, in ms since the epoch; null if it is missing or invalid. */
  readonly expiryMs: number | null;
  /** The tag's validity periods. */
  readonly conditions: readonly Condition[];
}

/** A role with all its members, including the members of nested roles. */
export interface Role {
  readonly name: string;
  readonly users: readonly string[];
  readonly groups: readonly string[];
}

/** Determines whether matching decisions are audited. An empty or null field matches everything. */
export interface AuditFilter extends Principals {
  readonly result: string;
  readonly actions: readonly string[];
  readonly access: number;
  readonly resource: Resource | null;
  readonly isAudited: boolean;
}

/** Replaces each match of a regular expression. */
export interface Substitution {
  /** In the syntax of RE2. */
  readonly pattern: string;
  /** Literal texts, and numbers of capturing groups. */
  readonly replacement: readonly (string | number)[];
}

/** Converts a name to the form that it has in Ranger: first its case, and then with each substitution in turn. */
export interface NameConversion {
  readonly letterCase: 'none' | 'lower' | 'upper';
  readonly substitutions: readonly Substitution[];
}

export interface PolicySet {
  readonly service: string;
  /** Ranger's `policyVersion`. */
  readonly version: number;
  /** Whether HDFS's permissions apply when no policy decides. */
  readonly fallsBack: boolean;
  /** Local time minus UTC, for recurrences and times of day. */
  readonly utcOffsetMs: number;
  /** The principals to whom every access is allowed. They are not HDFS superusers. */
  readonly privileged: Principals;
  readonly policies: readonly Policy[];
  readonly tagPolicies: readonly Policy[];
  readonly tagged: readonly { readonly resource: Resource; readonly tags: readonly Tag[] }[];
  readonly zones: readonly Zone[];
  readonly roles: readonly Role[];
  /** The groups that users have in Ranger. */
  readonly userGroups: readonly (readonly [user: string, groups: readonly string[]])[];
  readonly usesOnlyRangerGroups: boolean;
  /** Absent if names are not converted. */
  readonly conversions?: { readonly users: NameConversion; readonly groups: NameConversion };
  /** The first matching filter applies. */
  readonly auditFilters: readonly AuditFilter[];
  /** The parts of the documents that have no effect, for `rfs doctor`. Absent without any. */
  readonly warnings?: readonly string[];
}

export function itemsOf({ allow, allowExceptions, deny, denyExceptions }: Policy): readonly Item[] {
  return [...allow, ...allowExceptions, ...deny, ...denyExceptions];
}

/** For each policy that rfs cannot fully evaluate: its id, its name and the unsupported element. */
export function undecidablePolicies({ policies, tagPolicies }: PolicySet): string[] {
  return [...policies, ...tagPolicies].flatMap((policy) => {
    const found = [policy, ...itemsOf(policy)]
      .flatMap(({ conditions }) => conditions)
      .find((condition) => condition.kind === 'undecidable');
    return found === undefined ? [] : [`${policy.id} "${policy.name}" (${found.what})`];
  });
}

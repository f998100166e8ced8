import { evaluatePolicyConditions, type PolicyConditionContext } from './conditions.js';
import { createPrincipalNameConverter } from './name-conversion.js';
import {
  ACCESS_BITS,
  type AccessPolicy,
  type AccessPolicyItem,
  type PolicyPrincipals,
  type PolicyResourceTag,
  type PolicySecurityZone,
  type RangerPolicySet,
} from './policy-set.js';
import type { AccessPolicyVerdict, AccessRequest } from './request.js';
import { PolicyResourceIndex } from './resource-index.js';
import { PolicyTimePeriods } from './time-periods.js';

const BITS = Object.values(ACCESS_BITS);
const PRIVILEGED: AccessPolicyVerdict = {
  allowed: true,
  policyId: -1,
  policyVersion: 0,
  policyName: "Ranger's super.users or super.groups",
  isAudited: true,
};

/** A policy whose resource matches a request. */
interface Candidate {
  readonly policy: AccessPolicy;
  /** The tag through which it matches. */
  readonly tag?: PolicyResourceTag;
}

/**
 * Evaluates access requests as Ranger 2.9's RangerPolicyEngineImpl does, but fails closed: whatever rfs cannot evaluate
 * counts as a denial. The result depends only on the policies and the request.
 */
export class PolicyEngine {
  readonly set: RangerPolicySet;
  private readonly zones = new PolicyResourceIndex<PolicySecurityZone>();
  private readonly policies = new PolicyResourceIndex<Candidate>();
  private readonly tags = new PolicyResourceIndex<readonly PolicyResourceTag[]>();
  private readonly tagPolicies = new Map<string, AccessPolicy[]>();
  private readonly roles: ReadonlyMap<string, { readonly users: Set<string>; readonly groups: Set<string> }>;
  private readonly userGroups: ReadonlyMap<string, readonly string[]>;
  private readonly converters: Record<'user' | 'group', (name: string) => string> | undefined;
  /** Built at its first use, which is not in `apply`. */
  private periods: PolicyTimePeriods | undefined;

  constructor(set: RangerPolicySet) {
    this.set = set;
    for (const zone of set.zones) this.zones.add(zone.resource, zone);
    for (const { resource, tags } of set.tagged) this.tags.add(resource, tags);
    for (const policy of set.policies) for (const resource of policy.resources) this.policies.add(resource, { policy });
    for (const policy of set.tagPolicies) {
      for (const type of new Set(policy.resources.flatMap(({ values }) => values))) {
        this.tagPolicies.set(type, [...(this.tagPolicies.get(type) ?? []), policy]);
      }
    }
    this.roles = new Map(
      set.roles.map(({ name, users, groups }) => [name, { users: new Set(users), groups: new Set(groups) }]),
    );
    this.userGroups = new Map(set.userGroups);
    const { conversions } = set;
    this.converters = conversions && {
      user: createPrincipalNameConverter(conversions.users),
      group: createPrincipalNameConverter(conversions.groups),
    };
  }

  /**
   * The request with the names that its user and groups have in Ranger. As in Ranger, the owner is not converted.
   * `decide` does this itself; the other methods expect a converted request.
   */
  convertNames(request: AccessRequest): AccessRequest {
    const { converters } = this;
    if (converters === undefined) return request;
    return { ...request, user: converters.user(request.user), groups: request.groups.map(converters.group) };
  }

  /**
   * Evaluates a request; undefined if no policy decides. Each access type must be allowed, possibly by different
   * policies. If requested together with other types, `execute` only needs to be not denied.
   */
  decide(original: AccessRequest): AccessPolicyVerdict | undefined {
    const request = this.convertNames(original);
    if (this.includes(this.set.privileged, request)) return PRIVILEGED;
    const tags = this.tagsOf(request);
    const candidates = this.candidatesFor(request, tags);
    if (candidates.length === 0) return undefined;
    const ofTags = tags.length > 0 ? candidates.filter(({ tag }) => tag !== undefined) : undefined;
    let allowing: AccessPolicyVerdict | undefined;
    let isUndecided = false;
    for (const bit of BITS) {
      if ((request.access & bit) === 0) continue;
      // In Ranger, whether an override policy on a path lifts a tag's denial depends on the order of evaluation.
      const byTags = ofTags && this.decideOne(ofTags, request, tags, bit);
      const verdict = byTags?.allowed === false ? byTags : this.decideOne(candidates, request, tags, bit);
      if (verdict?.allowed === false) return verdict;
      allowing ??= verdict;
      isUndecided ||= verdict === undefined && bit !== ACCESS_BITS.execute;
    }
    return isUndecided ? undefined : allowing;
  }

  /** Identifies a period around this time in which equal requests get equal verdicts. */
  periodOf(timeMs: number): string {
    this.periods ??= new PolicyTimePeriods(this.set);
    return this.periods.periodOf(timeMs);
  }

  /** The security zone of the path. A path that matches several zones is treated as being in none. */
  zoneOf(request: AccessRequest): PolicySecurityZone | undefined {
    const zones = this.zones.find(request);
    return zones.every((zone) => zone === zones[0]) ? zones[0] : undefined;
  }

  /** The tags of the path, without those that are outside of their validity periods. */
  tagsOf(request: AccessRequest): readonly PolicyResourceTag[] {
    const found = this.tags.find(request);
    if (found.length === 0) return [];
    const context = { request, utcOffsetMs: this.set.utcOffsetMs, tags: [], tag: undefined };
    return found.flat().filter(({ conditions }) => evaluatePolicyConditions(conditions, context) !== false);
  }

  /** Whether the user of a request is among the principals. */
  includes({ users, groups, roles }: PolicyPrincipals, request: AccessRequest): boolean {
    const { user, owner } = request;
    for (const name of users)
      if (name === user || name === '{USER}' || (name === '{OWNER}' && user === owner)) return true;
    if (groups.length === 0 && roles.length === 0) return false;
    const own = this.groupsOf(request);
    for (const name of groups) if (name === 'public' || own.includes(name)) return true;
    return roles.some((name) => {
      const role = this.roles.get(name);
      return role && (role.users.has(user) || role.groups.has('public') || own.some((each) => role.groups.has(each)));
    });
  }

  private groupsOf({ user, groups }: AccessRequest): readonly string[] {
    const inRanger = this.userGroups.get(user);
    if (this.set.usesOnlyRangerGroups) return inRanger ?? [];
    return inRanger === undefined ? groups : [...groups, ...inRanger];
  }

  private candidatesFor(request: AccessRequest, tags: readonly PolicyResourceTag[]): Candidate[] {
    const zone = this.zoneOf(request);
    const candidates = this.policies.find(request).filter(({ policy }) => policy.zone === (zone?.name ?? ''));
    const tagZone = zone?.hasTagService ? zone.name : '';
    for (const tag of tags) {
      for (const policy of [...(this.tagPolicies.get(tag.type) ?? []), ...(this.tagPolicies.get('*') ?? [])]) {
        if (policy.zone === tagZone) candidates.push({ policy, tag });
      }
    }
    return candidates;
  }

  /**
   * Decides one access type. The highest priority at which a policy decides wins; within that priority, a denial wins.
   */
  private decideOne(
    candidates: readonly Candidate[],
    request: AccessRequest,
    tags: readonly PolicyResourceTag[],
    bit: number,
  ): AccessPolicyVerdict | undefined {
    let best: AccessPolicy | undefined;
    let allowed = false;
    for (const { policy, tag } of candidates) {
      if (best !== undefined && policy.priority < best.priority) continue;
      const response = this.decisionOf(policy, { request, utcOffsetMs: this.set.utcOffsetMs, tags, tag }, bit);
      if (response === undefined || (policy.priority === best?.priority && (response || !allowed))) continue;
      best = policy;
      allowed = response;
    }
    if (best === undefined) return undefined;
    return {
      allowed,
      policyId: best.id,
      policyVersion: best.version,
      policyName: best.name,
      isAudited: best.isAudited,
    };
  }

  /** True if the policy allows one access type, and false if it denies it. */
  private decisionOf(policy: AccessPolicy, context: PolicyConditionContext, bit: number): boolean | undefined {
    const applies = evaluatePolicyConditions(policy.conditions, context);
    if (applies === false) return undefined;
    const matches = (items: readonly AccessPolicyItem[], ifUnknown: boolean): boolean =>
      items.some(
        (item) =>
          (item.access & bit) !== 0 &&
          this.includes(item, context.request) &&
          (evaluatePolicyConditions(item.conditions, context) ?? ifUnknown),
      );
    if (matches(policy.deny, true) && !matches(policy.denyExceptions, false)) return false;
    if (matches(policy.allow, false) && !matches(policy.allowExceptions, true)) {
      return applies && evaluatePolicyConditions(context.tag?.conditions ?? [], context);
    }
    return policy.deniesAllElse ? false : undefined;
  }
}

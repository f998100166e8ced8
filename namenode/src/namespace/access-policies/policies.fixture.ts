import { blake3 } from '@rfs/base/checksum';
import type { SetPoliciesCommand } from '../../generated/command.js';
import type { AccessPolicyItem, RangerPolicySet } from '../../policy-engine/policy-set.js';

/** A policy with at most one item of each kind. */
export interface TestRangerPolicy {
  readonly path: string;
  /** True by default. */
  readonly isRecursive?: boolean;
  readonly allow?: Partial<AccessPolicyItem>;
  readonly deny?: Partial<AccessPolicyItem>;
}

/** The command that puts these policies into the log. Their ids begin at 1. */
export function setRangerPoliciesCommand(policies: readonly TestRangerPolicy[], fallsBack = true): SetPoliciesCommand {
  const nobody = { users: [], groups: [], roles: [] };
  const items = (item?: Partial<AccessPolicyItem>): AccessPolicyItem[] =>
    item ? [{ ...nobody, access: 0, conditions: [], ...item }] : [];
  const set: RangerPolicySet = {
    ...{ service: 'test', version: 1, fallsBack, utcOffsetMs: 0, privileged: nobody, usesOnlyRangerGroups: false },
    ...{ tagPolicies: [], tagged: [], zones: [], roles: [], userGroups: [], auditFilters: [] },
    policies: policies.map(({ path, isRecursive = true, allow, deny }, at) => ({
      ...{ id: at + 1, version: 1, name: path, priority: 0, isAudited: true, zone: '', conditions: [] },
      resources: [{ values: [path], isRecursive, isExcludes: false }],
      ...{ allow: items(allow), deny: items(deny), allowExceptions: [], denyExceptions: [], deniesAllElse: false },
    })),
  };
  const text = Buffer.from(JSON.stringify(set));
  return { digest: Buffer.from(blake3(text)).toString('hex'), policies: text };
}

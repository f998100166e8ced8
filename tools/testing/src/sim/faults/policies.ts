import type { CommandKind, CommandMessage } from '@rfs/namenode/namespace';
import type { RangerPolicySet } from '@rfs/namenode/policy-engine';
import { SIM_ACCESS_POLICY_VERSIONS } from '../model/model-policies.js';

const NOBODY = { users: [], groups: [], roles: [] };

/** The command that a poller would propose for one of SIM_ACCESS_POLICY_VERSIONS. For any other number it removes the policies. */
export function setAccessPoliciesCommand(version: number): CommandMessage<typeof CommandKind.SET_POLICIES> {
  const policies = SIM_ACCESS_POLICY_VERSIONS[version]?.map(({ path, user, access, allows }, id) => {
    const items = [{ ...NOBODY, users: [user], access, conditions: [] }];
    return {
      ...{ id, version, name: path, priority: 0, isAudited: false, zone: '', conditions: [], deniesAllElse: false },
      resources: [{ values: [path], isRecursive: true, isExcludes: false }],
      ...{ allow: allows ? items : [], deny: allows ? [] : items, allowExceptions: [], denyExceptions: [] },
    };
  });
  if (policies === undefined) return { digest: '' };
  const set: RangerPolicySet = {
    ...{ service: 'sim', version, fallsBack: true, utcOffsetMs: 0, privileged: NOBODY, usesOnlyRangerGroups: false },
    ...{ policies, tagPolicies: [], tagged: [], zones: [], roles: [], userGroups: [], auditFilters: [] },
  };
  return { digest: String(version), policies: Buffer.from(JSON.stringify(set)) };
}

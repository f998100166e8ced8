import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { RaftGroup, RaftMemberInfo } from './group.js';

/** A member's log versions. The log version selects the rules by which entries are applied. */
export interface MemberLogVersions {
  /** The newest version that this release supports. */
  readonly known: number;
  /** The version in effect after the last applied entry; undefined on a journal node, which applies none. */
  readonly valid: number | undefined;
}

/**
 * The members that have not reported support for `version`, each with the reason, such as "nn2 (knows version 1)". Only
 * the leader knows this.
 */
export function membersLackingLogVersion(
  group: Pick<RaftGroup, 'members' | 'knownVersion'>,
  version: number,
): string[] {
  return group.members.flatMap((member) => {
    const known = group.knownVersion(member.id);
    if (known === undefined) return [`${member.name} (does not respond)`];
    return known >= version ? [] : [`${member.name} (supports version ${known})`];
  });
}

/** Rejects a node whose release cannot apply the log. `known` is the newest log version that the node supports. */
export function checkLogVersionSupported(
  name: RaftMemberInfo['name'],
  known: number,
  { valid = 0 }: MemberLogVersions,
): Failure | undefined {
  if (known >= valid) return undefined;
  return failure(
    'AccessControlException',
    `The log has version ${valid}, but the release on ${name} supports only version ${known}. Install the same ` +
      'release as on the other members',
  );
}

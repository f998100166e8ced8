import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { Group, Member } from './group.js';

/** The versions of the log's rules that matter to one member. */
export interface LogVersions {
  /** The newest version that this program knows. */
  readonly known: number;
  /** The version that is valid after the last applied entry; undefined on a journal node, which applies none. */
  readonly valid: number | undefined;
}

/**
 * The members that have not said that they know `version`, each with the reason, such as "nn2 (knows version 1)". Only
 * the leader knows this.
 */
export function missingVersion(group: Pick<Group, 'members' | 'knownVersion'>, version: number): string[] {
  return group.members.flatMap((member) => {
    const known = group.knownVersion(member.id);
    if (known === undefined) return [`${member.name} (does not answer)`];
    return known >= version ? [] : [`${member.name} (knows version ${known})`];
  });
}

/**
 * Refuses a node whose program cannot apply the log. `known` is the newest version that it says it knows.
 */
export function refusalForVersion(
  name: Member['name'],
  known: number,
  { valid = 0 }: LogVersions,
): Failure | undefined {
  if (known >= valid) return undefined;
  return failure(
    'AccessControlException',
    `The log has version ${valid} of its rules, and the release on ${name} knows only version ${known}. Install the ` +
      'release of the other members there',
  );
}

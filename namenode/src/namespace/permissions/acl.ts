import { type AclEntry, AclScope, aclEntriesInScope, isMinimalAcl } from '@rfs/protocol/attributes';

/** The maximum number of entries of one scope in a list (AclTransformation.MAX_ENTRIES). */
export const MAX_ACL_ENTRIES = 32;

/** Sorts access entries before default entries, then by type, then by name with Java's comparison of strings. */
export function compareAclEntries(a: AclEntry, b: AclEntry): number {
  if (a.scope !== b.scope) return a.scope - b.scope;
  if (a.type !== b.type) return a.type - b.type;
  if (a.name === b.name) return 0;
  return a.name < b.name ? -1 : 1;
}

/**
 * Divides a list into the nine bits of a mode and the entries that are stored separately; a minimal list has none
 * (AclStorage.updateINodeAcl). This is the opposite of aclFromModeAndEntries. `entries` must be sorted and valid.
 */
export function splitAclIntoModeAndEntries(entries: readonly AclEntry[]): {
  readonly bits: number;
  readonly stored: AclEntry[];
} {
  const access = aclEntriesInScope(entries, AclScope.ACCESS);
  const at = (index: number): number => (access.at(index) as AclEntry).access;
  const bits = (at(0) << 6) | (at(-2) << 3) | at(-1);
  const extended = isMinimalAcl(access) ? [] : access.slice(1, -2);
  return { bits, stored: [...extended, ...aclEntriesInScope(entries, AclScope.DEFAULT)] };
}

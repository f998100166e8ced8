import type { AclEntryProto } from '../messages/index.js';

/** AclEntryScopeProto: whether an entry is for access, or is a default for new children. */
export const AclScope = { ACCESS: 0, DEFAULT: 1 } as const;
/** AclEntryTypeProto. Lists are sorted in this order. */
export const AclType = { USER: 0, GROUP: 1, MASK: 2, OTHER: 3 } as const;

/** One entry of an access control list. */
export interface AclEntry {
  /** AclScope */
  readonly scope: number;
  /** AclType */
  readonly type: number;
  /** The bits r = 4, w = 2 and x = 1, as in a file mode. */
  readonly access: number;
  /** Empty means the owner, the owning group, the mask or others. */
  readonly name: string;
}

export function aclFromProto(entries: readonly AclEntryProto[]): AclEntry[] {
  return entries.map(({ scope, type, permissions, name = '' }) => ({ scope, type, access: permissions, name }));
}

export function aclToProto(entries: readonly AclEntry[]): AclEntryProto[] {
  return entries.map(({ scope, type, access, name }) => ({
    scope: scope as AclEntryProto['scope'],
    type: type as AclEntryProto['type'],
    permissions: access as AclEntryProto['permissions'],
    name: name === '' ? undefined : name,
  }));
}

export function aclEntriesInScope(entries: readonly AclEntry[], scope: number): AclEntry[] {
  return entries.filter((entry) => entry.scope === scope);
}

/** True when the entries contain no more than a mode does: owner, group and others (AclUtil.isMinimalAcl). */
export function isMinimalAcl(entries: readonly AclEntry[]): boolean {
  return entries.length === 3;
}

/**
 * The complete list for a mode and the entries stored with it. If there are access entries, the group bits of the mode
 * are the mask (AclUtil.getAclFromPermAndEntries).
 */
export function aclFromModeAndEntries(mode: number, beside: readonly AclEntry[]): AclEntry[] {
  const access = aclEntriesInScope(beside, AclScope.ACCESS);
  const groupBits = access.length > 0 ? AclType.MASK : AclType.GROUP;
  return [
    accessEntry(AclType.USER, mode >> 6),
    ...access,
    accessEntry(groupBits, mode >> 3),
    accessEntry(AclType.OTHER, mode),
    ...aclEntriesInScope(beside, AclScope.DEFAULT),
  ];
}

function accessEntry(type: number, access: number): AclEntry {
  return { scope: AclScope.ACCESS, type, access: access & 7, name: '' };
}

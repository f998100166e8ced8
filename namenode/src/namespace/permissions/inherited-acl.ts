import { type AclEntry, AclScope, AclType, aclEntriesInScope, isMinimalAcl } from '@rfs/protocol/attributes';
import { type Directory, STICKY_BIT } from '../inodes/inode.js';
import { aclOf } from '../tree/attributes.js';
import type { InodeTree } from '../tree/tree.js';
import { Access } from './access.js';
import { splitAclIntoModeAndEntries } from './acl.js';

/** What a new inode inherits from the default entries of its directory. */
export interface InheritedAcl {
  readonly mode: number;
  readonly stored: readonly AclEntry[];
}

/**
 * The default entries of `parent` become the access entries of a new inode, and also its default entries if it is a
 * directory. The requested mode removes bits from the owner, the mask and others (AclStorage.copyINodeDefaultAcl). With
 * dfs.namenode.posix.acl.inheritance.enabled, this is the mode before the client's umask (HDFS-6962). Undefined when
 * nothing is inherited.
 */
export function inheritAcl(
  tree: InodeTree,
  parent: Directory,
  mode: number,
  unmaskedMode: number | undefined,
  isDirectory: boolean,
): InheritedAcl | undefined {
  const acl = aclOf(tree, parent);
  if (acl.entries.at(-1)?.scope !== AclScope.DEFAULT) return undefined;
  const defaults = aclEntriesInScope(acl.entries, AclScope.DEFAULT);
  const requested = unmaskedMode ?? mode;
  const minimal = isMinimalAcl(defaults);
  const entries = defaults.map((entry) => ({
    ...entry,
    scope: AclScope.ACCESS,
    access: entry.access & allowedBy(requested, entry, minimal),
  }));
  const { bits, stored } = splitAclIntoModeAndEntries(isDirectory ? [...entries, ...defaults] : entries);
  return { mode: (requested & STICKY_BIT) | bits, stored };
}

/** The bits of a mode that limit an entry. All bits are allowed for users and groups that the mask limits. */
function allowedBy(mode: number, { type, name }: AclEntry, minimal: boolean): number {
  if (type === AclType.USER && name === '') return mode >> 6;
  if (type === AclType.MASK || (type === AclType.GROUP && minimal)) return mode >> 3;
  return type === AclType.OTHER ? mode : Access.ALL;
}

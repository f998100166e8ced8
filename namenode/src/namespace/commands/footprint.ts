import type { PathDependencyScope } from '../mounts/federation.js';

/** How a command names an inode: by its path, or by its id. */
export type InodePathOrId = string | number;

/**
 * What a command touches in the tree. In a federation a nameservice executes the command only if it owns the whole
 * footprint and none of it is frozen (`ops/federation/ownership-guard.ts`). With a remote store the footprint's rows are
 * prefetched (`log/prefetch.ts`).
 */
export interface CommandFootprint {
  /** The inode that decides which nameservice executes the command. */
  readonly subject: InodePathOrId | undefined;
  /** What the command depends on besides its subject. */
  readonly reach: PathDependencyScope;
  /** Additional inodes that the command changes. */
  readonly others?: readonly InodePathOrId[];
  /** The command deletes or renames its subject. */
  readonly unlinks?: true;
  /** The target of a rename. `movesInto`: an existing directory there becomes the new parent. */
  readonly destination?: { readonly path: string; readonly movesInto: boolean; readonly overwrite: boolean };
  /** The command scans a table, so its rows cannot be prefetched. */
  readonly scans?: true;
  /**
   * The rule for a subject that is a shared directory. Without one, `reach` decides which nameservice executes the
   * command.
   * - `EACH_OWNER`: every nameservice with entries in the directory has its own copy of what the command sets.
   * - `IF_UNDIVIDED`: one nameservice must own the whole subtree.
   * - `REFUSED`: the command is not possible.
   */
  readonly whenShared?: 'EACH_OWNER' | 'IF_UNDIVIDED' | 'REFUSED' | undefined;
  /** The command adds at most this many bytes of ACL entries or extended attributes to its subject. */
  readonly attributeBytes?: number;
  /** The command changes state that belongs to no inode, and that the root group distributes to all nameservices. */
  readonly changesSharedState?: true;
}

/** The footprint of a command that names no inode. */
export const EMPTY_COMMAND_FOOTPRINT: CommandFootprint = { subject: undefined, reach: 'ENTRY' };

/** The footprint of a command that names no inode, and finds its rows by a scan. */
export const SCANNING_COMMAND_FOOTPRINT: CommandFootprint = { ...EMPTY_COMMAND_FOOTPRINT, scans: true };

/** The footprint of a command that changes or creates one inode. */
export function inodeCommandFootprint(subject: InodePathOrId | undefined): CommandFootprint {
  return { subject, reach: 'ENTRY' };
}

/** The footprint of a command that depends on an inode's whole subtree. */
export function subtreeCommandFootprint(subject: InodePathOrId): CommandFootprint {
  return { subject, reach: 'SUBTREE' };
}

/** The footprint of a command that changes attributes which an inode's descendants inherit or are checked against. */
export function inheritedAttributesCommandFootprint(subject: InodePathOrId): CommandFootprint {
  return { subject, reach: 'ATTRIBUTES' };
}

/** An upper bound on the row bytes of an extended attribute or an ACL entry with this name, excluding its value. */
export function attributeRowOverheadBytes(name = ''): number {
  return 8 + Buffer.byteLength(name);
}

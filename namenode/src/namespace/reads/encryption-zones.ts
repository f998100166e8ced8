import { type Failure, isFailure } from '@rfs/base/failure';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import { type Directory, InodeFlag, InodeKind } from '../inodes/inode.js';
import { totalXAttrSize } from '../inodes/xattr.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { checkAccess, checkAncestorAccess } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import { entryNameInRowKey, idInRowKey, TablePrefix, tableKeyBounds } from '../rows/keys.js';
import { xattrsOf } from '../tree/attributes.js';
import { type Edek, type EncryptionZone, findEdekInXAttrs, zoneOf, zoneRootedAt } from '../tree/encryption.js';
import { isReservedRawPath } from '../tree/path.js';
import type { InodeTree } from '../tree/tree.js';

type Refusal = Failure<ExceptionCode>;

/**
 * The zone of a path that the caller may read. The path does not have to exist (FSDirEncryptionZoneOp.getEZForPath).
 */
export function getZoneForPath(tree: InodeTree, caller: Caller, path: string): EncryptionZone | undefined | Refusal {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  return checkAccess(tree, caller, resolved, Access.READ) ?? zoneOf(tree, resolved.last ?? resolved.dirs.at(-1));
}

/** The zone whose root is at the path (EncryptionZoneManager.checkEncryptionZoneRoot). */
export function getZoneRoot(tree: InodeTree, caller: Caller, path: string): EncryptionZone | Refusal {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.CHANGE);
  if (isFailure(resolved)) return resolved;
  const { last, text } = resolved;
  if (last === undefined) return failure('FileNotFoundException', `INode does not exist for ${text}`);
  return zoneRootedAt(tree, last) ?? failure('IOException', `Path ${text} is not the root of an encryption zone.`);
}

/** The zone for which a new file at the path needs an EDEK. Undefined also if the caller may not create it. */
export function getZoneForCreate(tree: InodeTree, caller: Caller, path: string): EncryptionZone | undefined {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.CREATE);
  if (isFailure(resolved) || isReservedRawPath(path)) return undefined;
  const zone = zoneOf(tree, resolved.dirs.at(-1));
  return zone && checkAncestorAccess(tree, caller, resolved, Access.WRITE) === undefined ? zone : undefined;
}

/** A page of zones. */
export interface ZonePage {
  readonly zones: EncryptionZone[];
  readonly hasMore: boolean;
}

/** The rows of the table of zones that one step of a listing reads. */
const ZONES_PER_STEP = 200;

/**
 * All zones after the inode id `afterId`, in the order of their ids, and undefined for each zone in a deleted tree that
 * the purge has not reached. The namespace may change between two zones.
 */
export function* zonesAfter(tree: InodeTree, afterId: number): Generator<EncryptionZone | undefined, void> {
  if (!(afterId < Number.MAX_SAFE_INTEGER)) return;
  const next = (id: number): number | undefined => nextInodeIdInTable(tree, TablePrefix.ENCRYPTION_ZONES, id);
  for (let id = next(afterId); id !== undefined; id = next(id)) yield zoneRootedAt(tree, tree.byId(id));
}

/** At most `limit` of `zonesAfter` that are `wanted`. Each `yield` ends a step. */
export function* listZones(
  tree: InodeTree,
  afterId: number,
  limit: number,
  wanted: (zone: EncryptionZone) => boolean = () => true,
): Generator<void, ZonePage> {
  const zones: EncryptionZone[] = [];
  let rows = 0;
  for (const zone of zonesAfter(tree, afterId)) {
    if (zone !== undefined && wanted(zone)) {
      if (zones.length === limit) return { zones, hasMore: true };
      zones.push(zone);
    }
    if (++rows % ZONES_PER_STEP === 0) yield;
  }
  return { zones, hasMore: false };
}

/** The number of zones, including those in deleted trees that are not purged yet. */
export function countZones({ store }: InodeTree): number {
  let count = 0;
  store.range(...tableKeyBounds(TablePrefix.ENCRYPTION_ZONES), () => ++count > 0);
  return count;
}

/** The inode id of a zone whose re-encryption has not ended. The zone may have been deleted since. */
export function findReencryptingZone(tree: InodeTree): number | undefined {
  return nextInodeIdInTable(tree, TablePrefix.REENCRYPTIONS, 0);
}

/** The next id in a table whose keys are inodes. */
export function nextInodeIdInTable({ store, keys }: InodeTree, table: number, afterId: number): number | undefined {
  let found: number | undefined;
  store.range(keys.to(table, Math.max(0, afterId)), tableKeyBounds(table)[1], (key) => {
    found = idInRowKey(key);
    return false;
  });
  return found;
}

/** A batch of a zone's entries, in depth-first order. */
export interface ReencryptionBatch {
  /** The files in the batch whose EDEKs do not have the target key version. */
  readonly files: { readonly inodeId: number; readonly edek: Edek }[];
  /** The last entry, relative to the zone's root; undefined when no entry follows. */
  readonly upTo: string | undefined;
}

/**
 * A file counts as one additional entry per this many bytes of attributes, because a new EDEK rewrites all attributes.
 */
const XATTR_BYTES_PER_ENTRY = 4096;

/**
 * The next slice of a re-encryption: about `budget` entries after the relative path `after`, which is empty at first.
 * Nested zones are skipped. Nothing can be missed between slices: the zone allows no renames meanwhile, and new files
 * get the new version.
 */
export function nextReencryptionBatch(
  tree: InodeTree,
  root: Directory,
  version: string,
  after: string,
  budget: number,
): ReencryptionBatch {
  const files: ReencryptionBatch['files'] = [];
  const stack = descend(tree, root, after === '' ? [] : after.split('/'));
  let left = budget;
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    if (left <= 0) return { files, upTo: stack.flatMap((level) => level.after ?? []).join('/') };
    const level = top;
    const { id } = level.directory;
    const page: [name: string, row: Uint8Array][] = [];
    // Reading attributes needs the store, so the rows are collected first. The page ends at a directory.
    tree.store.range(
      directoryScanStartKey(tree.keys, id, level.after),
      tree.keys.to(TablePrefix.ENTRIES, id),
      (key, value) => {
        page.push([entryNameInRowKey(key), new Uint8Array(value)]);
        return page.length < left && value[0] !== InodeKind.DIRECTORY;
      },
    );
    if (page.length === 0) stack.pop();
    for (const [name, row] of page) {
      if (left <= 0) break;
      const inode = tree.peek(level.directory, name, row);
      const xattrs = inode.kind === InodeKind.FILE ? xattrsOf(tree, inode) : [];
      const edek = findEdekInXAttrs(xattrs);
      if (edek !== undefined && edek.ezKeyVersionName !== version) files.push({ inodeId: inode.id, edek });
      if (inode.kind === InodeKind.DIRECTORY && !isZoneRoot(inode)) stack.push({ directory: inode, after: undefined });
      level.after = name;
      left -= 1 + Math.floor(totalXAttrSize(xattrs) / XATTR_BYTES_PER_ENTRY);
    }
  }
  return { files, upTo: undefined };
}

/** A directory that is being visited, and the last visited name in it. */
interface Level {
  readonly directory: Directory;
  after: string | undefined;
}

/** The ancestors of the last visited entry, as far as they still exist. */
function descend(tree: InodeTree, root: Directory, names: readonly string[]): Level[] {
  const stack: Level[] = [{ directory: root, after: names[0] }];
  for (const [depth, name] of names.entries()) {
    const child = tree.child((stack[depth] as Level).directory, name);
    if (child?.kind !== InodeKind.DIRECTORY || isZoneRoot(child)) break;
    stack.push({ directory: child, after: names[depth + 1] });
  }
  return stack;
}

function isZoneRoot({ flags }: Directory): boolean {
  return (flags & InodeFlag.ENCRYPTION_ZONE) !== 0;
}

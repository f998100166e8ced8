import {
  blocksOfFile,
  type Directory,
  type Inode,
  InodeKind,
  type InodeTree,
  listEntries,
  pathOf,
  spaceConsumedOf,
  splitPath,
  TablePrefix,
  tableKeyBounds,
} from '@rfs/namenode/namespace';
import type { ModelInode } from '../model/model-files.js';
import { assertInvariant } from '../world/invariant.js';
import type { FederationChangeLedger } from './ledger.js';
import type { ShadowNamespaceReplica } from './shadow-replica.js';

const TOTALS = ['childCount', 'fileCount', 'directoryCount', 'lengthBytes', 'spaceBytes'] as const;

/**
 * The trees of the groups together must be the model: a shared directory is in all of them, and everything else only at its
 * owner. So no file is in two places or in none, and no directory is its own ancestor, because the root would not lead to it.
 * Nothing is compared while a decision or an attribute is on its way to a group.
 */
export function checkTreesAgainstModel({ model, root, added, publishedVersion }: FederationChangeLedger): void {
  if (added.some(({ epoch }) => epoch < root.epoch) || publishedVersion < root.attributesVersion) return;
  const wanted = new Map<string, string>();
  const collect = (node: ModelInode, path: string): void => {
    wanted.set(path || '/', modelText(node));
    for (const [name, child] of node.children ?? []) collect(child, `${path}/${name}`);
  };
  collect(model.root, '');
  const { federation } = root;
  for (const group of added) {
    const { tree } = group.machine;
    const found = new Map(reachableInodesOf(group).map((inode) => [pathOf(inode), inodeText(tree, inode)]));
    for (const path of new Set([...wanted.keys(), ...found.keys()])) {
      const names = splitPath(path);
      const isHere =
        federation === undefined || federation.sharedAt(names) || federation.ownerOf(names) === group.number;
      const [has, should] = [found.get(path), isHere ? wanted.get(path) : undefined];
      assertInvariant(
        has === should,
        'one tree',
        () => `${path} in ${group.name} is ${has ?? 'absent'}, not ${should ?? 'absent'}`,
      );
    }
  }
}

/**
 * A group that has nothing to import, evict or purge must have no rows besides those of its tree. Returns how many further
 * blocks it counts. Only snapshots may have those.
 */
export function checkNoOrphanRows(group: ShadowNamespaceReplica): number {
  const retainedRoot = group.machine.tree.retainedRoot();
  const inodes = [...reachableInodesOf(group), ...(retainedRoot ? reachableInodesOf(group, retainedRoot) : [])];
  const files = inodes.filter((inode) => inode.kind === InodeKind.FILE);
  const wanted = {
    ENTRIES: inodes.length,
    INODES: inodes.length - (retainedRoot ? 2 : 1),
    DELETIONS: retainedRoot?.childCount ?? 0,
    DELETIONS_BY_PARENT: retainedRoot?.childCount ?? 0,
    BLOCKS: files.reduce((sum, { blockCount }) => sum + blockCount, 0),
    OPEN_FILES: files.filter(({ underConstruction }) => underConstruction).length,
  };
  for (const [table, count] of Object.entries(wanted)) {
    let rows = 0;
    group.store.range(...tableKeyBounds(TablePrefix[table as keyof typeof wanted]), () => ++rows > 0);
    assertInvariant(
      rows === count,
      'hidden rows',
      () => `${group.name} has ${rows} rows in ${table}, and its tree needs ${count}`,
    );
  }
  const { blockCount } = group.machine.state;
  assertInvariant(
    blockCount >= wanted.BLOCKS,
    'totals',
    () => `${group.name} counts ${blockCount} of ${wanted.BLOCKS} blocks`,
  );
  return blockCount - wanted.BLOCKS;
}

/** All that a group's root leads to. Checks that each is found by its id, and that the totals of each directory are right. */
export function reachableInodesOf({ name, machine: { tree } }: ShadowNamespaceReplica, root = tree.root()!): Inode[] {
  const inodes: Inode[] = [root];
  for (const inode of inodes) {
    const byId = tree.byIdOrRetained(inode.id);
    assertInvariant(
      byId !== undefined && pathOf(byId) === pathOf(inode),
      'one tree',
      () => `${name} has lost the id of ${pathOf(inode)}`,
    );
    if (inode.kind !== InodeKind.DIRECTORY) continue;
    const children = listEntries(tree, inode, '').entries.map((entry) => tree.child(inode, entry.name)!);
    const shares = children.map(shareOf);
    for (const total of TOTALS) {
      const sum = shares.reduce((before, share) => before + share[total], 0);
      assertInvariant(
        inode[total] === sum,
        'totals',
        () => `${pathOf(inode)} in ${name} has ${total} ${inode[total]}, not ${sum}`,
      );
    }
    inodes.push(...children);
  }
  return inodes;
}

/** All inodes of a group, with the retained ones, and without the roots. */
export function everyInodeOf(replica: ShadowNamespaceReplica): Inode[] {
  const retained = replica.machine.tree.retainedRoot();
  return [...reachableInodesOf(replica), ...(retained ? reachableInodesOf(replica, retained) : [])].filter(
    ({ parent }) => parent !== null,
  );
}

/** What an entry adds to the totals of its directory. */
function shareOf(inode: Inode): Pick<Directory, (typeof TOTALS)[number]> {
  if (inode.kind === InodeKind.DIRECTORY) return { ...inode, childCount: 1, directoryCount: inode.directoryCount + 1 };
  const [lengthBytes, spaceBytes] =
    inode.kind === InodeKind.FILE ? [inode.lengthBytes, spaceConsumedOf(inode)] : [0, 0];
  return { childCount: 1, fileCount: 1, directoryCount: 0, lengthBytes, spaceBytes };
}

function inodeText(tree: InodeTree, inode: Inode): string {
  const text = `${inode.id} ${tree.names.text(inode.owner)}:${tree.names.text(inode.group)} ${inode.mode}`;
  if (inode.kind !== InodeKind.FILE) return text;
  const { blocks } = blocksOfFile(tree, inode, 0, Number.MAX_SAFE_INTEGER);
  return `${text} ${fileText(inode.underConstruction, blocks)}`;
}

function modelText({ id, owner, group, mode, children, target, holder, blocks }: ModelInode): string {
  const text = `${id} ${owner}:${group} ${mode}`;
  return children === undefined && target === undefined ? `${text} ${fileText(holder !== undefined, blocks)}` : text;
}

function fileText(isOpen: boolean, blocks: readonly { readonly id: number; readonly lengthBytes: number }[]): string {
  return `${isOpen ? 'open' : 'closed'} [${blocks.filter(({ lengthBytes }) => lengthBytes > 0).map(({ id }) => id)}]`;
}

import { failure } from '@rfs/protocol/exceptions';
import type { RecoverCommand } from '../../../generated/mounts.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { type Directory, type Inode, InodeKind, pathOf } from '../../inodes/inode.js';
import { type FederationSharedDirectory, FederationState } from '../../mounts/federation.js';
import { fullHashRange } from '../../mounts/hash-ranges.js';
import type { Refusal } from '../../refusal.js';
import { checkNotKeptByFormerSnapshots, checkNotVisibleInSnapshot } from '../../subtree-transfer/move-checks.js';
import { findRetainedDeletion } from '../../tree/retained-deletions.js';
import { snapshottableDirectoriesBelow } from '../../tree/snapshottable.js';
import { removeDeletionRecord } from '../tree/delete-retention.js';
import { evictForeignRows, listEntriesIncludingForeign, putForeignEntry } from './foreign-rows.js';
import { endSubtreeImport } from './import.js';
import { createSharedDirectoryCopy, setQuotasAndZone } from './shared-directory-copies.js';

const ALL = Number.POSITIVE_INFINITY;

/**
 * Reshapes the tree of a nameservice that has missed decisions to match the newest mount table. Shared directories move
 * to their paths, and entries that the nameservice no longer owns are evicted, which keeps their replicas. Returns the
 * nameservice's state under that table. Fails if a snapshot contains such an entry.
 */
export function reconcileTreeWithMountTable(
  view: NamespaceBatchView,
  old: FederationState,
  command: RecoverCommand,
): FederationState | Refusal {
  const { tree } = view;
  view.flushDirectories();
  const wanted = new FederationState(command.table, old.participation);
  const shared = [...wanted.shared.values()];
  const divided = shared.filter((each) => !each.isUndivided || each.owners[0] !== wanted.self);
  const surplus = [...command.doubledIds, ...shared.flatMap((each) => foreignIds(view, wanted, each))].filter(
    (id) => !wanted.shared.has(id),
  );
  const snapshotted =
    divided.find(({ id }) => tree.snapshots.isRoot(id))?.id ?? surplus.find((id) => isSnapshotted(view, id));
  if (snapshotted !== undefined) return inSnapshot(old.participation.name, tree.byIdOrRetained(snapshotted) as Inode);

  // Remove all foreign rows and shared directories, which leaves an ordinary tree.
  view.setFederation(old.withParticipation({ prepared: undefined }));
  for (const running of old.participation.imports) endSubtreeImport(view, running, false);
  evictForeignRows(view, ALL);
  const participation = { ...old.participation, prepared: undefined, imports: [], evictions: [], attributesVersion: 0 };
  view.setFederation(new FederationState({ ...command.table, directories: [] }, participation));

  // Misplaced shared directories are parked in the root, because they may be below a surplus entry or block each other.
  const misplaced = shared.filter((each) => isMisplaced(tree.byIdOrRetained(each.id), each));
  for (const id of new Set([...misplaced.map((each) => each.id), ...surplus])) {
    const retained = findRetainedDeletion(tree, id);
    if (retained !== undefined) removeDeletionRecord(view, retained.record);
  }
  for (const { id } of misplaced) view.relocate(tree.byIdOrRetained(id) as Inode, tree.root() as Directory, `:${id}`);
  // The next inode id of this nameservice may belong to a directory from its lost history.
  view.state.lastInodeId = Math.max(view.state.lastInodeId, command.lastInodeId);
  const directory = view.newInodeId();
  for (const id of surplus) setAside(view, id, directory);
  for (const record of command.attributes.directories) {
    createSharedDirectoryCopy(view, record);
    const { id } = misplaced.find(({ parent, name }) => parent?.id === record.parent && name === record.name) ?? {};
    if (id !== undefined)
      view.relocate(tree.byIdOrRetained(id) as Inode, tree.byIdOrRetained(record.parent) as Directory, record.name);
  }
  for (const { id } of divided) setQuotasAndZone(view, tree.byIdOrRetained(id) as Directory, undefined);
  view.feed.pathsChanged();
  return wanted.withParticipation({
    ...participation,
    evictions: [{ top: { directory, range: fullHashRange(wanted.self) } }],
  });
}

/** The entries of a shared directory that belong to another nameservice, or that have the name of a shared child. */
function foreignIds(view: NamespaceBatchView, wanted: FederationState, directory: FederationSharedDirectory): number[] {
  if (view.tree.byIdOrRetained(directory.id) === undefined) return [];
  return listEntriesIncludingForeign(view, directory.id, undefined, ALL)
    .filter(({ name }) => directory.children.has(name) || wanted.isForeign(directory, name))
    .map(({ id }) => id);
}

function isMisplaced(inode: Inode | undefined, { parent, name }: FederationSharedDirectory): boolean {
  return inode !== undefined && (inode.parent?.id !== parent?.id || inode.name !== name);
}

/** True if the inode or anything below it is snapshottable, or is in a snapshot. */
function isSnapshotted(view: NamespaceBatchView, id: number): boolean {
  const { tree } = view;
  const top = tree.byIdOrRetained(id);
  if (top === undefined) return false;
  if (checkNotVisibleInSnapshot(tree, top) !== undefined) return true;
  if (tree.snapshots.idle)
    return top.kind === InodeKind.DIRECTORY && snapshottableDirectoriesBelow(tree, top).length > 0;
  const waiting = [top];
  for (let inode = waiting.pop(); inode !== undefined; inode = waiting.pop()) {
    if (tree.snapshots.isRoot(inode.id) || checkNotKeptByFormerSnapshots(tree, inode) !== undefined) return true;
    if (inode.kind === InodeKind.DIRECTORY)
      for (const each of listEntriesIncludingForeign(view, inode.id, undefined, ALL)) waiting.push(each);
  }
  return false;
}

/**
 * Unlinks an inode and stores it under a directory id that no inode has. The inode may already have been unlinked with
 * an ancestor.
 */
function setAside(view: NamespaceBatchView, id: number, directory: number): void {
  const inode = view.tree.byIdOrRetained(id);
  if (inode === undefined) return;
  if (inode.kind === InodeKind.DIRECTORY) view.flushDirectories();
  view.unlink(inode);
  if (inode.kind === InodeKind.DIRECTORY) view.tree.drop(inode);
  putForeignEntry(view, directory, String(id), inode);
}

function inSnapshot(name: string, inode: Inode): Refusal {
  return failure(
    'IOException',
    `${name} cannot discard ${pathOf(inode)}, because it is snapshottable or a snapshot has it. Restore all ` +
      `nameservices from one backup. Or copy what you need from ${name}, stop it, and run "rfs federation remove ` +
      `${name} --lost"`,
  );
}

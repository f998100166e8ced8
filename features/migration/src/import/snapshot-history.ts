import { ROOT_INODE_ID } from '@rfs/base/ids';
import {
  type Directory,
  findSnapshottableAncestor,
  type Inode,
  InodeKind,
  type NamespaceImportLoader,
  RETAINED_DELETIONS_ROOT_ID,
} from '@rfs/namenode/namespace';
import { CURRENT_SNAPSHOT_STATE_ID, type ImageTree, type InodeLocationSpan } from './image-tree.js';
import type { SnapshotsToImport } from './kept-snapshots.js';
import { oldestInodeLocation, temporaryInodeName } from './oldest-state.js';

/** An inode that is created, moved or deleted between snapshots. */
interface Moving {
  readonly id: number;
  /** The placements that have not ended yet. */
  placements: readonly InodeLocationSpan[];
  /** The current placement; undefined while the inode is parked (see `oldestInodeLocation`). */
  at: InodeLocationSpan | undefined;
}

/** A change of an inode that takes effect in the states with ids above `after`. */
interface Change {
  readonly after: number;
  readonly inodeId: number;
}

/**
 * Changes the oldest state into each snapshot in turn, takes that snapshot, and ends with the present state. So the copy-on-write
 * of the namespace makes all rows that snapshots need, and quotas count them. Yields wherever a transaction may end.
 */
export function* replaySnapshots(
  tree: ImageTree,
  { snapshots, roots }: SnapshotsToImport,
  loader: NamespaceImportLoader,
): Generator<void, void> {
  const history = new History(tree, loader);
  const { snapshotCounter = 0 } = tree.image.snapshots();
  for (const { id, name, root } of snapshots) {
    yield* history.changeTo(id, root.id);
    const directory = history.directory(root.id);
    loader.allowSnapshots(directory);
    loader.skipSnapshotsTo(id);
    loader.snapshot(directory, name, false);
  }
  yield* history.changeTo(CURRENT_SNAPSHOT_STATE_ID, ROOT_INODE_ID);
  yield* history.removeParked();
  loader.skipSnapshotsTo(snapshotCounter);
  for (const id of roots) loader.allowSnapshots(history.directory(id));
  for (const block of tree.storedBlocks) yield loader.setStoredLength(block);
}

class History {
  private readonly tree: ImageTree;
  private readonly loader: NamespaceImportLoader;
  private readonly moving = new Map<number, Moving>();
  /**
   * The inodes with several placements that have not ended. A directory only has diffs for snapshots that see it, so
   * placements overlap. Which one is valid depends on the directory of the snapshot.
   */
  private readonly undecided = new Set<Moving>();
  /** The pending version changes, sorted so that the next one is last. */
  private readonly ofVersions: Change[] = [];
  private readonly ofPlaces: Change[] = [];

  constructor(tree: ImageTree, loader: NamespaceImportLoader) {
    this.tree = tree;
    this.loader = loader;
    for (const [inodeId, versions] of tree.versions)
      for (const { upTo } of versions) this.ofVersions.push({ after: upTo, inodeId });
    for (const [id, placements] of tree.placements) {
      const moving = { id, placements, at: oldestInodeLocation(placements) };
      this.moving.set(id, moving);
      if (placements.length > 1) this.undecided.add(moving);
      for (const { after, upTo } of placements)
        this.ofPlaces.push({ after, inodeId: id }, { after: upTo, inodeId: id });
    }
    for (const changes of [this.ofVersions, this.ofPlaces])
      changes.sort((a, b) => Number(a.after < b.after) - Number(a.after > b.after));
  }

  /** Transforms the tree below `rootId` into the state with id `stateId`. */
  *changeTo(stateId: number, rootId: number): Generator<void, void> {
    for (const id of dueBefore(this.ofVersions, stateId)) yield this.setVersion(id, stateId);
    const changed = new Set(this.undecided);
    for (const id of dueBefore(this.ofPlaces, stateId)) changed.add(this.moving.get(id) as Moving);
    const targets = this.targetsOf(changed, stateId, rootId);
    const leaving = [...changed].filter((moving) => moving.at !== targets.get(moving));
    // Park all moving inodes first, so that no names collide and no inode is deleted with its old directory.
    for (const moving of leaving) if (moving.placements.length > 0) yield this.moveTo(moving, undefined);
    for (const { id, placements } of changed) if (placements.length === 0) yield this.remove(id);
    yield* this.loader.purge();
    for (const moving of leaving) yield this.moveTo(moving, targets.get(moving));
  }

  *removeParked(): Generator<void, void> {
    for (const { id, at } of this.moving.values()) if (at === undefined) yield this.remove(id);
    yield* this.loader.purge();
  }

  /** A snapshottable directory. */
  directory(id: number): Directory {
    const directory = this.loader.view.tree.byId(id);
    if (directory?.kind !== InodeKind.DIRECTORY) throw this.damaged(id, 'has snapshots, but no path');
    if (findSnapshottableAncestor(this.loader.view.tree, directory) !== undefined)
      throw this.damaged(id, 'has a snapshot from a time when it was in another directory with snapshots');
    return directory;
  }

  private setVersion(id: number, stateId: number): void {
    const inode = this.find(id);
    const state = this.tree.versions.get(id)?.find(({ upTo }) => upTo >= stateId)?.state;
    if (inode === undefined || state === undefined) return;
    this.loader.update(inode, state);
    if (inode.kind === InodeKind.FILE && state.kind === InodeKind.FILE)
      this.loader.write(inode, { blocks: state.blocks, writer: state.writer });
  }

  /** Drops the placements that have ended, and returns where each inode must be. Those without a target are parked. */
  private targetsOf(changed: ReadonlySet<Moving>, stateId: number, rootId: number): Map<Moving, InodeLocationSpan> {
    for (const moving of changed) {
      moving.placements = moving.placements.filter(({ upTo }) => upTo >= stateId);
      if (moving.placements.length < 2) this.undecided.delete(moving);
    }
    const begun = ({ placements }: Moving): InodeLocationSpan[] => placements.filter(({ after }) => after < stateId);
    const isInside = this.inherited((id) => id === rootId, begun);
    const isDeleted = this.inherited(
      (id) => this.moving.get(id)?.placements.length === 0,
      ({ at }) => (at === undefined ? [] : [at]),
    );
    const targets = new Map<Moving, InodeLocationSpan>();
    for (const moving of changed) {
      const { at, placements } = moving;
      const [target, second] = begun(moving).filter(({ directory }) => placements.length === 1 || isInside(directory));
      if (second !== undefined) throw this.damaged(moving.id, 'has two paths at the same time');
      if (target !== undefined) targets.set(moving, target);
      else if (at !== undefined && placements.includes(at) && !isDeleted(at.directory)) targets.set(moving, at);
    }
    return targets;
  }

  /** Returns a predicate that is true for each directory that satisfies `holds`, and for its descendants. */
  private inherited(
    holds: (id: number) => boolean,
    placesOf: (moving: Moving) => InodeLocationSpan[],
  ): (id: number) => boolean {
    const known = new Map<number, boolean>();
    const test = (id: number): boolean => {
      const before = known.get(id);
      if (before !== undefined) return before;
      known.set(id, false);
      const moving = this.moving.get(id);
      const parent = this.tree.parentOf(this.tree.positionOf(id));
      const isBelow = (): boolean =>
        moving ? placesOf(moving).some(({ directory }) => test(directory)) : parent !== undefined && test(parent);
      const result = holds(id) || isBelow();
      known.set(id, result);
      return result;
    };
    return test;
  }

  /** An inode whose target was deleted stays parked. */
  private moveTo(moving: Moving, target: InodeLocationSpan | undefined): void {
    if (moving.at === target) return;
    const inode = this.find(moving.id);
    const directory = this.find(target?.directory ?? RETAINED_DELETIONS_ROOT_ID);
    if (inode === undefined || directory?.kind !== InodeKind.DIRECTORY) return;
    this.loader.move(inode, directory, target?.name ?? temporaryInodeName(moving.id));
    moving.at = target;
  }

  private remove(id: number): void {
    const inode = this.find(id);
    if (inode !== undefined) this.loader.remove(inode);
  }

  /** Undefined for an inode that was deleted with a directory above it. */
  private find(id: number): Inode | undefined {
    return this.loader.view.tree.byIdOrRetained(id);
  }

  private damaged(id: number, why: string): Error {
    return this.tree.image.inodes.damagedAt(this.tree.positionOf(id), why);
  }
}

/** Removes the changes that are in effect in state `stateId` from the list, and returns their inode ids. */
function dueBefore(changes: Change[], stateId: number): Set<number> {
  const ids = new Set<number>();
  while ((changes.at(-1)?.after ?? CURRENT_SNAPSHOT_STATE_ID) < stateId) ids.add((changes.pop() as Change).inodeId);
  return ids;
}

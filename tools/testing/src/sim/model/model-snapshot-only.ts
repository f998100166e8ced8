import type { ModelInode, ModelSnapshot, SnapshotOnlyEntry } from './model-files.js';

/** Returns true when one of the snapshots still exists. */
export function anySnapshotExists(snapshots: ReadonlySet<ModelSnapshot>): boolean {
  return [...snapshots].some(({ isDeleted }) => !isDeleted);
}

/** `node` was deleted from `parent`. Everything in it that snapshots have still counts there. */
export function retainDeletedForSnapshots(
  parent: ModelInode,
  node: ModelInode,
  above?: ReadonlySet<ModelSnapshot>,
): void {
  const counted = above === undefined ? node.seen : common(node.seen, above);
  if (!anySnapshotExists(counted)) return;
  parent.gone.push({ id: node.id, seen: node.seen, counted: above, isMoved: false });
  for (const entry of node.gone) {
    entry.counted ??= counted;
    parent.gone.push(entry);
  }
  for (const child of node.children?.values() ?? []) retainDeletedForSnapshots(parent, child, counted);
}

/** `node` was moved out of `parent`, or has another name there now. */
export function retainMovedForSnapshots(parent: ModelInode, node: ModelInode): void {
  if (anySnapshotExists(node.seen))
    parent.gone.push({ id: node.id, seen: node.seen, counted: undefined, isMoved: true });
  node.seen = new Set();
}

/** The number of inodes that quotas count for entries that only snapshots have. */
export function countSnapshotOnlyInodes(gone: readonly SnapshotOnlyEntry[]): number {
  let count = 0;
  for (const { id, seen, isMoved } of gone) {
    const newest = newestOf(seen);
    if (newest !== undefined) count += isMoved ? countIn(newest.top, id) : 1;
  }
  return count;
}

function newestOf(snapshots: ReadonlySet<ModelSnapshot>): ModelSnapshot | undefined {
  return [...snapshots].findLast(({ isDeleted }) => !isDeleted);
}

function common(some: ReadonlySet<ModelSnapshot>, others: ReadonlySet<ModelSnapshot>): ReadonlySet<ModelSnapshot> {
  return new Set([...some].filter((snapshot) => others.has(snapshot)));
}

/** A snapshot is deleted. Drops what was only counted for it, because no other one had its directory at its last place. */
export function deleteModelSnapshot(roots: readonly ModelInode[], snapshot: ModelSnapshot): void {
  const newest = new Set(roots.flatMap(allGone).filter(({ seen }) => newestOf(seen) === snapshot));
  snapshot.isDeleted = true;
  const isLeft = (entry: SnapshotOnlyEntry): boolean =>
    !newest.has(entry) || entry.counted === undefined || anySnapshotExists(common(entry.seen, entry.counted));
  for (const root of roots) dropGone(root, isLeft);
}

function allGone({ gone, children }: ModelInode): SnapshotOnlyEntry[] {
  return [...gone, ...[...(children?.values() ?? [])].flatMap(allGone)];
}

function dropGone({ gone, children }: ModelInode, isLeft: (entry: SnapshotOnlyEntry) => boolean): void {
  gone.splice(0, gone.length, ...gone.filter(isLeft));
  for (const child of children?.values() ?? []) dropGone(child, isLeft);
}

function countIn(copy: ModelInode, id: number): number {
  const inside = [...(copy.children?.values() ?? [])];
  if (copy.id === id) return inside.reduce((sum, child) => sum + countIn(child, child.id), 1);
  return inside.reduce((sum, child) => sum + countIn(child, id), 0);
}

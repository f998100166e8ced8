import {
  decodeRowVersion,
  type Inode,
  InodeKind,
  idInKey,
  nameInKey,
  type RowVersion,
  rowKeyOfVersion,
  type Snapshot,
  snapshotOfVersion,
  Table,
  type Tree,
  tableBounds,
} from '../../namespace/index.js';
import { entriesOf } from './entries.js';

/** Some snapshots have an inode in one place, with one row. */
interface Sighting {
  /** The id of the directory; undefined for the directory of the snapshots themselves. */
  readonly parent: number | undefined;
  /** With the name that it has there. */
  readonly inode: Inode;
  readonly snapshots: readonly Snapshot[];
}

/** An inode in one snapshot. */
export interface Seen extends Omit<Sighting, 'snapshots'> {
  readonly snapshot: Snapshot;
}

/**
 * Finds the inodes that may differ between snapshots and the present, and the directories that lead to them. Every other inode
 * of a snapshot is still in the same place, unchanged. So the time and the memory depend only on what has changed.
 */
export class Sightings {
  private readonly tree: Tree;
  private readonly byInode = new Map<number, Sighting[]>();
  /** By directory and name: the entries that must be looked at, each with its row versions, the oldest first. */
  private readonly entries = new Map<number, Map<string, RowVersion[]>>();
  /** By inode: the snapshots for which its blocks or attributes have row versions. */
  private readonly changes = new Map<number, Set<number>>();
  private readonly marked = new Set<number>();

  constructor(tree: Tree) {
    this.tree = tree;
    this.readVersions();
    const waiting: Sighting[] = [];
    for (const root of tree.snapshots.roots()) {
      const snapshots = tree.snapshots.of(root);
      for (const snapshot of snapshots) {
        this.add({ parent: undefined, inode: tree.decodeDetached(snapshot.name, snapshot.row), snapshots: [snapshot] });
      }
      if (snapshots.length > 0) this.lookInto(root, snapshots, waiting);
    }
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      this.lookInto(next.inode.id, next.snapshots, waiting);
    }
  }

  ids(): Iterable<number> {
    return this.byInode.keys();
  }

  has(id: number): boolean {
    return this.byInode.has(id);
  }

  /** An inode in each snapshot that has it, the oldest first. */
  of(id: number): Seen[] {
    return (this.byInode.get(id) ?? [])
      .flatMap(({ parent, inode, snapshots }) => snapshots.map((snapshot) => ({ parent, inode, snapshot })))
      .sort((a, b) => a.snapshot.number - b.snapshot.number);
  }

  /** False if an inode's blocks and attributes are certainly the same in two snapshots. */
  mayDiffer(id: number, earlier: Snapshot, later: Snapshot): boolean {
    const changes = this.changes.get(id) ?? [];
    return [...changes].some((number) => number >= earlier.number && number < later.number);
  }

  /** Whether a snapshot that has the directory also has this present entry of it. */
  hasEntry(snapshot: Snapshot, directory: number, { id, name }: Inode): boolean {
    const replacedAfter = this.entries.get(directory)?.get(name)?.at(-1)?.number ?? 0;
    return id <= snapshot.lastInodeId && snapshot.number > replacedAfter;
  }

  private readVersions(): void {
    const { tree } = this;
    const changed = new Set<number>();
    tree.store.range(...tableBounds(Table.VERSIONS), (kept, bytes) => {
      const key = rowKeyOfVersion(kept);
      const id = idInKey(key);
      const number = snapshotOfVersion(kept);
      changed.add(id);
      if (key[0] !== Table.ENTRIES) this.changes.set(id, (this.changes.get(id) ?? new Set<number>()).add(number));
      else {
        const version = decodeRowVersion(number, bytes);
        this.versionsOf(id, nameInKey(key)).push(version);
        if (version.value !== undefined) changed.add(tree.decodeDetached('', version.value).id);
      }
      return true;
    });
    for (const id of changed) this.markWayTo(id);
  }

  private markWayTo(inode: number): void {
    for (let id = inode; !this.marked.has(id); ) {
      this.marked.add(id);
      const place = this.tree.entryOf(id);
      if (place === undefined) return;
      this.versionsOf(place.parent, place.name);
      id = place.parent;
    }
  }

  private versionsOf(directory: number, name: string): RowVersion[] {
    const names = this.entries.get(directory) ?? new Map<string, RowVersion[]>();
    const versions = names.get(name) ?? [];
    this.entries.set(directory, names.set(name, versions));
    return versions;
  }

  /** Adds what these snapshots have in a directory, by the rules of `SnapshotRows`. Directories also go to `waiting`. */
  private lookInto(parent: number, snapshots: readonly Snapshot[], waiting: Sighting[]): void {
    const { tree } = this;
    // A deleted directory keeps the rows of its entries while it is retained, and until the purge comes to them.
    if (tree.byId(parent) === undefined) for (const { name } of entriesOf(tree, parent)) this.versionsOf(parent, name);
    for (const [name, versions] of this.entries.get(parent) ?? []) {
      const present = tree.store.get(tree.keys.entry(parent, name));
      const rows = [...versions, { number: Number.POSITIVE_INFINITY, value: present && Uint8Array.from(present) }];
      let after = 0;
      for (const { number: upTo, value } of rows) {
        const inode = value && tree.decodeDetached(name, value);
        const seeing = snapshots.filter(
          ({ number, lastInodeId }) =>
            number > after && number <= upTo && inode !== undefined && inode.id <= lastInodeId,
        );
        after = upTo;
        if (inode === undefined || seeing.length === 0) continue;
        const sighting = { parent, inode, snapshots: seeing };
        this.add(sighting);
        if (inode.kind === InodeKind.DIRECTORY) waiting.push(sighting);
      }
    }
  }

  private add(sighting: Sighting): void {
    const known = this.byInode.get(sighting.inode.id);
    if (known === undefined) this.byInode.set(sighting.inode.id, [sighting]);
    else known.push(sighting);
  }
}

import type { ImageReference } from '@rfs/apache/image';
import { type Inode, InodeKind, type Snapshot, type Tree } from '../../namespace/index.js';
import { entriesOf } from './entries.js';
import type { Seen, Sightings } from './sightings.js';

/** An entry of a directory in the image. */
export interface Child {
  readonly id: number;
  readonly name: string;
  /** Its position in the section INODE_REFERENCE, if the inode has several places. */
  readonly reference: number | undefined;
}

/** What has happened to a directory's entries between a snapshot and the next one that has the directory, or the present. */
export interface ChildrenDiff {
  readonly created: { readonly name: string }[];
  readonly deleted: Child[];
}

/** An inode that only snapshots have, in the last of them. */
interface Deleted extends Seen {
  readonly id: number;
}

/** The time that an inode has spent in one place without a break. It is the present place if `last` is undefined. */
interface Stay {
  readonly parent: number;
  readonly name: string;
  /** Undefined if no snapshot has it there. */
  readonly first: Snapshot | undefined;
  last: Seen | undefined;
}

/** Apache counts snapshots from 0. */
export function snapshotId({ number }: Snapshot): number {
  return number - 1;
}

/**
 * Where inodes are in which snapshots, in Apache's terms. Each directory has lists of created and deleted entries. An inode with
 * several places is reached through references: one with a name for each place that it has left, and one for its last place.
 */
export class Places {
  readonly references: ImageReference[] = [];
  /** By inode: the reference of its present place. */
  readonly presentReferences = new Map<number, number>();
  readonly deleted = new Map<number, Deleted>();
  /** By deleted directory: the entries that were deleted together with it. */
  readonly lastChildren = new Map<number, Child[]>();
  /** By inode: the last snapshots of the places that it was deleted or moved from. */
  readonly lastSnapshots = new Map<number, Snapshot[]>();
  lastInodeId: number;
  private readonly tree: Tree;
  private readonly sightings: Sightings;
  private readonly diffs = new Map<number, Map<Snapshot, ChildrenDiff>>();
  /** By directory: the snapshots that have it, the oldest first. */
  private readonly timelines = new Map<number, Snapshot[]>();

  constructor(tree: Tree, sightings: Sightings, lastInodeId: number) {
    this.tree = tree;
    this.sightings = sightings;
    this.lastInodeId = lastInodeId;
    for (const id of sightings.ids()) {
      const present = tree.byId(id);
      this.place(id, this.staysOf(id, present));
      if (present?.kind === InodeKind.DIRECTORY) this.addNewEntries(id);
    }
  }

  diffOf(directory: number, snapshot: Snapshot): ChildrenDiff | undefined {
    return this.diffs.get(directory)?.get(snapshot);
  }

  private staysOf(id: number, present: Inode | undefined): Stay[] {
    const stays: Stay[] = [];
    const extend = (parent: number, name: string, last: Seen | undefined): void => {
      const stay = stays.at(-1);
      const goesOn = stay?.parent === parent && stay.name === name;
      if (goesOn && stay.last?.snapshot === this.before(parent, last?.snapshot)) stay.last = last;
      else stays.push({ parent, name, first: last?.snapshot, last });
    };
    for (const seen of this.sightings.of(id)) if (seen.parent !== undefined) extend(seen.parent, seen.inode.name, seen);
    if (present?.parent) extend(present.parent.id, present.name, undefined);
    return stays;
  }

  private place(id: number, stays: readonly Stay[]): void {
    // Apache cannot delete a snapshot that has a reference to a link (DstReference needs a diff). So each place gets a copy.
    if (stays.length > 1 && stays[0]?.last?.inode.kind === InodeKind.SYMLINK) {
      for (const stay of stays) this.place(stay === stays.at(-1) ? id : ++this.lastInodeId, [stay]);
      return;
    }
    for (const stay of stays) {
      const { parent, name, first, last } = stay;
      const isFinal = stay === stays.at(-1);
      const reference = stays.length === 1 ? undefined : this.references.push(this.referenceTo(id, stay, isFinal)) - 1;
      const child = { id, name, reference };
      this.addCreated(parent, child, first);
      if (last === undefined) {
        if (reference !== undefined) this.presentReferences.set(id, reference);
        continue;
      }
      if (isFinal) this.deleted.set(id, { ...last, id });
      const endsWithParent = this.tree.byId(parent) === undefined && last.snapshot === this.before(parent, undefined);
      if (isFinal && endsWithParent) listIn(this.lastChildren, parent).push(child);
      else {
        this.changeAfter(parent, last.snapshot).deleted.push(child);
        listIn(this.lastSnapshots, id).push(last.snapshot);
      }
    }
  }

  /** Apache records a change of a renamed inode only for snapshots after `dstSnapshotId`. */
  private referenceTo(referredId: number, { name, first, last }: Stay, isFinal: boolean): ImageReference {
    if (!isFinal) return { referredId, name: Buffer.from(name), lastSnapshotId: snapshotId((last as Seen).snapshot) };
    return { referredId, dstSnapshotId: (first === undefined ? this.tree.snapshots.last : snapshotId(first)) - 1 };
  }

  /** The entries that have had only one place and one row. */
  private addNewEntries(directory: number): void {
    const timeline = this.timelineOf(directory);
    for (const entry of entriesOf(this.tree, directory)) {
      if (this.sightings.has(entry.id)) continue;
      const first = timeline.find((snapshot) => this.sightings.hasEntry(snapshot, directory, entry));
      this.addCreated(directory, { name: entry.name }, first);
    }
  }

  private addCreated(directory: number, entry: { readonly name: string }, first: Snapshot | undefined): void {
    const before = this.before(directory, first);
    if (before !== undefined) this.changeAfter(directory, before).created.push(entry);
  }

  /** The last snapshot that has a directory before `later`, or before the present. */
  private before(directory: number, later: Snapshot | undefined): Snapshot | undefined {
    const timeline = this.timelineOf(directory);
    return later === undefined ? timeline.at(-1) : timeline[timeline.indexOf(later) - 1];
  }

  private timelineOf(directory: number): Snapshot[] {
    const timeline = this.timelines.get(directory) ?? this.sightings.of(directory).map(({ snapshot }) => snapshot);
    this.timelines.set(directory, timeline);
    return timeline;
  }

  private changeAfter(directory: number, snapshot: Snapshot): ChildrenDiff {
    const diffs = this.diffs.get(directory) ?? new Map<Snapshot, ChildrenDiff>();
    const diff = diffs.get(snapshot) ?? { created: [], deleted: [] };
    this.diffs.set(directory, diffs.set(snapshot, diff));
    return diff;
  }
}

function listIn<T>(lists: Map<number, T[]>, id: number): T[] {
  const list = lists.get(id) ?? [];
  lists.set(id, list);
  return list;
}

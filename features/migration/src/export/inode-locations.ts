import { binarySearchFirst } from '@rfs/base/collections';
import {
  blockIdInRow,
  type Inode,
  InodeKind,
  type InodeTree,
  type Snapshot,
  StoreViewAtSnapshot,
} from '@rfs/namenode/namespace';
import type { ScratchDatabase, ScratchTable } from '@rfs/namenode/store';
import { isStriped } from '@rfs/protocol/erasure-coding';
import type { ImageReference } from '../apache/image/index.js';
import { directoryEntriesOf } from './entries.js';
import type { InodeSnapshotHistories, InodeSnapshotSpan } from './snapshot-histories.js';

/** An entry of a directory in the image. */
export interface ImageDirectoryEntry {
  readonly id: number;
  readonly name: string;
  /** The entry's position in the section INODE_REFERENCE, if the inode has had several locations. */
  readonly reference: number | undefined;
}

/** What has happened to a directory's entries between a snapshot and the next one that has the directory, or the present. */
export interface ChildrenDiff {
  readonly created: { readonly name: string }[];
  readonly deleted: ImageDirectoryEntry[];
}

/** An inode that exists only in snapshots, in the state of the last snapshot that has it. */
export interface SnapshotOnlyInode {
  /** Its id in the image. */
  readonly id: number;
  readonly name: string;
  readonly row: Uint8Array;
  readonly snapshotNumber: number;
}

/** One inode of the image. */
export interface ExportedInode {
  readonly id: number;
  /** The oldest first. */
  readonly history: InodeSnapshotSpan[];
  /** Undefined if only snapshots have it. */
  readonly present: Inode | undefined;
}

/** The cache of timelines is emptied when it has this many snapshots in all. */
const CACHED_SNAPSHOTS = 1_000_000;

/**
 * A continuous period in which an inode had one location (parent and name). `last` is undefined for the current
 * location.
 */
interface Residency {
  readonly parent: number;
  readonly name: string;
  /** The first snapshot that has the inode at this location; undefined if there is none. */
  readonly first: Snapshot | undefined;
  last: InodeSnapshotSpan | undefined;
}

/** Apache counts snapshots from 0. */
export function toApacheSnapshotId({ number }: Snapshot): number {
  return number - 1;
}

/**
 * The location of each inode in each snapshot, in Apache's representation. Each directory has lists of created and
 * deleted entries. A renamed inode is reached through references: a named one for each former location, and one for its
 * last location.
 */
export class SnapshotInodeLocations {
  readonly references: ScratchTable<ImageReference>;
  /** By inode: the reference of its present place. */
  readonly presentReferences: ScratchTable<number>;
  readonly deleted: ScratchTable<SnapshotOnlyInode>;
  /** A list for each deleted directory: the entries that were deleted together with it. */
  readonly lastChildren: ScratchTable<ImageDirectoryEntry>;
  /** A list for each inode: the numbers of the last snapshots of the places that it was deleted or moved from. */
  readonly lastSnapshots: ScratchTable<number>;
  /** By directory and snapshot number: the snapshots for which `diffOf` is not empty. */
  readonly changedAfter: ScratchTable<number>;
  lastInodeId: number;
  private readonly tree: InodeTree;
  private readonly histories: InodeSnapshotHistories;
  /** Lists by directory and snapshot number. */
  private readonly createdNames: ScratchTable<string>;
  private readonly deletedChildren: ScratchTable<ImageDirectoryEntry>;
  /** By inode and position: the ids of its earlier incarnations. */
  private readonly formerIds: ScratchTable<number>;
  /** By directory: the snapshots that have it, the oldest first. */
  private readonly timelines = new Map<number, Snapshot[]>();
  private cachedSnapshots = 0;

  constructor(tree: InodeTree, histories: InodeSnapshotHistories, scratch: ScratchDatabase, lastInodeId: number) {
    this.tree = tree;
    this.histories = histories;
    this.lastInodeId = lastInodeId;
    this.references = scratch.table();
    this.presentReferences = scratch.table();
    this.deleted = scratch.table();
    this.lastChildren = scratch.table();
    this.lastSnapshots = scratch.table();
    this.changedAfter = scratch.table();
    this.createdNames = scratch.table();
    this.deletedChildren = scratch.table();
    this.formerIds = scratch.table();
    scratch.forEach(histories.ids(), (id) => {
      for (const incarnation of this.incarnationsOf(id)) {
        this.place(incarnation.id, this.staysOf(incarnation));
        if (incarnation.present?.kind === InodeKind.DIRECTORY) this.addNewEntries(id);
      }
    });
  }

  diffOf(directory: number, { number }: Snapshot): ChildrenDiff {
    return {
      created: Array.from(this.createdNames.values([directory, number]), (name) => ({ name })),
      deleted: [...this.deletedChildren.values([directory, number])],
    };
  }

  /**
   * The image inodes that represent one rfs inode, the oldest first. rfs can replace the content of an erasure-coded
   * file in place, but Apache loads the blocks of a snapshot diff as replicated ones
   * (FSImageFormatPBSnapshot.loadFileDiffList). So each former content becomes a deleted file with a new id.
   */
  incarnationsOf(id: number): ExportedInode[] {
    const present = this.tree.byId(id);
    const history = this.histories.of(id);
    const firstBlock = (seen: InodeSnapshotSpan | undefined): number | undefined => {
      const { store, keys } = this.tree;
      return blockIdInRow(
        (seen === undefined ? store : new StoreViewAtSnapshot(store, seen.snapshot)).get(keys.block(id, 0)),
      );
    };
    const incarnations: ExportedInode[] = [];
    let from = 0;
    for (const [at, seen] of history.entries()) {
      const { inode } = seen;
      if (inode.kind !== InodeKind.FILE || !isStriped(inode.redundancy) || inode.lengthBytes === 0) continue;
      const next = history[at + 1];
      if ((next ?? present) === undefined || firstBlock(seen) === firstBlock(next)) continue;
      incarnations.push({ id: this.formerId(id, at), history: history.slice(from, at + 1), present: undefined });
      from = at + 1;
    }
    return [...incarnations, { id, history: history.slice(from), present }];
  }

  private formerId(id: number, position: number): number {
    const known = this.formerIds.get([id, position]);
    if (known === undefined) this.formerIds.put([id, position], ++this.lastInodeId);
    return known ?? this.lastInodeId;
  }

  private staysOf({ history, present }: ExportedInode): Residency[] {
    const residencies: Residency[] = [];
    const extend = (parent: number, name: string, last: InodeSnapshotSpan | undefined): void => {
      const residency = residencies.at(-1);
      const isSameLocation = residency?.parent === parent && residency.name === name;
      if (isSameLocation && residency.last?.snapshot === this.before(parent, last?.since)) residency.last = last;
      else residencies.push({ parent, name, first: last?.since, last });
    };
    for (const seen of history) if (seen.parent !== undefined) extend(seen.parent, seen.inode.name, seen);
    if (present?.parent) extend(present.parent.id, present.name, undefined);
    return residencies;
  }

  private place(id: number, residencies: readonly Residency[]): void {
    // Apache cannot delete a snapshot that has a reference to a link (DstReference needs a diff). So each place gets a copy.
    if (residencies.length > 1 && residencies[0]?.last?.inode.kind === InodeKind.SYMLINK) {
      for (const residency of residencies)
        this.place(residency === residencies.at(-1) ? id : ++this.lastInodeId, [residency]);
      return;
    }
    for (const residency of residencies) {
      const { parent, name, first, last } = residency;
      const isFinal = residency === residencies.at(-1);
      const reference =
        residencies.length === 1 ? undefined : this.references.append([], this.referenceTo(id, residency, isFinal));
      const child = { id, name, reference };
      this.addCreated(parent, name, first);
      if (last === undefined) {
        if (reference !== undefined) this.presentReferences.put([id], reference);
        continue;
      }
      const snapshotNumber = last.snapshot.number;
      if (isFinal) this.deleted.append([], { id, name, row: last.row, snapshotNumber });
      const endsWithParent = this.tree.byId(parent) === undefined && last.snapshot === this.before(parent, undefined);
      if (isFinal && endsWithParent) this.lastChildren.append([parent], child);
      else {
        this.changedAfter.put([parent, snapshotNumber], snapshotNumber);
        this.deletedChildren.append([parent, snapshotNumber], child);
        this.lastSnapshots.append([id], snapshotNumber);
      }
    }
  }

  /** Apache records a change of a renamed inode only for snapshots after `dstSnapshotId`. */
  private referenceTo(referredId: number, { name, first, last }: Residency, isFinal: boolean): ImageReference {
    if (!isFinal)
      return {
        referredId,
        name: Buffer.from(name),
        lastSnapshotId: toApacheSnapshotId((last as InodeSnapshotSpan).snapshot),
      };
    return {
      referredId,
      dstSnapshotId: (first === undefined ? this.tree.snapshots.last : toApacheSnapshotId(first)) - 1,
    };
  }

  /** Adds a directory's entries that were never moved or modified. */
  private addNewEntries(directory: number): void {
    const timeline = this.timelineOf(directory);
    for (const entry of directoryEntriesOf(this.tree, directory)) {
      if (!this.histories.has(entry.id))
        this.addCreated(directory, entry.name, this.histories.firstWith(timeline, directory, entry));
    }
  }

  private addCreated(directory: number, name: string, first: Snapshot | undefined): void {
    const number = this.before(directory, first)?.number;
    if (number === undefined) return;
    this.changedAfter.put([directory, number], number);
    this.createdNames.append([directory, number], name);
  }

  /** The last snapshot that has a directory before `later`, or before the present. */
  private before(directory: number, later: Snapshot | undefined): Snapshot | undefined {
    const timeline = this.timelineOf(directory);
    return timeline[binarySearchFirst(timeline, ({ number }) => later !== undefined && number >= later.number) - 1];
  }

  /** The snapshots that have a directory, the oldest first. */
  private timelineOf(directory: number): Snapshot[] {
    const cached = this.timelines.get(directory);
    if (cached !== undefined) return cached;
    if (this.cachedSnapshots > CACHED_SNAPSHOTS) {
      this.timelines.clear();
      this.cachedSnapshots = 0;
    }
    const timeline = this.histories.of(directory).map(({ snapshot }) => snapshot);
    this.timelines.set(directory, timeline);
    // An entry of the cache takes as much memory as about 16 snapshots in it.
    this.cachedSnapshots += timeline.length + 16;
    return timeline;
  }
}

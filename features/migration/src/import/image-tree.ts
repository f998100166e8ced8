import { MalformedBytes } from '@rfs/base/bytes';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import {
  type BlockRow,
  type ImportedFileState,
  type ImportedInodeState,
  InodeKind,
  StoredBlockState,
} from '@rfs/namenode/namespace';
import { ecPolicyFromProto, SYSTEM_EC_POLICIES } from '@rfs/protocol/erasure-coding';
import type {
  DirectorySnapshotDiff,
  ImageFileDiff,
  ImageInode,
  ImageReader,
  ImageReference,
} from '../apache/image/index.js';
import type { FindingKind } from './findings.js';
import { ApacheValueTranslator } from './translator.js';

/** The state id of the current namespace. It is greater than all snapshot ids. */
export const CURRENT_SNAPSHOT_STATE_ID = Number.POSITIVE_INFINITY;

/**
 * An inode's location (directory and name) in the states with ids above `after` and up to `upTo`. A state is a snapshot
 * or the current namespace.
 */
export interface InodeLocationSpan {
  readonly directory: number;
  readonly name: string;
  after: number;
  readonly upTo: number;
}

/** An inode's attributes in the states up to a given id. */
export interface InodeVersion {
  readonly upTo: number;
  readonly state: ImportedInodeState;
}

/** A snapshot in an image. */
export interface ImportedSnapshot {
  readonly id: number;
  readonly name: string;
  readonly root: ImportedInodeState;
}

const NO_PARENT = -1;

/**
 * The inodes of an image with their history. Apache stores the present state, and for each snapshot the differences to
 * the next one (HDFS-2802). This turns them into the locations (placements) and the versions that each inode has had.
 * Those are on the heap, but only for inodes that have changed since a snapshot. Throws StartRefused for a damaged
 * image.
 */
export class ImageTree {
  readonly image: ImageReader;
  readonly translator: ApacheValueTranslator;
  /** All snapshots of the image, oldest first. */
  readonly snapshots: readonly ImportedSnapshot[];
  /** For the inodes that were created, moved or deleted after a snapshot. */
  readonly placements = new Map<number, InodeLocationSpan[]>();
  /** The oldest first, and the present one last. */
  readonly versions = new Map<number, InodeVersion[]>();
  /** The blocks of those files, with the lengths that their replicas have. */
  readonly storedBlocks: BlockRow[] = [];
  /** By inode position: the position of the parent directory. Inodes with placements have none. */
  private readonly parents: Int32Array;
  private readonly references: readonly ImageReference[];
  /** The inode that was read last. */
  private position = 0;

  /** @param note also receives the position of the inode */
  constructor(image: ImageReader, note: (finding: FindingKind, position: number) => void) {
    this.image = image;
    this.translator = new ApacheValueTranslator((finding) => note(finding, this.position));
    this.translator.policies = [...SYSTEM_EC_POLICIES, ...image.ecPolicies().map(ecPolicyFromProto)];
    this.translator.legacyStampLimit = image.header.genstampV1Limit ?? 0;
    this.parents = new Int32Array(image.inodes.count).fill(NO_PARENT);
    this.references = image.references();
    this.snapshots = this.checked(() => this.readSnapshots());
    this.checked(() => this.readHistory());
  }

  /** Throws for an id that the image lacks. */
  positionOf(id: number): number {
    const position = this.image.inodes.positionOf(id);
    if (position < 0) throw this.image.sections.read('INODE').damaged(`it refers to inode ${id}, but lacks it`);
    return position;
  }

  /** The directory of an inode without placements; undefined for the others, and for the root. */
  parentOf(position: number): number | undefined {
    const parent = this.parents[position] as number;
    return parent === NO_PARENT ? undefined : this.image.inodes.idAt(parent);
  }

  /** The positions of a directory's entries that have no placements. */
  childrenAt(position: number): number[] {
    const children = this.image.inodes.childrenAt(position)?.children ?? [];
    return children.map((id) => this.positionOf(id)).filter((child) => this.parents[child] === position);
  }

  /** An inode as it is now, with its present name. */
  read(position: number): { readonly name: string; readonly state: ImportedInodeState } {
    const inode = this.inodeAt(position);
    try {
      const name = inode.id === ROOT_INODE_ID ? '' : this.translator.name(inode.name);
      return { name, state: this.translator.inode(inode, this.image.unpacker) };
    } catch (error) {
      throw this.located(error);
    }
  }

  private inodeAt(position: number): ImageInode {
    this.position = position;
    return this.image.inodes.inodeAt(position);
  }

  private checked<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw this.located(error);
    }
  }

  private located(error: unknown): unknown {
    if (!(error instanceof MalformedBytes)) return error;
    return this.image.inodes.damagedAt(this.position, `is inconsistent, because ${error.message}`);
  }

  private readSnapshots(): ImportedSnapshot[] {
    const snapshots = this.image.snapshots().snapshots.map(({ snapshotId: id = 0, root }) => {
      if (root?.directory === undefined) throw new MalformedBytes(`snapshot ${id} has no directory`);
      this.position = this.positionOf(root.id);
      const state = this.translator.directory(root.id, root.directory, this.image.unpacker);
      return { id, name: this.translator.name(root.name), root: state };
    });
    return snapshots.sort((a, b) => a.id - b.id);
  }

  private readHistory(): void {
    const { inodes } = this.image;
    for (let position = 0; position < inodes.count; position++) this.readChildren(position);
    const roots = new Map(this.snapshots.map(({ id, root }) => [id, root]));
    for (const { inodeId, ofFile, ofDirectory } of this.image.diffs()) {
      const position = this.positionOf(inodeId);
      const { state } = this.read(position);
      if (ofFile.length + ofDirectory.length === 0) continue;
      if (state.kind !== (ofFile.length > 0 ? InodeKind.FILE : InodeKind.DIRECTORY))
        throw new MalformedBytes('its snapshot diffs are of another type');
      const older =
        state.kind === InodeKind.FILE
          ? this.fileVersions(state, ofFile)
          : this.directoryVersions(state, ofDirectory, roots);
      this.versions.set(inodeId, [...older.reverse(), { upTo: CURRENT_SNAPSHOT_STATE_ID, state }]);
      if (ofDirectory.length > 0) this.placeChanges(position, ofDirectory);
    }
    for (const id of this.placements.keys()) this.placeChild(this.positionOf(id));
    if (this.placements.has(ROOT_INODE_ID) || this.parentOf(this.positionOf(ROOT_INODE_ID)) !== undefined)
      throw new MalformedBytes('the root is in a directory');
  }

  private readChildren(position: number): void {
    const entries = this.image.inodes.childrenAt(position);
    if (entries === undefined) return;
    for (const id of entries.children) {
      this.position = this.positionOf(id);
      if (this.parents[this.position] !== NO_PARENT) throw new MalformedBytes('it is in two directories');
      this.parents[this.position] = position;
    }
    for (const index of entries.refChildren)
      this.placeReference(index, this.image.inodes.idAt(position), CURRENT_SNAPSHOT_STATE_ID);
  }

  /**
   * Reconstructs a file's versions. A field that a diff lacks is taken from the next newer version
   * (INodeFile.getBlocks, computeFileSize and getSnapshotINode).
   */
  private fileVersions(present: ImportedFileState, diffs: readonly ImageFileDiff[]): InodeVersion[] {
    const { id, redundancy, blockSizeBytes } = present;
    let attributes = present;
    let { blocks } = present;
    for (const block of blocks) this.storedBlocks.push(block);
    return diffs.map(({ snapshotId = 0, fileSize = 0, snapshotCopy, blocks: own }) => {
      if (snapshotCopy !== undefined) attributes = this.translator.file(id, snapshotCopy, this.image.unpacker);
      if (own.length > 0) {
        blocks = this.translator.blocks(own, redundancy, false);
        for (const block of blocks) this.storedBlocks.push(block);
      }
      const layout = typeof redundancy === 'number' ? attributes.redundancy : redundancy;
      const state = { ...attributes, redundancy: layout, blockSizeBytes, blocks: cut(blocks, fileSize), writer: null };
      return { upTo: snapshotId, state };
    });
  }

  private directoryVersions(
    present: ImportedInodeState,
    diffs: readonly DirectorySnapshotDiff[],
    roots: ReadonlyMap<number, ImportedInodeState>,
  ): InodeVersion[] {
    let state = present;
    return diffs.map(({ snapshotId = 0, isSnapshotRoot, snapshotCopy }) => {
      const root = isSnapshotRoot ? roots.get(snapshotId) : undefined;
      if (root?.id === present.id) state = root;
      else if (snapshotCopy) state = this.translator.directory(present.id, snapshotCopy, this.image.unpacker);
      return { upTo: snapshotId, state };
    });
  }

  /**
   * Derives placements from a directory's diffs, newest first. A created name refers to the entry in the next newer
   * state.
   */
  private placeChanges(position: number, diffs: readonly DirectorySnapshotDiff[]): void {
    const directory = this.image.inodes.idAt(position);
    const deleted = new Map<string, InodeLocationSpan>();
    let present: Map<string, () => InodeLocationSpan> | undefined;
    for (const { snapshotId = 0, createdNames, deletedINode, deletedINodeRef } of diffs) {
      for (const bytes of createdNames) {
        const name = this.translator.name(bytes);
        present ??= this.presentEntries(position);
        const placement = deleted.get(name) ?? present.get(name)?.();
        this.position = position;
        if (placement === undefined) throw new MalformedBytes(`it lacks the entry ${name} that was created in it`);
        placement.after = snapshotId;
        deleted.delete(name);
        present.delete(name);
      }
      const gone = [
        ...deletedINode.map((id) => this.place(id, directory, this.nameAt(this.positionOf(id)), snapshotId)),
        ...deletedINodeRef.map((index) => this.placeReference(index, directory, snapshotId)),
      ];
      for (const placement of gone) deleted.set(placement.name, placement);
    }
  }

  /** For each name in a directory, a function that gives the entry a placement if it has none. */
  private presentEntries(position: number): Map<string, () => InodeLocationSpan> {
    const directory = this.image.inodes.idAt(position);
    const entries = new Map<string, () => InodeLocationSpan>();
    for (const child of this.childrenAt(position))
      entries.set(this.nameAt(child), () => this.placeChild(child) as InodeLocationSpan);
    for (const index of this.image.inodes.childrenAt(position)?.refChildren ?? []) {
      for (const placement of this.placements.get(this.references[index]?.referredId ?? 0) ?? [])
        if (placement.directory === directory && placement.upTo === CURRENT_SNAPSHOT_STATE_ID)
          entries.set(placement.name, () => placement);
    }
    return entries;
  }

  /** Replaces the parent of an inode by a placement. */
  private placeChild(position: number): InodeLocationSpan | undefined {
    const directory = this.parentOf(position);
    if (directory === undefined) return undefined;
    this.parents[position] = NO_PARENT;
    return this.place(this.image.inodes.idAt(position), directory, this.nameAt(position), CURRENT_SNAPSHOT_STATE_ID);
  }

  /** Only a reference at a former location has its own name (INodeReference.WithName). */
  private placeReference(index: number, directory: number, upTo: number): InodeLocationSpan {
    const { referredId, name } = this.references[index] ?? {};
    if (referredId === undefined) throw new MalformedBytes(`there is no reference ${index}`);
    this.position = this.positionOf(referredId);
    return this.place(
      referredId,
      directory,
      name?.length ? this.translator.name(name) : this.nameAt(this.position),
      upTo,
    );
  }

  private place(id: number, directory: number, name: string, upTo: number): InodeLocationSpan {
    const placement = { directory, name, after: -1, upTo };
    this.placements.set(id, [...(this.placements.get(id) ?? []), placement]);
    return placement;
  }

  private nameAt(position: number): string {
    return this.translator.name(this.inodeAt(position).name);
  }
}

/** The blocks of a file's first bytes. */
function cut(blocks: readonly BlockRow[], lengthBytes: number): BlockRow[] {
  const kept: BlockRow[] = [];
  let left = lengthBytes;
  for (const block of blocks) {
    if (left <= 0) break;
    kept.push({ ...block, lengthBytes: Math.min(left, block.lengthBytes), state: StoredBlockState.COMPLETE });
    left -= block.lengthBytes;
  }
  return kept;
}

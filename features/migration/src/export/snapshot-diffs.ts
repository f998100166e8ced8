import { isDeepStrictEqual } from 'node:util';
import {
  type Directory,
  type File,
  InodeKind,
  type InodeTree,
  openFileRow,
  StoreViewAtSnapshot,
} from '@rfs/namenode/namespace';
import {
  DiffsHeader,
  ImageCreatedName,
  ImageDiffType,
  ImageDirectoryDiff,
  type ImageFile,
  ImageFileDiff,
  type ImageWriter,
} from '../apache/image/index.js';
import { sortedByName } from './entries.js';
import {
  type ChildrenDiff,
  type ExportedInode,
  type ImageDirectoryEntry,
  type SnapshotInodeLocations,
  toApacheSnapshotId,
} from './inode-locations.js';
import type { InodeRecordBuilder } from './inode-records.js';
import type { InodeSnapshotHistories, InodeSnapshotSpan } from './snapshot-histories.js';

/** What the sections with inodes are made from. */
export interface InodeSectionInputs {
  readonly tree: InodeTree;
  readonly records: InodeRecordBuilder;
  readonly histories: InodeSnapshotHistories;
  readonly places: SnapshotInodeLocations;
}

const NO_CHANGE: ChildrenDiff = { created: [], deleted: [] };

/**
 * Fills the section SNAPSHOT_DIFF. An inode has a diff for each snapshot in which it differs from its next state. It
 * also has one for each former location, because Apache makes one before a rename or a delete, and relies on it later.
 */
export function writeSnapshotDiffSection(image: ImageWriter, sources: InodeSectionInputs): void {
  for (const id of sources.histories.ids()) {
    for (const incarnation of sources.places.incarnationsOf(id)) {
      const kind = incarnation.history[0]?.inode.kind;
      if (kind === InodeKind.FILE) writeFileDiffs(image, sources, incarnation);
      else if (kind === InodeKind.DIRECTORY) writeDirectoryDiffs(image, sources, incarnation);
    }
  }
}

/** The ids of plain entries, and the positions of the references. */
export function splitInodesAndReferences(children: readonly ImageDirectoryEntry[]): {
  ids: number[];
  references: number[];
} {
  const ids: number[] = [];
  const references: number[] = [];
  for (const { id, reference } of sortedByName(children)) {
    if (reference === undefined) ids.push(id);
    else references.push(reference);
  }
  return { ids, references };
}

function writeFileDiffs(
  image: ImageWriter,
  { tree, records, places }: InodeSectionInputs,
  incarnation: ExportedInode,
): void {
  const { id: inodeId } = incarnation;
  const history = incarnation.history.toReversed();
  const lastSnapshots = new Set(places.lastSnapshots.values([inodeId]));
  const stateIn = ({ snapshot, inode }: InodeSnapshotSpan) =>
    records.file(new StoreViewAtSnapshot(tree.store, snapshot), inode as File);
  const present = incarnation.present as File | undefined;
  const last = present === undefined ? stateIn(history[0] as InodeSnapshotSpan) : records.file(tree.store, present);
  let { blocks } = last;
  let later = { copy: copyOf(last), fileSize: blocks.reduce((sum, { numBytes = 0 }) => sum + numBytes, 0) };
  const diffs: ImageFileDiff[] = [];
  // Without a diff, a snapshot follows the writer of an open file.
  const frozenUpTo = openFileRow(tree, inodeId)?.frozenUpTo ?? 0;
  // Apache destroys a deleted file together with its last diff, also if later snapshots have it (FileWithSnapshotFeature).
  const frozen = history.find(({ snapshot }) => present === undefined || snapshot.number <= frozenUpTo);
  for (const seen of history) {
    const isNeeded = seen === frozen || lastSnapshots.has(seen.snapshot.number);
    const file = stateIn(seen);
    const state = { copy: copyOf(file), fileSize: (seen.inode as File).lengthBytes };
    // A diff without its own block list uses a prefix of the next newer list (INodeFile.getBlocks).
    const isTruncated = file.blocks.some(({ blockId }, index) => blockId !== blocks[index]?.blockId);
    if (!isNeeded && !isTruncated && isDeepStrictEqual(state, later)) continue;
    if (isTruncated) blocks = file.blocks;
    later = state;
    diffs.push({
      snapshotId: toApacheSnapshotId(seen.snapshot),
      fileSize: state.fileSize,
      name: Buffer.from(seen.inode.name),
      snapshotCopy: state.copy,
      blocks: isTruncated ? blocks : [],
    });
  }
  if (diffs.length > 0) image.add(DiffsHeader, { type: ImageDiffType.FILEDIFF, inodeId, numOfDiff: diffs.length });
  for (const diff of diffs) image.add(ImageFileDiff, diff);
}

function copyOf(file: ImageFile): ImageFile {
  return { ...file, blocks: [], fileUC: undefined };
}

function writeDirectoryDiffs(
  image: ImageWriter,
  { tree, records, places }: InodeSectionInputs,
  incarnation: ExportedInode,
): void {
  const { id: inodeId } = incarnation;
  const history = incarnation.history.toReversed();
  const lastSnapshots = new Set(places.lastSnapshots.values([inodeId]));
  const changedAfter = new Set(places.changedAfter.values([inodeId]));
  const stateIn = ({ snapshot, inode }: InodeSnapshotSpan) =>
    records.directory(new StoreViewAtSnapshot(tree.store, snapshot), inode as Directory);
  const present = incarnation.present as Directory | undefined;
  let later = present === undefined ? stateIn(history[0] as InodeSnapshotSpan) : records.directory(tree.store, present);
  const withDiffs = history.flatMap((seen) => {
    const { number } = seen.snapshot;
    const isSnapshotRoot = seen.parent === undefined;
    const state = seen.isAsNext ? later : stateIn(seen);
    const hasCopy = !isSnapshotRoot && (lastSnapshots.has(number) || !isDeepStrictEqual(state, later));
    later = state;
    return isSnapshotRoot || hasCopy || changedAfter.has(number) ? [{ seen, isSnapshotRoot, hasCopy }] : [];
  });
  if (withDiffs.length === 0) return;
  image.add(DiffsHeader, { type: ImageDiffType.DIRECTORYDIFF, inodeId, numOfDiff: withDiffs.length });
  let childrenSize = present?.childCount ?? [...places.lastChildren.values([inodeId])].length;
  // Only the lists of one diff are in memory at a time.
  for (const { seen, isSnapshotRoot, hasCopy } of withDiffs) {
    const { created, deleted } = changedAfter.has(seen.snapshot.number)
      ? places.diffOf(inodeId, seen.snapshot)
      : NO_CHANGE;
    const { ids, references } = splitInodesAndReferences(deleted);
    childrenSize += deleted.length - created.length;
    image.add(ImageDirectoryDiff, {
      snapshotId: toApacheSnapshotId(seen.snapshot),
      childrenSize,
      isSnapshotRoot,
      name: hasCopy ? Buffer.from(seen.inode.name) : undefined,
      snapshotCopy: hasCopy ? stateIn(seen) : undefined,
      createdListSize: created.length,
      deletedINode: ids,
      deletedINodeRef: references,
    });
    for (const { name } of sortedByName(created)) image.add(ImageCreatedName, { name: Buffer.from(name) });
  }
}

import { isDeepStrictEqual } from 'node:util';
import {
  DiffsHeader,
  ImageCreatedName,
  ImageDiffType,
  ImageDirectoryDiff,
  type ImageFile,
  ImageFileDiff,
  type ImageWriter,
} from '@rfs/apache/image';
import { type Directory, type File, InodeKind, openFileRow, SnapshotRows, type Tree } from '../../namespace/index.js';
import { sortedByName } from './entries.js';
import { type Child, type ChildrenDiff, type Places, snapshotId } from './places.js';
import type { Records } from './records.js';
import type { Seen, Sightings } from './sightings.js';

/** What the sections with inodes are made from. */
export interface Sources {
  readonly tree: Tree;
  readonly records: Records;
  readonly sightings: Sightings;
  readonly places: Places;
}

const NO_CHANGE: ChildrenDiff = { created: [], deleted: [] };

/**
 * Fills the section SNAPSHOT_DIFF. An inode has a diff for each snapshot in which it differs from its next state. It also has one
 * for each place that it has left, because Apache makes one before a rename or a delete, and relies on it later.
 */
export function writeDiffs(image: ImageWriter, sources: Sources): void {
  for (const id of sources.sightings.ids()) {
    const history = sources.sightings.of(id).reverse();
    const { kind } = (history[0] as Seen).inode;
    if (kind === InodeKind.FILE) writeFileDiffs(image, sources, id, history);
    else if (kind === InodeKind.DIRECTORY) writeDirectoryDiffs(image, sources, id, history);
  }
}

/** The ids of plain entries, and the positions of the references. */
export function splitChildren(children: readonly Child[]): { ids: number[]; references: number[] } {
  const ids: number[] = [];
  const references: number[] = [];
  for (const { id, reference } of sortedByName(children)) {
    if (reference === undefined) ids.push(id);
    else references.push(reference);
  }
  return { ids, references };
}

/** @param history the newest snapshot first */
function writeFileDiffs(image: ImageWriter, sources: Sources, inodeId: number, history: readonly Seen[]): void {
  const { tree, records, places } = sources;
  const stateIn = ({ snapshot, inode }: Seen) => records.file(new SnapshotRows(tree.store, snapshot), inode as File);
  const present = tree.byId(inodeId) as File | undefined;
  const last = present === undefined ? stateIn(history[0] as Seen) : records.file(tree.store, present);
  let { blocks } = last;
  let later = { copy: copyOf(last), fileSize: blocks.reduce((sum, { numBytes = 0 }) => sum + numBytes, 0) };
  const diffs: ImageFileDiff[] = [];
  // Without a diff, a snapshot follows the writer of an open file.
  const frozenUpTo = openFileRow(tree, inodeId)?.frozenUpTo ?? 0;
  // Apache destroys a deleted file together with its last diff, also if later snapshots have it (FileWithSnapshotFeature).
  const frozen = history.find(({ snapshot }) => present === undefined || snapshot.number <= frozenUpTo);
  for (const [at, seen] of history.entries()) {
    const isNeeded = seen === frozen || places.lastSnapshots.get(inodeId)?.includes(seen.snapshot) === true;
    if (!isNeeded && isSame(sources, seen, history[at - 1])) continue;
    const file = stateIn(seen);
    const state = { copy: copyOf(file), fileSize: (seen.inode as File).lengthBytes };
    // Without blocks of its own, a diff uses the beginning of the next list (INodeFile.getBlocks).
    const isTruncated = file.blocks.some(({ blockId }, index) => blockId !== blocks[index]?.blockId);
    if (!isNeeded && !isTruncated && isDeepStrictEqual(state, later)) continue;
    if (isTruncated) blocks = file.blocks;
    later = state;
    diffs.push({
      snapshotId: snapshotId(seen.snapshot),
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

/** @param history the newest snapshot first */
function writeDirectoryDiffs(image: ImageWriter, sources: Sources, inodeId: number, history: readonly Seen[]): void {
  const { tree, records, places } = sources;
  const stateIn = ({ snapshot, inode }: Seen) =>
    records.directory(new SnapshotRows(tree.store, snapshot), inode as Directory);
  const present = tree.byId(inodeId) as Directory | undefined;
  let later = present === undefined ? stateIn(history[0] as Seen) : records.directory(tree.store, present);
  let childrenSize = present?.childCount ?? places.lastChildren.get(inodeId)?.length ?? 0;
  const diffs: { diff: ImageDirectoryDiff; created: ChildrenDiff['created'] }[] = [];
  for (const [at, seen] of history.entries()) {
    const isSnapshotRoot = seen.parent === undefined;
    const state = isSame(sources, seen, history[at - 1]) ? later : stateIn(seen);
    const isLeft = places.lastSnapshots.get(inodeId)?.includes(seen.snapshot) === true;
    const hasCopy = !isSnapshotRoot && (isLeft || !isDeepStrictEqual(state, later));
    const change = places.diffOf(inodeId, seen.snapshot);
    later = state;
    if (!isSnapshotRoot && !hasCopy && change === undefined) continue;
    const { created, deleted } = change ?? NO_CHANGE;
    const { ids, references } = splitChildren(deleted);
    childrenSize += deleted.length - created.length;
    const diff = {
      snapshotId: snapshotId(seen.snapshot),
      childrenSize,
      isSnapshotRoot,
      name: hasCopy ? Buffer.from(seen.inode.name) : undefined,
      snapshotCopy: hasCopy ? state : undefined,
      createdListSize: created.length,
      deletedINode: ids,
      deletedINodeRef: references,
    };
    diffs.push({ diff, created });
  }
  if (diffs.length > 0) image.add(DiffsHeader, { type: ImageDiffType.DIRECTORYDIFF, inodeId, numOfDiff: diffs.length });
  for (const { diff, created } of diffs) {
    image.add(ImageDirectoryDiff, diff);
    for (const { name } of sortedByName(created)) image.add(ImageCreatedName, { name: Buffer.from(name) });
  }
}

/** PERF: with many snapshots, most have the same rows as the next one, which then need not be read. */
function isSame({ sightings }: Sources, { inode, snapshot }: Seen, next: Seen | undefined): boolean {
  return next?.inode === inode && !sightings.mayDiffer(inode.id, snapshot, next.snapshot);
}

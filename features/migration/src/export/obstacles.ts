import type { LossReportEntry } from '@rfs/base/loss-report';
import {
  type File,
  type Inode,
  InodeKind,
  type InodeTree,
  type InodeWithTieringXAttr,
  isSameXAttr,
  listS3AccessKeyIds,
  minLayoutForStoragePolicy,
  minLayoutForStorageType,
  nextInodeWithTieringXAttr,
  openFileRow,
  pathOf,
  RETAINED_DELETIONS_ROOT_ID,
  snapshotPathOf,
  undeletePathOfInode,
  xattrsOf,
} from '@rfs/namenode/namespace';
import { ScratchDatabase } from '@rfs/namenode/store';
import { parseStorageSettings, STORAGE_SETTINGS_XATTR } from '@rfs/protocol/attributes';
import { isStriped } from '@rfs/protocol/erasure-coding';
import {
  formatLayoutVersion,
  LayoutFeature,
  layoutSupports,
  NEWEST_LAYOUT_VERSION,
} from '@rfs/protocol/layout-versions';
import { findOpenFilesInTree, visitTree } from './entries.js';
import type { ImageWriteOptions } from './image.js';
import { InodeSnapshotHistories, type InodeSnapshotSpan } from './snapshot-histories.js';

/** A note names at most this many paths. */
const NAMED_PATHS = 3;
const MAY_BE_COMPRESSED = "its replicas may be compressed, and Apache's datanodes cannot read those";

/** Something that Apache HDFS has no counterpart for. */
export interface RollbackObstacle {
  /** A `note` does not stop an export, a `problem` stops it unless it is forced, and a `blocker` always does. */
  readonly severity: 'note' | 'problem' | 'blocker';
  /** Describes the obstacle and its effect under Apache. */
  readonly text: string;
  /** How to remove it while rfs runs. */
  readonly remedy?: string;
  /** Every path whose content or attributes it affects. */
  readonly losses: readonly LossReportEntry[];
}

type Target = Pick<ImageWriteOptions, 'layout' | 'scratchDirectory'>;

/** The obstacle if the filesystem has several nameservices, and so cannot be one image; otherwise undefined. */
export function checkOneNameservice({ federation }: Pick<InodeTree, 'federation'>): RollbackObstacle | undefined {
  const additional = federation?.table.nameservices.slice(1).filter(({ isRemoved }) => !isRemoved) ?? [];
  if (additional.length === 0 && federation?.nonRootName === undefined) return undefined;
  return {
    severity: 'blocker',
    text: 'The file system has several nameservices, but an image can hold only one.',
    remedy:
      additional.map(({ name }) => `rfs federation remove ${name}`).join('; ') || 'use a namenode of the root group',
    losses: [],
  };
}

/**
 * Finds what an image of this layout does not preserve, apart from federation (`checkOneNameservice`).
 * @param compressing the addresses of the datanodes that have reported compressed replicas
 */
export function findRollbackObstacles(
  tree: InodeTree,
  target: Target,
  compressing: readonly string[] = [],
): RollbackObstacle[] {
  const marked: InodeWithTieringXAttr[] = [];
  for (
    let next = nextInodeWithTieringXAttr(tree, 0);
    next !== undefined;
    next = nextInodeWithTieringXAttr(tree, next.id)
  )
    marked.push(next);
  const settingsOf = ({ id }: InodeWithTieringXAttr) => {
    const xattrs = xattrsOf(tree, tree.byId(id) as Inode);
    return parseStorageSettings(xattrs.find((xattr) => isSameXAttr(xattr, STORAGE_SETTINGS_XATTR))?.value);
  };
  const stored = marked.filter(({ hasStorageSettings }) => hasStorageSettings);
  const compressed = stored.filter((each) => settingsOf(each)?.compression === 'lz4');
  const retained = tree.retainedRoot()?.childCount ?? 0;
  const obstacles: (RollbackObstacle | false)[] = [
    ...layoutObstacles(tree, target),
    compressed.length > 0 && {
      severity: 'problem',
      text: `Replicas are compressed at ${named(compressed)}. Apache's datanodes cannot read them.`,
      remedy: 'rfs storage set PATH --compression none; rfs storage optimize PATH',
      losses: [
        ...compressed.flatMap(({ id }) => compressedFiles(tree, tree.byId(id) as Inode)),
        ...compressedInSnapshots(tree, target, compressed),
      ],
    },
    compressing.length > 0 && {
      severity: 'problem',
      text:
        `These datanodes have compressed replicas, which Apache's datanodes cannot read: ${compressing.join(', ')}. ` +
        'Files whose setting was removed, or that were moved away from it, cannot be listed.',
      remedy:
        'rfs storage set / --compression none; rfs storage optimize /; delete the snapshots that have compressed files',
      losses: compressedInSnapshots(
        tree,
        target,
        stored.filter((each) => settingsOf(each)?.compression === 'none'),
      ),
    },
    retained > 0 && {
      severity: 'problem',
      text: `Deleted entries are retained: ${retained}. Apache would delete their blocks.`,
      remedy: 'rfs fs -undelete PATH for what you need, then rfs dfsadmin -purgeDeleted /',
      losses: retainedEntries(tree),
    },
    ...openFileObstacles(tree),
    note(
      stored.filter((each) => settingsOf(each)?.dedup),
      (paths) =>
        `Replicas are deduplicated at ${paths}. They stay readable, but each takes its own space once Apache moves it.`,
    ),
    note(
      marked.filter(({ rule, lifecycle }) => rule ?? lifecycle),
      (paths) => `The tiering or lifecycle rules of ${paths} stay as attributes, but Apache does not apply them.`,
    ),
    listS3AccessKeyIds(tree.store, '', 1).length > 0 && {
      severity: 'note',
      text: 'The S3 keys are not exported.',
      losses: [],
    },
  ];
  return obstacles.filter((obstacle) => obstacle !== false);
}

function compressedFiles(tree: InodeTree, top: Inode): LossReportEntry[] {
  const losses: LossReportEntry[] = [];
  const visit = (inode: Inode, path: () => string): void => {
    if (inode.kind === InodeKind.FILE && inode.lengthBytes > 0) losses.push(lost(inode, path(), MAY_BE_COMPRESSED));
  };
  visitTree(tree, visit, top);
  return losses;
}

/** The files at or below these places with content that only snapshots have, which `rfs storage optimize` does not reach. */
function compressedInSnapshots(
  tree: InodeTree,
  { scratchDirectory }: Target,
  places: readonly InodeWithTieringXAttr[],
): LossReportEntry[] {
  if (places.length === 0) return [];
  const ids = new Set(places.map(({ id }) => id));
  return filesInSnapshots(tree, scratchDirectory, MAY_BE_COMPRESSED, (file, ancestry) => {
    const present = tree.byId(file.id) as File | undefined;
    const isUnchanged = present?.mtimeMs === file.mtimeMs && present.lengthBytes === file.lengthBytes;
    return file.lengthBytes > 0 && !isUnchanged && ancestry().some(({ id }) => ids.has(id));
  });
}

function retainedEntries(tree: InodeTree): LossReportEntry[] {
  const losses: LossReportEntry[] = [];
  const visit = (inode: Inode): void => {
    const path = inode.id === RETAINED_DELETIONS_ROOT_ID ? undefined : undeletePathOfInode(tree, inode.id);
    if (path !== undefined) losses.push(lost(inode, path, 'a deleted version can no longer be undeleted'));
  };
  visitTree(tree, visit, tree.retainedRoot());
  return losses;
}

function openFileObstacles(tree: InodeTree): (RollbackObstacle | false)[] {
  const open: LossReportEntry[] = [];
  const truncated: LossReportEntry[] = [];
  for (const file of findOpenFilesInTree(tree)) {
    const path = pathOf(file);
    if ((openFileRow(tree, file.id)?.truncateBytes ?? -1) < 0)
      open.push({ kind: 'open', path, reason: 'open for writing' });
    else
      truncated.push({ kind: 'replaced', path, reason: 'a truncate has not finished, so it may keep its old length' });
  }
  return [
    truncated.length > 0 && {
      severity: 'problem',
      text: `A truncate of ${named(truncated)} has not finished. Apache would keep the old length.`,
      remedy: 'wait until rfs dfsadmin -listOpenFiles no longer shows it',
      losses: truncated,
    },
    open.length > 0 && {
      severity: 'note',
      text: "Open files stay open. Their writers can continue, or Apache's lease recovery keeps what the datanodes have.",
      losses: open,
    },
  ];
}

/**
 * The features in use that an older layout cannot store. They are refused during the trial, but may be used after it.
 */
function layoutObstacles(tree: InodeTree, { layout, scratchDirectory }: Target): (RollbackObstacle | false)[] {
  if (layout === NEWEST_LAYOUT_VERSION) return [];
  const hasStriping = layoutSupports(layout, LayoutFeature.ERASURE_CODING);
  const striped = hasStriping
    ? []
    : filesInSnapshots(tree, scratchDirectory, 'erasure-coded', (file) => isStriped(file.redundancy));
  const dropped: LossReportEntry[] = [];
  visitTree(tree, (inode, path) => {
    if (inode.kind === InodeKind.SYMLINK) return;
    const drop = (what: string): number =>
      dropped.push({ kind: 'reverted', path: path(), reason: `loses its ${what}` });
    if (!layoutSupports(layout, minLayoutForStoragePolicy(inode.storagePolicy))) drop('storage policy');
    if (inode.kind === InodeKind.FILE) {
      if (!hasStriping && isStriped(inode.redundancy)) striped.push(lost(inode, path(), 'erasure-coded'));
      return;
    }
    if (!hasStriping && inode.ecPolicy !== null) drop('erasure coding policy');
    if (inode.typeQuotas.some(({ type }) => !layoutSupports(layout, minLayoutForStorageType(type))))
      drop('quota for a storage type');
  });
  const orNewer = 'or export for a newer Hadoop with --layout';
  return [
    striped.length > 0 && {
      severity: 'blocker',
      text: `Files are erasure-coded, which ${formatLayoutVersion(layout)} cannot hold.`,
      remedy: `delete the snapshots that have them and convert them to replication (rfs ec -convert -path PATH -replicate), ${orNewer}`,
      losses: striped,
    },
    dropped.length > 0 && {
      severity: 'problem',
      text: `Policies or quotas are set that ${formatLayoutVersion(layout)} cannot hold. They would not be exported.`,
      remedy: `unset them, ${orNewer}`,
      losses: dropped,
    },
  ];
}

/** The affected files that may differ from the present state, each with its path in the last snapshot that has it. */
function filesInSnapshots(
  tree: InodeTree,
  scratchDirectory: string,
  reason: string,
  isAffected: (file: File, ancestry: () => Inode[]) => boolean,
): LossReportEntry[] {
  const scratch = new ScratchDatabase(scratchDirectory);
  try {
    const histories = new InodeSnapshotHistories(tree, scratch);
    const losses: LossReportEntry[] = [];
    for (const id of histories.ids()) {
      const seen = histories
        .of(id)
        .findLast(
          (each) =>
            each.inode.kind === InodeKind.FILE && isAffected(each.inode, () => ancestryOf(tree, histories, each)),
        );
      if (seen !== undefined) losses.push(lost(seen.inode, pathInSnapshot(tree, histories, seen), reason));
    }
    return losses;
  } finally {
    scratch.close();
  }
}

/** The inodes from the root down to an entry of a snapshot. Those below the snapshot's directory are in their old state. */
function ancestryOf(tree: InodeTree, histories: InodeSnapshotHistories, seen: InodeSnapshotSpan): Inode[] {
  const { snapshot } = seen;
  const inodes: Inode[] = [];
  for (let at = seen; at.parent !== undefined;) {
    inodes.push(at.inode);
    at = histories.of(at.parent).find((each) => each.snapshot === snapshot) as InodeSnapshotSpan;
  }
  for (let at = tree.byId(snapshot.root) ?? null; at !== null; at = at.parent) inodes.push(at);
  return inodes.reverse();
}

function pathInSnapshot(tree: InodeTree, histories: InodeSnapshotHistories, seen: InodeSnapshotSpan): string {
  const { snapshot } = seen;
  return ancestryOf(tree, histories, seen)
    .map(({ id, name }) => (id === snapshot.root ? snapshotPathOf(name, snapshot.name) : name))
    .join('/');
}

function lost(inode: Inode, path: string, reason: string): LossReportEntry {
  return { kind: 'lost', path, reason, originalBytes: inode.kind === InodeKind.FILE ? inode.lengthBytes : undefined };
}

function note(places: readonly { readonly path: string }[], text: (paths: string) => string): RollbackObstacle | false {
  return places.length > 0 && { severity: 'note', text: text(named(places)), losses: [] };
}

function named(places: readonly { readonly path: string }[]): string {
  const paths = places.slice(0, NAMED_PATHS).map(({ path }) => path);
  const more = places.length - paths.length;
  return `${paths.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

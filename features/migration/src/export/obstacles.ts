import type { Loss } from '@rfs/base/losses';
import {
  type File,
  type Inode,
  InodeKind,
  isSameXAttr,
  layoutOfStoragePolicy,
  layoutOfStorageType,
  openFileRow,
  pathOf,
  RETAINED_ROOT_ID,
  retainedPathOf,
  s3KeyIds,
  snapshotPathOf,
  type Tiered,
  type Tree,
  tieredAfter,
  xattrsOf,
} from '@rfs/namenode/namespace';
import { Scratch } from '@rfs/namenode/store';
import { parseStorageSettings, STORAGE_XATTR } from '@rfs/protocol/attributes';
import { isStriped } from '@rfs/protocol/erasure-coding';
import { Layout, layoutText, NEWEST_LAYOUT, supports } from '@rfs/protocol/layouts';
import { openFiles, visitTree } from './entries.js';
import { Histories, type Seen } from './histories.js';
import type { ImageOptions } from './image.js';

/** A note names at most this many paths. */
const NAMED_PATHS = 3;
const MAY_BE_COMPRESSED = "its replicas may be compressed, and Apache's datanodes cannot read those";

/** Something that Apache HDFS has no counterpart for. */
export interface Obstacle {
  /** A `note` does not stop an export, a `problem` stops it unless it is forced, and a `blocker` always does. */
  readonly severity: 'note' | 'problem' | 'blocker';
  /** Describes the obstacle and its effect under Apache. */
  readonly text: string;
  /** How to remove it while rfs runs. */
  readonly remedy?: string;
  /** Every path whose content or attributes it affects. */
  readonly losses: readonly Loss[];
}

type Target = Pick<ImageOptions, 'layout' | 'scratchDirectory'>;

/** The obstacle if the filesystem has several nameservices, and so cannot be one image; otherwise undefined. */
export function checkOneNameservice({ federation }: Pick<Tree, 'federation'>): Obstacle | undefined {
  const further = federation?.table.nameservices.slice(1).filter(({ isRemoved }) => !isRemoved) ?? [];
  if (further.length === 0 && federation?.nonRootName === undefined) return undefined;
  return {
    severity: 'blocker',
    text: 'The file system has several nameservices, but an image can hold only one.',
    remedy: further.map(({ name }) => `rfs federation remove ${name}`).join('; ') || 'use a namenode of the root group',
    losses: [],
  };
}

/**
 * Finds what an image of this layout does not preserve, apart from federation (`checkOneNameservice`).
 * @param compressing the addresses of the datanodes that have reported compressed replicas
 */
export function findObstacles(tree: Tree, target: Target, compressing: readonly string[] = []): Obstacle[] {
  const marked: Tiered[] = [];
  for (let next = tieredAfter(tree, 0); next !== undefined; next = tieredAfter(tree, next.id)) marked.push(next);
  const settingsOf = ({ id }: Tiered) => {
    const xattrs = xattrsOf(tree, tree.byId(id) as Inode);
    return parseStorageSettings(xattrs.find((xattr) => isSameXAttr(xattr, STORAGE_XATTR))?.value);
  };
  const stored = marked.filter(({ hasStorageSettings }) => hasStorageSettings);
  const compressed = stored.filter((each) => settingsOf(each)?.compression === 'lz4');
  const retained = tree.retainedRoot()?.childCount ?? 0;
  const obstacles: (Obstacle | false)[] = [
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
    s3KeyIds(tree.store, '', 1).length > 0 && { severity: 'note', text: 'The S3 keys are not exported.', losses: [] },
  ];
  return obstacles.filter((obstacle) => obstacle !== false);
}

function compressedFiles(tree: Tree, top: Inode): Loss[] {
  const losses: Loss[] = [];
  const visit = (inode: Inode, path: () => string): void => {
    if (inode.kind === InodeKind.FILE && inode.lengthBytes > 0) losses.push(lost(inode, path(), MAY_BE_COMPRESSED));
  };
  visitTree(tree, visit, top);
  return losses;
}

/** The files at or below these places with content that only snapshots have, which `rfs storage optimize` does not reach. */
function compressedInSnapshots(tree: Tree, { scratchDirectory }: Target, places: readonly Tiered[]): Loss[] {
  if (places.length === 0) return [];
  const ids = new Set(places.map(({ id }) => id));
  return filesInSnapshots(tree, scratchDirectory, MAY_BE_COMPRESSED, (file, ancestry) => {
    const present = tree.byId(file.id) as File | undefined;
    const isUnchanged = present?.mtimeMs === file.mtimeMs && present.lengthBytes === file.lengthBytes;
    return file.lengthBytes > 0 && !isUnchanged && ancestry().some(({ id }) => ids.has(id));
  });
}

function retainedEntries(tree: Tree): Loss[] {
  const losses: Loss[] = [];
  const visit = (inode: Inode): void => {
    const path = inode.id === RETAINED_ROOT_ID ? undefined : retainedPathOf(tree, inode.id);
    if (path !== undefined) losses.push(lost(inode, path, 'a deleted version can no longer be undeleted'));
  };
  visitTree(tree, visit, tree.retainedRoot());
  return losses;
}

function openFileObstacles(tree: Tree): (Obstacle | false)[] {
  const open: Loss[] = [];
  const truncated: Loss[] = [];
  for (const file of openFiles(tree)) {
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
function layoutObstacles(tree: Tree, { layout, scratchDirectory }: Target): (Obstacle | false)[] {
  if (layout === NEWEST_LAYOUT) return [];
  const hasStriping = supports(layout, Layout.ERASURE_CODING);
  const striped = hasStriping
    ? []
    : filesInSnapshots(tree, scratchDirectory, 'erasure-coded', (file) => isStriped(file.redundancy));
  const dropped: Loss[] = [];
  visitTree(tree, (inode, path) => {
    if (inode.kind === InodeKind.SYMLINK) return;
    const drop = (what: string): number =>
      dropped.push({ kind: 'reverted', path: path(), reason: `loses its ${what}` });
    if (!supports(layout, layoutOfStoragePolicy(inode.storagePolicy))) drop('storage policy');
    if (inode.kind === InodeKind.FILE) {
      if (!hasStriping && isStriped(inode.redundancy)) striped.push(lost(inode, path(), 'erasure-coded'));
      return;
    }
    if (!hasStriping && inode.ecPolicy !== null) drop('erasure coding policy');
    if (inode.typeQuotas.some(({ type }) => !supports(layout, layoutOfStorageType(type))))
      drop('quota for a storage type');
  });
  const orNewer = 'or export for a newer Hadoop with --layout';
  return [
    striped.length > 0 && {
      severity: 'blocker',
      text: `Files are erasure-coded, which ${layoutText(layout)} cannot hold.`,
      remedy: `delete the snapshots that have them and convert them to replication (rfs ec -convert -path PATH -replicate), ${orNewer}`,
      losses: striped,
    },
    dropped.length > 0 && {
      severity: 'problem',
      text: `Policies or quotas are set that ${layoutText(layout)} cannot hold. They would not be exported.`,
      remedy: `unset them, ${orNewer}`,
      losses: dropped,
    },
  ];
}

/** The affected files that may differ from the present state, each with its path in the last snapshot that has it. */
function filesInSnapshots(
  tree: Tree,
  scratchDirectory: string,
  reason: string,
  isAffected: (file: File, ancestry: () => Inode[]) => boolean,
): Loss[] {
  const scratch = new Scratch(scratchDirectory);
  try {
    const histories = new Histories(tree, scratch);
    const losses: Loss[] = [];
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
function ancestryOf(tree: Tree, histories: Histories, seen: Seen): Inode[] {
  const { snapshot } = seen;
  const inodes: Inode[] = [];
  for (let at = seen; at.parent !== undefined; ) {
    inodes.push(at.inode);
    at = histories.of(at.parent).find((each) => each.snapshot === snapshot) as Seen;
  }
  for (let at = tree.byId(snapshot.root) ?? null; at !== null; at = at.parent) inodes.push(at);
  return inodes.reverse();
}

function pathInSnapshot(tree: Tree, histories: Histories, seen: Seen): string {
  const { snapshot } = seen;
  return ancestryOf(tree, histories, seen)
    .map(({ id, name }) => (id === snapshot.root ? snapshotPathOf(name, snapshot.name) : name))
    .join('/');
}

function lost(inode: Inode, path: string, reason: string): Loss {
  return { kind: 'lost', path, reason, originalBytes: inode.kind === InodeKind.FILE ? inode.lengthBytes : undefined };
}

function note(places: readonly { readonly path: string }[], text: (paths: string) => string): Obstacle | false {
  return places.length > 0 && { severity: 'note', text: text(named(places)), losses: [] };
}

function named(places: readonly { readonly path: string }[]): string {
  const paths = places.slice(0, NAMED_PATHS).map(({ path }) => path);
  const more = places.length - paths.length;
  return `${paths.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

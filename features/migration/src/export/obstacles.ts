import type { Loss } from '@rfs/base/losses';
import {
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

/** Finds what an image of this layout does not preserve, apart from federation (`checkOneNameservice`). */
export function findObstacles(tree: Tree, target: Target): Obstacle[] {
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
      losses: compressed.flatMap(({ id }) => compressedFiles(tree, tree.byId(id) as Inode)),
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
  const reason = "its replicas may be compressed, and Apache's datanodes cannot read those";
  const visit = (inode: Inode, path: () => string): void => {
    if (inode.kind === InodeKind.FILE && inode.lengthBytes > 0) losses.push(lost(inode, path(), reason));
  };
  visitTree(tree, visit, top);
  return losses;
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
  const striped = hasStriping ? [] : stripedInSnapshots(tree, scratchDirectory);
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

/** The erasure-coded files that differ from the present state, each with its path in the last snapshot that has it. */
function stripedInSnapshots(tree: Tree, scratchDirectory: string): Loss[] {
  const scratch = new Scratch(scratchDirectory);
  try {
    const histories = new Histories(tree, scratch);
    const losses: Loss[] = [];
    for (const id of histories.ids()) {
      const seen = histories
        .of(id)
        .findLast(({ inode }) => inode.kind === InodeKind.FILE && isStriped(inode.redundancy));
      if (seen !== undefined) losses.push(lost(seen.inode, pathInSnapshot(tree, histories, seen), 'erasure-coded'));
    }
    return losses;
  } finally {
    scratch.close();
  }
}

function pathInSnapshot(tree: Tree, histories: Histories, seen: Seen): string {
  const { snapshot } = seen;
  const names: string[] = [];
  for (let at = seen; at.parent !== undefined; ) {
    names.unshift(at.inode.name);
    at = histories.of(at.parent).find((each) => each.snapshot === snapshot) as Seen;
  }
  return [pathOf(tree.byId(snapshot.root) as Inode).replace(/\/$/, ''), '.snapshot', snapshot.name, ...names].join('/');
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

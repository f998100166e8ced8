import { parseStorageSettings, STORAGE_XATTR } from '@rfs/protocol/attributes';
import {
  type Inode,
  isSameXAttr,
  openFileRow,
  pathOf,
  s3KeyIds,
  type Tiered,
  type Tree,
  tieredAfter,
  xattrsOf,
} from '../../namespace/index.js';
import { openFiles } from './entries.js';

/** So many paths are named for each finding. */
const NAMED_PATHS = 3;

/** Something that Apache HDFS has no counterpart for. */
export interface Finding {
  /** What it is, and what happens to it under Apache. */
  readonly text: string;
  /** How to undo it while rfs runs. Undefined if no file is lost or unreadable through it. */
  readonly remedy?: string;
}

/** Why there cannot be one image of this filesystem; undefined if there can. */
export function checkOneNameservice({ federation }: Pick<Tree, 'federation'>): Finding | undefined {
  const further = federation?.table.nameservices.slice(1).filter(({ isRemoved }) => !isRemoved) ?? [];
  if (further.length === 0 && federation?.nonRootName === undefined) return undefined;
  return {
    text: 'The filesystem has several nameservices, and an image holds only one.',
    remedy: further.map(({ name }) => `rfs federation remove ${name}`).join('; ') || 'use a namenode of the root group',
  };
}

/** All other things that do not go back to Apache as they are. */
export function findObstacles(tree: Tree): Finding[] {
  const marked: Tiered[] = [];
  for (let next = tieredAfter(tree, 0); next !== undefined; next = tieredAfter(tree, next.id)) marked.push(next);
  const settingsOf = ({ id }: Tiered) => {
    const xattrs = xattrsOf(tree, tree.byId(id) as Inode);
    return parseStorageSettings(xattrs.find((xattr) => isSameXAttr(xattr, STORAGE_XATTR))?.value);
  };
  const stored = marked.filter(({ hasStorageSettings }) => hasStorageSettings);
  const truncated = openFiles(tree).filter(({ id }) => (openFileRow(tree, id)?.truncateBytes ?? -1) >= 0);
  const retained = tree.retainedRoot()?.childCount ?? 0;
  const findings = [
    at(
      stored.filter((each) => settingsOf(each)?.compression === 'lz4'),
      (paths) => ({
        text: `Replicas are compressed at ${paths}. Apache's datanodes cannot read them.`,
        remedy: 'rfs storage set PATH --compression none; rfs storage optimize PATH',
      }),
    ),
    retained > 0 && {
      text: `Deleted entries are retained: ${retained}. Apache would delete their blocks.`,
      remedy: 'rfs fs -undelete PATH for what you need, then rfs dfsadmin -purgeDeleted /',
    },
    at(
      truncated.map((file) => ({ path: pathOf(file) })),
      (paths) => ({
        text: `A truncate of ${paths} has not ended. Apache would keep the old length.`,
        remedy: 'wait until rfs dfsadmin -listOpenFiles no longer shows it',
      }),
    ),
    at(
      stored.filter((each) => settingsOf(each)?.dedup),
      (paths) => ({
        text: `Replicas are deduplicated at ${paths}. They stay readable, but each takes its own space once Apache moves it.`,
      }),
    ),
    at(
      marked.filter(({ rule, lifecycle }) => rule ?? lifecycle),
      (paths) => ({
        text: `The tiering or lifecycle rules of ${paths} stay as attributes, but Apache does not carry them out.`,
      }),
    ),
    s3KeyIds(tree.store, '', 1).length > 0 && { text: 'The S3 keys are left out.' },
  ];
  return findings.filter((finding) => finding !== false);
}

function at(places: readonly { readonly path: string }[], finding: (paths: string) => Finding): Finding | false {
  const named = places.slice(0, NAMED_PATHS).map(({ path }) => path);
  const more = places.length - named.length;
  return places.length > 0 && finding(`${named.join(', ')}${more > 0 ? ` and ${more} more` : ''}`);
}

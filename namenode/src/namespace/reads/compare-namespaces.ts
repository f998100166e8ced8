import type { LossReportEntry } from '@rfs/base/loss-report';
import { type Inode, InodeKind, isRetainedAfterDelete, pathOf } from '../inodes/inode.js';
import { INTERNAL_CALLER } from '../permissions/caller.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { contentVersion } from '../tree/content-version.js';
import { snapshotPathOf } from '../tree/path.js';
import type { InodeTree } from '../tree/tree.js';
import { undeletePathOfInode } from './deleted-entries.js';
import { TreeWalk } from './tree-walk.js';

const BATCH_ENTRIES = 200;
const LATER = 'after the recovery point';

/** An inode and its absolute path. */
export interface InodeWithPath {
  readonly path: string;
  readonly inode: Inode;
}

/** All current entries of a stored namespace that its own nameservice owns, in batches. The store must not change. */
export function* namespaceEntryBatches(tree: InodeTree): Generator<InodeWithPath[]> {
  const root = tree.root();
  if (root === undefined) return;
  const visited: { id: number; path: string }[] = [];
  const walk = new TreeWalk(tree, INTERNAL_CALLER, root, '/', ({ id }) => {
    visited.push({ id, path: walk.bytes.toString('utf8', 0, walk.end) });
  });
  for (let isDone = false; !isDone;) {
    isDone = walk.step(BATCH_ENTRIES);
    yield visited.splice(0).flatMap(({ id, path }) => {
      const inode = tree.byId(id);
      return inode === undefined ? [] : [{ path, inode }];
    });
  }
}

/**
 * Lists what is lost if `restored`, an earlier state of the same nameservice, replaces `latest`. Entries are matched by
 * their inode ids.
 */
export function* compareNamespaces(latest: InodeTree, restored: InodeTree): Generator<LossReportEntry> {
  for (const batch of namespaceEntryBatches(latest)) {
    for (const { path, inode } of batch) {
      const old = restored.byIdOrRetained(inode.id);
      const originalBytes = inode.kind === InodeKind.FILE ? inode.lengthBytes : undefined;
      if (old === undefined) {
        yield { kind: 'lost', path, reason: `created ${LATER}`, originalBytes };
        continue;
      }
      if (inode.kind === InodeKind.FILE && old.kind === InodeKind.FILE) {
        if (inode.underConstruction) yield { kind: 'open', path, reason: 'still being written' };
        if (contentVersion(latest, inode) !== contentVersion(restored, old)) {
          const lengths = { originalBytes, recoveredBytes: old.lengthBytes };
          yield { kind: 'replaced', path, reason: `appended to or truncated ${LATER}`, ...lengths };
        }
      }
      if (isRetainedAfterDelete(old)) yield { kind: 'reverted', path, reason: `undeleted ${LATER}` };
      else if (inode.name !== old.name || inode.parent?.id !== old.parent?.id)
        yield { kind: 'reverted', path, reason: `renamed ${LATER}` };
      if (attributesOf(latest, inode) !== attributesOf(restored, old))
        yield { kind: 'reverted', path, reason: `attributes changed ${LATER}` };
    }
  }
  for (const batch of namespaceEntryBatches(restored)) {
    for (const { path, inode } of batch)
      if (latest.byId(inode.id) === undefined) yield { kind: 'reverted', path, reason: `deleted ${LATER}` };
  }
  yield* compareSnapshots(latest, restored);
  yield* compareRetained(latest, restored);
}

/** A snapshot is listed as a whole, because listing its entries would take a walk of the tree for each snapshot. */
function* compareSnapshots(latest: InodeTree, restored: InodeTree): Generator<LossReportEntry> {
  const [present, former] = [snapshotsOf(latest), snapshotsOf(restored)];
  for (const [key, { path, name }] of present) {
    const old = former.get(key);
    if (old === undefined) yield { kind: 'lost', path, reason: `a snapshot taken ${LATER}, with all its entries` };
    else if (old.name !== name) yield { kind: 'reverted', path, reason: `renamed ${LATER}` };
  }
  for (const [key, { path }] of former)
    if (!present.has(key)) yield { kind: 'reverted', path, reason: `deleted ${LATER}` };
}

/** The keys include the last inode id, because an earlier restore reuses the numbers of snapshots but no inode ids. */
function snapshotsOf(tree: InodeTree): Map<string, { path: string; name: string }> {
  const all = [...tree.snapshots.roots()].flatMap((root) => tree.snapshots.of(root));
  return new Map(
    all.map(({ number, lastInodeId, root, name }) => {
      const path = snapshotPathOf(pathOf(tree.byId(root) as Inode), name);
      return [`${number} ${lastInodeId}`, { path, name }];
    }),
  );
}

/** The deleted entries that `latest` can undelete, and whose content `restored` lacks. */
function compareRetained(latest: InodeTree, restored: InodeTree): LossReportEntry[] {
  const root = latest.retainedRoot();
  if (root === undefined) return [];
  const ids: number[] = [];
  new TreeWalk(latest, INTERNAL_CALLER, root, '/', ({ id }) => ids.push(id)).step(Number.POSITIVE_INFINITY);
  return ids.slice(1).flatMap((id): LossReportEntry[] => {
    const [inode, old] = [latest.byIdOrRetained(id) as Inode, restored.byIdOrRetained(id)];
    if (old !== undefined && contentVersion(latest, inode) === contentVersion(restored, old)) return [];
    const reason = `a deleted version from ${LATER} can no longer be undeleted`;
    const originalBytes = inode.kind === InodeKind.FILE ? inode.lengthBytes : undefined;
    return [{ kind: 'lost', path: undeletePathOfInode(latest, id) as string, reason, originalBytes }];
  });
}

function attributesOf(tree: InodeTree, inode: Inode): string {
  const { names } = tree;
  const xattrs = xattrsOf(tree, inode).map(({ namespace, name, value }) => [namespace, name, [...value]]);
  return JSON.stringify([
    names.text(inode.owner),
    names.text(inode.group),
    inode.mode,
    aclOf(tree, inode).entries,
    xattrs,
    inode.kind === InodeKind.FILE && [inode.storagePolicy, inode.redundancy],
    inode.kind === InodeKind.DIRECTORY && [
      inode.storagePolicy,
      inode.ecPolicy,
      inode.namespaceQuota,
      inode.spaceQuota,
      inode.typeQuotas,
    ],
  ]);
}

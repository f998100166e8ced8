import type { Loss } from '@rfs/base/losses';
import { type Inode, InodeKind } from '../inodes/inode.js';
import { NOBODY } from '../permissions/caller.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { contentVersion } from '../tree/content-version.js';
import type { Tree } from '../tree/tree.js';
import { TreeWalk } from './tree-walk.js';

const BATCH_ENTRIES = 200;
const LATER = 'after the recovery point';

/** An inode and its absolute path. */
export interface PlacedInode {
  readonly path: string;
  readonly inode: Inode;
}

/** All current entries of a stored namespace that its own nameservice owns, in batches. The store must not change. */
export function* entryBatches(tree: Tree): Generator<PlacedInode[]> {
  const root = tree.root();
  if (root === undefined) return;
  const visited: { id: number; path: string }[] = [];
  const walk = new TreeWalk(tree, NOBODY, root, '/', ({ id }) => {
    visited.push({ id, path: walk.bytes.toString('utf8', 0, walk.end) });
  });
  for (let isDone = false; !isDone; ) {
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
export function* compareNamespaces(latest: Tree, restored: Tree): Generator<Loss> {
  for (const batch of entryBatches(latest)) {
    for (const { path, inode } of batch) {
      const old = restored.byId(inode.id);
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
      if (inode.name !== old.name || inode.parent?.id !== old.parent?.id)
        yield { kind: 'reverted', path, reason: `renamed ${LATER}` };
      if (attributesOf(latest, inode) !== attributesOf(restored, old))
        yield { kind: 'reverted', path, reason: `attributes changed ${LATER}` };
    }
  }
  for (const batch of entryBatches(restored)) {
    for (const { path, inode } of batch)
      if (latest.byId(inode.id) === undefined) yield { kind: 'reverted', path, reason: `deleted ${LATER}` };
  }
}

function attributesOf(tree: Tree, inode: Inode): string {
  const { names } = tree;
  const xattrs = xattrsOf(tree, inode).map(({ namespace, name, value }) => [namespace, name, [...value]]);
  return JSON.stringify([
    names.text(inode.owner),
    names.text(inode.group),
    inode.mode,
    aclOf(tree, inode).entries,
    xattrs,
  ]);
}

import type { InodeId } from '@rfs/base/ids';
import { CommandKind, PurgeCommand } from '../../../generated/command.js';
import { attributeBytes, deleteAttributes } from '../../batch/attribute-rows.js';
import type { BatchView } from '../../batch/batch-view.js';
import type { OpContext } from '../../batch/context.js';
import { countInode, countSnapshotUsage, mayBeCounted } from '../../batch/snapshot-usage.js';
import { command } from '../../commands/command.js';
import { SCAN } from '../../commands/footprint.js';
import { NO_RANGES } from '../../commands/ranges.js';
import { NOT_CACHED } from '../../commands/replies.js';
import { type Directory, type Inode, InodeKind } from '../../inodes/inode.js';
import { commonSpans, NO_SPANS } from '../../inodes/snapshot-spans.js';
import { idInKey, nameInKey, Table, tableBounds } from '../../rows/keys.js';
import { type DetachedRow, decodeDetached } from '../../rows/records.js';
import { findQuotaOwner, NO_QUOTA_OWNER, QuotaMark, type QuotaOwner } from '../../snapshots/quota-owner.js';
import { evict } from '../federation/foreign-rows.js';
import { BYTES_PER_ROW, purgeSnapshots } from '../snapshots/purge.js';
import { removeBlock, removeFileRows } from './removal.js';

/** A directory that was detached. Only the entries below it are purged. */
interface Detached extends DetachedRow {
  readonly id: InodeId;
}

export const purgeCommands = {
  [CommandKind.PURGE]: command({
    codec: PurgeCommand,
    ranges: NO_RANGES,
    footprint: () => SCAN,
    reply: NOT_CACHED,
    apply: purge,
  }),
};

/**
 * Removes rows of deleted files and directories, at most about `limit` of them. The purge works entry by entry, and
 * child directories become detached directories themselves. Returns the number of detached inodes that are left. Which
 * rows are removed depends only on the store. Nothing is removed in safe mode.
 */
export function purge({ view }: OpContext, command: PurgeCommand): number {
  if (view.state.safeMode) return view.state.detachedCount;
  let left = evict(view, Math.max(1, command.limit));
  if (!view.tree.snapshots.idle) view.flushDirectories();
  while (left > 0) {
    const next = firstDetached(view);
    if (next === undefined) break;
    left -= next.kind === InodeKind.FILE ? purgeBlocks(view, next, left) : purgeEntries(view, next, left);
  }
  if (left > 0) purgeSnapshots(view, left);
  return view.state.detachedCount;
}

/** The number of rows that a deletion removes immediately if there are snapshots. */
const AT_ONCE = 500;

/**
 * Purges the deleted inode `top` immediately if there are snapshots. Quotas count the data that snapshots retain only
 * when the purge reaches it, so this keeps quotas exact after most deletions. Earlier deletions are left to the purge
 * commands.
 */
export function purgeNow({ view }: OpContext, top: InodeId): void {
  const { state, tree } = view;
  if (state.detachedCount === 0 || tree.snapshots.idle) return;
  view.flushDirectories();
  const waiting = [top];
  let left = AT_ONCE;
  for (let id = waiting.pop(); id !== undefined && left > 0; id = waiting.pop()) {
    const value = view.writer.get(tree.keys.ofInode(Table.DETACHED, id));
    if (value === undefined) continue;
    const next = { ...decodeDetached(value), id };
    left -= next.kind === InodeKind.FILE ? purgeBlocks(view, next, left) : purgeEntries(view, next, left, waiting);
  }
}

function firstDetached(view: BatchView): Detached | undefined {
  let found: Detached | undefined;
  view.writer.range(...tableBounds(Table.DETACHED), (key, value) => {
    found = { ...decodeDetached(value), id: idInKey(key) as InodeId };
    return false;
  });
  return found;
}

/** Removes the blocks of a deleted file, starting with the last one. Returns the cost. */
function purgeBlocks(view: BatchView, { id, seen, redundancy }: Detached, limit: number): number {
  const indexes: number[] = [];
  const { keys } = view.tree;
  view.writer.range(
    keys.from(Table.BLOCKS, id),
    keys.to(Table.BLOCKS, id),
    (key) => {
      indexes.push(new DataView(key.buffer, key.byteOffset).getUint32(9));
      return indexes.length < limit;
    },
    true,
  );
  const quotaOwner = seen.length === 0 ? NO_QUOTA_OWNER : findQuotaOwner(view.writer, keys, id).quotaOwner;
  for (const index of indexes) removeBlock(view, id, index, seen, redundancy, quotaOwner);
  if (indexes.length < limit) {
    view.deleteDetached(id);
    view.deleteInodeIndex(id, seen);
  }
  return indexes.length + 1;
}

/** Removes entries of a deleted directory. Adds the directories among them to `found`. Returns the cost. */
function purgeEntries(view: BatchView, { id, seen }: Detached, limit: number, found: InodeId[] = []): number {
  const { tree, writer } = view;
  const names: string[] = [];
  const rows: Buffer[] = [];
  writer.range(tree.keys.from(Table.ENTRIES, id), tree.keys.to(Table.ENTRIES, id), (key, value) => {
    names.push(nameInKey(key));
    rows.push(Buffer.from(value));
    return names.length < limit;
  });
  let cost = 1;
  const { quotaOwner, counted } = findQuotaOwner(writer, tree.keys, id);
  for (let i = 0; i < names.length; i++) {
    const name = names[i] as string;
    // No path resolves to the entry any more, so only the inode's own fields matter, and not its parent.
    const inode = tree.decodeDetached(name, rows[i] as Buffer);
    view.changes++;
    const { here, anywhere } = view.copyOnWrite.visibilityBelow(inode, seen);
    const countedHere = quotaOwner === NO_QUOTA_OWNER ? NO_SPANS : commonSpans(here, counted);
    const isCounted = tree.snapshots.newestIn(countedHere) > 0;
    const key = tree.keys.entry(id, name);
    view.copyOnWrite.preserve(writer, key, here, false, isCounted ? QuotaMark.INODE : QuotaMark.NONE);
    writer.delete(key);
    const below = isCounted ? quotaOwnerBelow(quotaOwner, inode) : NO_QUOTA_OWNER;
    if (isCounted) countInode(view, quotaOwner, 1);
    else if (inode.kind === InodeKind.DIRECTORY) countSnapshotUsage(view, quotaOwner, inode, -1);
    // Snapshots may need a copy of the attributes.
    cost += 1 + Math.floor(attributeBytes(view, inode) / BYTES_PER_ROW);
    deleteAttributes(view, inode, anywhere);
    if (inode.kind === InodeKind.DIRECTORY) {
      if (mayBeCounted(inode)) view.copyOnWrite.recordQuotaOwner(writer, inode.id, below, anywhere, countedHere);
      if (inode.childCount > 0) {
        found.push(inode.id);
        view.putDetached(inode.id, inode.kind, anywhere);
      } else view.deleteInodeIndex((inode as Directory).id, anywhere, inode.flags);
    } else if (inode.kind === InodeKind.FILE) {
      cost += Math.min(inode.blockCount, 256);
      removeFileRows(view, inode, anywhere, below);
    } else view.deleteInodeIndex(inode.id, anywhere, inode.flags);
    if (cost >= limit) return cost;
  }
  if (names.length < limit) {
    view.deleteDetached(id);
    view.deleteInodeIndex(id, seen);
  }
  return cost;
}

/** The quota owner for an entry of a deleted directory. The entry may have its own storage policy. */
function quotaOwnerBelow({ directory, policy }: QuotaOwner, inode: Inode): QuotaOwner {
  const blockBytes = inode.kind === InodeKind.FILE ? inode.blockCapacityBytes : 0;
  return { directory, policy: (inode.kind !== InodeKind.SYMLINK && inode.storagePolicy) || policy, blockBytes };
}

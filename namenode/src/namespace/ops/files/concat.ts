import { isFailure } from '@rfs/base/failure';
import { isSameBlockLayout } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, ConcatCommand } from '../../../generated/command.js';
import { deleteAttributeRows } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { FeedEventFlag } from '../../change-feed/records.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint } from '../../commands/footprint.js';
import { skipFieldRangeChecks } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { type File, InodeKind } from '../../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { storagePolicyOf } from '../../inodes/storage-policies.js';
import { FileQuotaUsage, MAX_FILE_BYTES, spaceConsumedOf } from '../../inodes/usage.js';
import { Access } from '../../permissions/access.js';
import { checkAccess, checkParentForRemoval } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import { checkQuota } from '../../quotas/quota.js';
import { hasTypeQuota, StorageTypeSpaces } from '../../quotas/storage-type-spaces.js';
import type { Refusal } from '../../refusal.js';
import { StoredBlockState } from '../../rows/records.js';
import { BOUNDED_CONCAT_LOG_VERSION } from '../../rows/versions.js';
import { zoneOf } from '../../tree/encryption.js';
import { hasReservedInodesPrefix, hasReservedRawPrefix, splitPath } from '../../tree/path.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import { checkNotInSnapshot } from './snapshot-check.js';

/** Before BOUNDED_CONCAT_LOG_VERSION, concat may give a file this many blocks, even if the limit is lower. */
const EARLIER_MAX_BLOCKS = 100_000;

export const concatCommands = {
  [CommandKind.CONCAT]: defineCommand({
    codec: ConcatCommand,
    ranges: skipFieldRangeChecks,
    footprint: ({ target, sources }) => ({ ...inodeCommandFootprint(target), others: sources, scans: true }),
    reply: SUCCESS_REPLY_CODEC,
    apply: concat,
  }),
};

/** Adds the blocks of the sources to the end of the target, and removes the sources (FSDirConcatOp.concat). */
function concat(context: NamespaceOpContext, command: ConcatCommand): true | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, 'Cannot concat ', command.target) ?? checkNames(command);
  if (refusal !== undefined) return refusal;
  const target = resolvePath(view.tree, caller, command.target, PathResolutionMode.CHANGE);
  if (isFailure(target)) return target;
  const file = checkTarget(context, command.target, target);
  if (isFailure(file)) return file;
  const sources: File[] = [];
  for (const path of command.sources) {
    const source = checkSource(context, path, target, file);
    if (isFailure(source)) return source;
    sources.push(source);
  }
  if (new Set(sources.map(({ id }) => id)).size < sources.length) {
    return illegal('concat: at least two of the source files are the same');
  }
  let space = 0;
  let bytes = file.reservedBytes;
  let blocks = file.blockCount;
  for (const source of sources) {
    blocks += source.blockCount;
    space += growthOf(source, file);
    bytes += source.reservedBytes;
  }
  if (bytes > MAX_FILE_BYTES) return illegal(`concat: ${target.text} would have more than ${MAX_FILE_BYTES} bytes`);
  const tooMany = checkBlockCount(view, target.text, blocks);
  if (tooMany !== undefined) return tooMany;
  const full = checkQuota(file.parent, 0, space, null, growthByJoining(file, sources));
  if (full !== undefined) return full;

  const before = new FileQuotaUsage(file);
  for (const source of sources) concatFileBlocks(view, file, source);
  file.mtimeMs = view.state.timeMs;
  view.saveFileUsage(file, before);
  view.feed.appended(file, false);
  for (const source of sources) view.feed.deleted(source);
  view.feed.closed(file, 0, FeedEventFlag.JOINED);
  return true;
}

/** HDFS has no such limit. But several calls handle all blocks of a file in one step, which must not outlast an election timeout. */
function checkBlockCount({ state, limits }: NamespaceBatchView, path: string, blockCount: number): Refusal | undefined {
  const maxBlocks = Math.max(
    limits.maxBlocksPerFile,
    state.version < BOUNDED_CONCAT_LOG_VERSION ? EARLIER_MAX_BLOCKS : 0,
  );
  if (blockCount <= maxBlocks) return undefined;
  return illegal(
    `concat: ${path} would have more than ${maxBlocks} blocks (dfs.namenode.fs-limits.max-blocks-per-file)`,
  );
}

/** The additional space that the source's blocks use when they get the target's replication. */
function growthOf(source: File, target: File): number {
  return source.reservedBytes * (target.replication - source.replication);
}

/** The growth of the usage by storage type. After the concat, all blocks have the target's policy and replication. */
function growthByJoining(target: File, sources: readonly File[]): StorageTypeSpaces | undefined {
  if (!hasTypeQuota(target.parent)) return undefined;
  const growth = new StorageTypeSpaces();
  const policy = storagePolicyOf(target);
  for (const source of sources) {
    growth.add(policy, source.reservedBytes, spaceConsumedOf(source) + growthOf(source, target));
    growth.addTree(source, storagePolicyOf(source), -1);
  }
  return growth;
}

function illegal(text: string): Refusal {
  return failure('HadoopIllegalArgumentException', text);
}

function checkNames({ target, sources }: ConcatCommand): Refusal | undefined {
  if (target === '') return failure('IllegalArgumentException', 'Target file name is empty');
  if (sources.length === 0) return failure('IllegalArgumentException', 'No sources given');
  for (const path of [target, ...sources]) {
    const components = splitPath(path);
    if (hasReservedRawPrefix(components) || hasReservedInodesPrefix(components)) {
      return failure('IOException', `Concat operation doesn't support .reserved relative path : ${path}`);
    }
  }
  return undefined;
}

function checkTarget({ view, caller }: NamespaceOpContext, text: string, path: ResolvedPath): File | Refusal {
  const denied = checkAccess(view.tree, caller, path, Access.WRITE);
  if (denied !== undefined) return denied;
  // Each encrypted file has its own key, so their blocks cannot be joined.
  if (zoneOf(view.tree, path.dirs.at(-1))) return illegal('concat can not be called for files in an encryption zone.');
  const file = fileAt(path, text);
  if (isFailure(file) || !file.underConstruction) return file;
  return illegal(`concat: target file ${text} is under construction`);
}

function checkSource(
  { view, caller }: NamespaceOpContext,
  text: string,
  target: ResolvedPath,
  file: File,
): File | Refusal {
  const path = resolvePath(view.tree, caller, text, PathResolutionMode.CHANGE);
  if (isFailure(path)) return path;
  const denied = checkAccess(view.tree, caller, path, Access.READ) ?? checkParentForRemoval(view.tree, caller, path);
  if (denied !== undefined) return denied;
  const source = fileAt(path, text);
  if (isFailure(source)) return source;
  if (source.parent !== file.parent) {
    return illegal(`Source file ${text} is not in the same directory with the target ${target.text}`);
  }
  if (source.id === file.id) {
    return illegal(`concat: the src file ${text} is the same with the target file ${target.text}`);
  }
  if (source.underConstruction || source.blockCount === 0) {
    return illegal(`concat: source file ${text} is invalid or empty or underConstruction`);
  }
  const kept = checkNotInSnapshot(view.tree, source, `Concat: the source file ${text}`);
  if (kept !== undefined) return kept;
  if (source.blockSizeBytes > file.blockSizeBytes) {
    return illegal(
      `concat: source file ${text} has preferred block size ${source.blockSizeBytes} which is greater than the ` +
        `target file's preferred block size ${file.blockSizeBytes}`,
    );
  }
  if (!isSameBlockLayout(source.redundancy, file.redundancy)) {
    return illegal(`Source file ${text} and target file ${target.text} have different erasure coding policy`);
  }
  return source;
}

function fileAt(path: ResolvedPath, text: string): File | Refusal {
  const { last } = path;
  if (last === undefined) return failure('FileNotFoundException', `File does not exist: ${text}`);
  if (last.kind !== InodeKind.FILE) return failure('FileNotFoundException', `Path is not a file: ${text}`);
  return last;
}

/** Adds the blocks of `source` to `target`, and removes `source`. The caller saves the target. */
export function concatFileBlocks(view: NamespaceBatchView, target: File, source: File): void {
  const { blockCount, lengthBytes, reservedBytes, parityBytes } = source;
  view.unlink(source);
  for (let index = 0; index < blockCount; index++) {
    const block = view.blocks.get(source.id, index);
    if (block === undefined) continue;
    view.blocks.delete(source.id, index);
    view.blocks.put(
      target,
      target.blockCount++,
      { ...block, state: StoredBlockState.COMPLETE },
      view.copyOnWrite.visibilityOf(target).anywhere,
    );
    view.events.blockMoved(block.id, target.id, target.redundancy);
  }
  deleteAttributeRows(view, source, NO_SNAPSHOT_SPANS);
  view.deleteInodeIndex(source.id);
  target.lengthBytes += lengthBytes;
  target.reservedBytes += reservedBytes;
  target.parityBytes += parityBytes;
}

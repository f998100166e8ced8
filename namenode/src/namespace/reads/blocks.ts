import { assert } from '@rfs/base/assert';
import { ByteReader } from '@rfs/base/bytes';
import { type Failure, isFailure } from '@rfs/base/failure';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { StorageRef } from '../block-events/events.js';
import { type File, InodeKind } from '../inodes/inode.js';
import { openFileRow } from '../leases/open-file-row.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { checkAccess } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { checkReadableBySuperuser } from '../permissions/xattr-filter.js';
import { TablePrefix } from '../rows/keys.js';
import { type BlockRow, decodeBlockRow, StoredBlockState } from '../rows/records.js';
import { blockIdInRow } from '../snapshots/row-versions.js';
import { checkContentVersion, contentVersion, isOnlyAppendedSince } from '../tree/content-version.js';
import { type FileStatus, fileStatusForPath, fileStatusOf } from '../tree/file-status.js';
import { blockFromEnd } from '../tree/last-blocks.js';
import type { InodeTree } from '../tree/tree.js';
import { truncateCountOf } from '../tree/truncate-marks.js';

const NO_BYTES = new Uint8Array(0);
/** PERF: for this many blocks, single lookups (about 1 µs each) cost less than opening a range (about 5 µs). */
const FEW_BLOCKS = 4;

/** A block of a file with its position in the file. */
export interface BlockAtOffset extends BlockRow {
  readonly offsetBytes: number;
  readonly index: number;
}

/** The blocks of a byte range of a file, without locations. */
export interface FileBlocks {
  /** The content version, if the request names one or allows appends. */
  readonly version?: string;
  /** With `version`: how often a block of the file was truncated in place. */
  readonly truncateCount?: number;
  readonly file: FileStatus;
  /** The length without the last block, if that one is not complete (computeFileSizeNotIncludingLastUcBlock). */
  readonly fileLengthBytes: number;
  readonly underConstruction: boolean;
  readonly blocks: BlockAtOffset[];
  /** The last block of the file, also when it is outside the range; undefined for an empty file. */
  readonly last: BlockAtOffset | undefined;
  /** The expected storages of the last block while it is being written. */
  readonly expected: readonly StorageRef[];
}

/**
 * The blocks that contain the bytes [offset, offset + length) of the file at a path, for a reader (getBlockLocations).
 *
 * @param allowsAppends accepts a file that was appended to since it had `ifVersion`
 */
export function getFileBlocks(
  tree: InodeTree,
  caller: Caller,
  path: string,
  offsetBytes: number,
  lengthBytes: number,
  ifVersion?: string,
  allowsAppends = false,
): FileBlocks | Failure<ExceptionCode> {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  const file = resolved.last;
  if (file === undefined) return failure('FileNotFoundException', `File does not exist: ${resolved.text}`);
  if (file.kind !== InodeKind.FILE) return failure('FileNotFoundException', `Path is not a file: ${resolved.text}`);
  const denied =
    checkReadableBySuperuser(tree, caller, file) ??
    checkAccess(tree, caller, resolved, Access.READ) ??
    (allowsAppends && ifVersion !== undefined && isOnlyAppendedSince(tree, file, ifVersion)
      ? undefined
      : checkContentVersion(tree, resolved, ifVersion));
  if (denied !== undefined) return denied;
  const blocks = blocksOfFile(tree, file, offsetBytes, lengthBytes);
  const found =
    allowsAppends || ifVersion !== undefined
      ? Object.assign(blocks, { version: contentVersion(tree, file), truncateCount: truncateCountOf(tree, file) })
      : blocks;
  return found.file.encryption === undefined ? found : { ...found, file: fileStatusForPath(path, found.file) };
}

/** All blocks of a file, by inode id, for a file that was just listed; undefined if the file was deleted. */
export function getBlocksOfInode(tree: InodeTree, id: number): FileBlocks | undefined {
  const file = tree.byId(id);
  return file?.kind === InodeKind.FILE ? blocksOfFile(tree, file, 0, Number.MAX_SAFE_INTEGER) : undefined;
}

/**
 * The blocks of a file that contain the bytes [offset, offset + length). Of the rows after them, only the last is read.
 * Most rows before them are read only by the first such call for the file; see `BlockOffsetCache`.
 */
export function blocksOfFile(tree: InodeTree, file: File, offsetBytes: number, lengthBytes: number): FileBlocks {
  // An empty range still returns the block at its position (BlockManager.createLocatedBlockList).
  const end = offsetBytes + Math.max(lengthBytes, 1);
  const blocks: BlockAtOffset[] = [];
  let last: BlockAtOffset | undefined;
  let offset = 0;
  let next = 0;
  const reader = new ByteReader(NO_BYTES);
  const take = (row: Uint8Array): void => {
    reader.reset(row);
    const { id, stamp, lengthBytes: length, state: now } = decodeBlockRow(reader);
    const state = tree.isSnapshot ? StoredBlockState.COMPLETE : now;
    last = { id, stamp, lengthBytes: length, state, offsetBytes: offset, index: next++ };
    tree.blockOffsets.passed(file.id, id, last);
    if (offset < end && offset + length > offsetBytes) blocks.push(last);
    offset += length;
  };
  const { keys, store } = tree;
  if (file.blockCount <= FEW_BLOCKS) {
    for (let index = 0; index < file.blockCount; index++) {
      const row = store.get(keys.block(file.id, index));
      assert(row !== undefined, `no block ${index} of inode ${file.id}`);
      take(row);
    }
  } else {
    const blockIdAt = (at: number): number | undefined =>
      at < file.blockCount ? blockIdInRow(store.get(keys.block(file.id, at))) : undefined;
    ({ index: next, offsetBytes: offset } = tree.blockOffsets.before(file.id, offsetBytes, blockIdAt));
    store.range(keys.block(file.id, next), keys.to(TablePrefix.BLOCKS, file.id), (_key, row) => {
      take(row);
      // A snapshot may have fewer blocks of the file than there are rows.
      return next < file.blockCount && offset < end;
    });
    const index = file.blockCount - 1;
    if (next <= index) {
      const row = blockFromEnd(tree, file, 1);
      assert(row !== undefined, `no block ${index} of inode ${file.id}`);
      const state = tree.isSnapshot ? StoredBlockState.COMPLETE : row.state;
      offset = file.lengthBytes;
      last = { ...row, state, offsetBytes: offset - row.lengthBytes, index };
    }
  }
  const open = file.underConstruction;
  const unfinished = open && last !== undefined && last.state !== StoredBlockState.COMPLETE;
  return {
    file: fileStatusOf(file, tree, ''),
    fileLengthBytes: unfinished ? offset - (last as BlockAtOffset).lengthBytes : offset,
    underConstruction: open,
    blocks,
    last,
    expected: unfinished ? expectedStoragesOf(tree, file.id) : [],
  };
}

/** The storages in the log for the last block of an open file. */
export function expectedStoragesOf(tree: InodeTree, id: number): StorageRef[] {
  return (openFileRow(tree, id)?.expected ?? []).map((number) => tree.names.storage(number));
}

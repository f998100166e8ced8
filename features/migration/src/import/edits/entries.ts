import { MalformedBytes } from '@rfs/base/bytes';
import {
  type BlockRow,
  type Directory,
  type File,
  type ImportedInodeState,
  type Inode,
  InodeKind,
  StoredBlockState,
} from '@rfs/namenode/namespace';
import { isStriped } from '@rfs/protocol/erasure-coding';
import type { EditOp, EditOpBlock } from '../../apache/edits/index.js';
import { MODE_BITS } from '../translator.js';
import {
  type EditOpHandlers,
  type EditReplayContext,
  fileAt,
  findInode,
  inodeAt,
  resolveParentAndName,
  toModeAndAclEntries,
  touchDirectory,
  xattrFromProto,
} from './replay.js';
import { unnestSnapshottableOnRename } from './snapshots.js';

/** Handlers for the ops that create, rename and delete entries, and that write files. */
export const fileAndDirectoryOpHandlers: EditOpHandlers<
  | 'ADD'
  | 'MKDIR'
  | 'SYMLINK'
  | 'DELETE'
  | 'RENAME'
  | 'RENAME_OLD'
  | 'CONCAT_DELETE'
  | 'APPEND'
  | 'ADD_BLOCK'
  | 'UPDATE_BLOCKS'
  | 'CLOSE'
  | 'TRUNCATE'
  | 'REASSIGN_LEASE'
> = {
  ADD: (op, replay) => {
    const { loader, translator } = replay;
    if (op.overwrite) remove(replay, findInode(replay, op.path), op.modificationTimeMs);
    // Before layout -62, this op also opened a file for an append.
    if (findInode(replay, op.path) !== undefined) return append(replay, { ...op, newBlock: false });
    const writer = { holder: op.clientName, clientMachine: op.clientMachine };
    const file = add(replay, op, {
      ...commonOf(replay, op),
      kind: InodeKind.FILE,
      atimeMs: translator.time(op.accessTimeMs),
      xattrs: translator.xattrs(op.xattrs.map(xattrFromProto)),
      storagePolicy: translator.storagePolicy(op.storagePolicyId),
      redundancy: translator.redundancy(op.replication, op.ecPolicyId),
      blockSizeBytes: translator.blockSize(op.blockSizeBytes),
      blocks: [],
      writer,
    });
    loader.write(file as File, { writer });
  },
  MKDIR: (op, replay) => void add(replay, op, { ...commonOf(replay, op), kind: InodeKind.DIRECTORY }),
  SYMLINK: (op, replay) => {
    const atimeMs = replay.translator.time(op.accessTimeMs);
    add(replay, op, { ...commonOf(replay, { ...op, acl: [] }), kind: InodeKind.SYMLINK, atimeMs, target: op.target });
  },
  DELETE: ({ path, timeMs }, replay) => remove(replay, findInode(replay, path), timeMs),
  RENAME: ({ path, destination, timeMs, overwrite }, replay) => {
    const source = inodeAt(replay, path);
    if (overwrite) remove(replay, findInode(replay, destination), timeMs);
    move(replay, source, destination, timeMs);
  },
  RENAME_OLD: ({ path, destination, timeMs }, replay) => {
    const source = inodeAt(replay, path);
    const isInto = findInode(replay, destination)?.kind === InodeKind.DIRECTORY;
    const target = isInto ? `${destination === '/' ? '' : destination}/${source.name}` : destination;
    // Apache also logs a rename to the same path. For a directory, that looks like a move into itself.
    if (target !== path && destination !== path) move(replay, source, target, timeMs);
  },
  CONCAT_DELETE: ({ path, sources, timeMs }, replay) => {
    const target = fileAt(replay, path);
    const { mtimeMs } = target.parent;
    replay.loader.timeMs = replay.translator.time(timeMs);
    replay.loader.concat(
      target,
      sources.map((source) => fileAt(replay, source)),
    );
    touchDirectory(replay, target.parent, mtimeMs);
  },
  APPEND: (op, replay) => append(replay, op),
  ADD_BLOCK: ({ path, previous, block }, replay) => {
    const file = fileAt(replay, path);
    if (lastBlockOf(replay, file)?.id !== previous?.id) throw new MalformedBytes(`${path} has another last block`);
    const added = previous === undefined ? [block] : [previous, block];
    const from = file.blockCount + 1 - added.length;
    replay.loader.write(file, { from, blocks: rowsOf(replay, file, added, true) });
  },
  UPDATE_BLOCKS: ({ path, blocks: logged }, replay) => {
    const file = fileAt(replay, path);
    const blocks = rowsOf(replay, file, logged, true);
    const last = blocks.at(-1);
    // This op does not change the state of the last block that it names.
    const before = last && replay.loader.view.blocks.get(file.id, blocks.length - 1);
    if (last !== undefined && before?.id === last.id) last.state = before.state;
    replay.loader.write(file, { blocks });
  },
  CLOSE: ({ path, blocks, modificationTimeMs, accessTimeMs }, replay) => {
    const file = fileAt(replay, path);
    const [mtimeMs, atimeMs] = [replay.translator.time(modificationTimeMs), replay.translator.time(accessTimeMs)];
    replay.loader.write(file, { blocks: rowsOf(replay, file, blocks, false), writer: null, mtimeMs, atimeMs });
  },
  TRUNCATE: ({ path, lengthBytes, timeMs, block, clientName: holder, clientMachine }, replay) => {
    const file = fileAt(replay, path);
    const [recovered] = rowsOf(replay, file, block === undefined ? [] : [block], true);
    const mtimeMs = replay.translator.time(timeMs);
    replay.loader.truncate(file, { lengthBytes, mtimeMs, writer: { holder, clientMachine }, recovered });
  },
  REASSIGN_LEASE: ({ path, newHolder: holder }, replay) => {
    const file = fileAt(replay, path);
    const open = replay.loader.view.openFiles.get(file.id);
    if (open === undefined) throw new MalformedBytes(`${path} is not open`);
    replay.loader.view.openFiles.put(file.id, { ...open, holder });
  },
};

function commonOf({ translator }: EditReplayContext, op: Omit<EditOp<'MKDIR'>, 'kind' | 'xattrs'>) {
  const mode = op.mode & MODE_BITS;
  return {
    ...(op.acl.length === 0 ? { mode } : toModeAndAclEntries(mode, op.acl)),
    id: op.inodeId,
    owner: translator.owner(op.owner),
    group: translator.owner(op.group),
    mtimeMs: translator.time(op.modificationTimeMs),
  };
}

function add(replay: EditReplayContext, { path }: { readonly path: string }, state: ImportedInodeState): Inode {
  const { parent, name } = resolveParentAndName(replay, path);
  const inode = replay.loader.add(parent, name, state);
  touchDirectory(replay, parent, state.mtimeMs);
  return inode;
}

/** Like Apache, this does nothing for a path that does not exist. */
function remove(replay: EditReplayContext, inode: Inode | undefined, timeMs: number): void {
  if (!inode?.parent) return;
  touchDirectory(replay, inode.parent, timeMs);
  replay.loader.remove(inode);
}

function move(replay: EditReplayContext, source: Inode, destination: string, timeMs: number): void {
  const { parent, name } = resolveParentAndName(replay, destination);
  for (const directory of [source.parent as Directory, parent]) touchDirectory(replay, directory, timeMs);
  if (source.kind === InodeKind.DIRECTORY) unnestSnapshottableOnRename(replay, source, parent, destination);
  replay.loader.move(source, parent, name);
}

/** The writer continues in the last block, unless that is full (BlockManager.convertLastBlockToUnderConstruction). */
function append(
  replay: EditReplayContext,
  op: Pick<EditOp<'APPEND'>, 'path' | 'newBlock' | 'clientName' | 'clientMachine'>,
): void {
  const file = fileAt(replay, op.path);
  if (file.underConstruction) return;
  const writer = { holder: op.clientName, clientMachine: op.clientMachine };
  const last = lastBlockOf(replay, file);
  const isReopened = last && !op.newBlock && !isStriped(file.redundancy) && last.lengthBytes !== file.blockSizeBytes;
  const blocks = isReopened ? [{ ...last, state: StoredBlockState.UNDER_CONSTRUCTION }] : undefined;
  replay.loader.write(file, { writer, from: file.blockCount - 1, blocks });
}

function lastBlockOf({ loader }: EditReplayContext, file: File): BlockRow | undefined {
  return file.blockCount === 0 ? undefined : loader.view.blocks.get(file.id, file.blockCount - 1);
}

function rowsOf(
  { loader, translator }: EditReplayContext,
  file: File,
  blocks: readonly EditOpBlock[],
  isOpen: boolean,
): BlockRow[] {
  const messages = blocks.map(({ id, stamp, lengthBytes }) => ({
    blockId: id,
    genStamp: stamp,
    numBytes: lengthBytes,
  }));
  const rows = translator.blocks(messages, file.redundancy, isOpen);
  for (const { id, stamp } of rows) loader.reserve({ blockId: id, stamp });
  return rows;
}

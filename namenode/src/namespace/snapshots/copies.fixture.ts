import { isFailure } from '@rfs/base/failure';
import * as fc from 'fast-check';
import type { NamespaceCounters } from '../counters.fixture.js';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import {
  AclChange,
  type AllocatedBlock,
  CommandKind,
  type FileBlocks,
  getAclStatus,
  getFileBlocks,
  getFileForWriting,
  getFileInfo,
  getXAttrs,
  InodeFlag,
  type InodeTree,
  liveOrSnapshotTreeAt,
  openFileRow,
  type XAttr,
} from '../index.js';
import { listEntryNames } from '../reads/listing.fixture.js';

const root = testCallerOf('root');
const TARGETS = [{ datanodeUuid: 'dn', storageId: 'DS' }];
/** Snapshots do not keep this information: which files are open, and which directories are snapshottable. */
const TRANSIENT_FLAGS = InodeFlag.UNDER_CONSTRUCTION | InodeFlag.SNAPSHOTTABLE | InodeFlag.MOVED;

const path = fc
  .array(fc.constantFrom('a', 'b', 'c'), { minLength: 1, maxLength: 3 })
  .map((names) => `/${names.join('/')}`);
const top = fc.constantFrom('/a', '/b', '/a/b', '/c');
const name = fc.constantFrom('s', 't', 'u');

/** Changes of everything that a snapshot contains, and of the snapshots themselves. */
export const randomSnapshotTestStep = fc.oneof(
  { weight: 4, arbitrary: fc.record({ op: fc.constant('mkdirs' as const), path }) },
  {
    weight: 8,
    arbitrary: fc.record({ op: fc.constant('write' as const), path, blocks: fc.integer({ min: 0, max: 3 }) }),
  },
  { weight: 3, arbitrary: fc.record({ op: fc.constant('append' as const), path, close: fc.boolean() }) },
  {
    weight: 2,
    arbitrary: fc.record({
      op: fc.constant('truncate' as const),
      path,
      to: fc.constantFrom<number>(0, 100, 200, 50, 150),
    }),
  },
  { weight: 3, arbitrary: fc.record({ op: fc.constant('continue' as const), path, close: fc.boolean() }) },
  { weight: 3, arbitrary: fc.record({ op: fc.constant('recover' as const), path, again: fc.boolean() }) },
  { weight: 2, arbitrary: fc.record({ op: fc.constant('concat' as const), path, source: path }) },
  { weight: 4, arbitrary: fc.record({ op: fc.constant('delete' as const), path }) },
  { weight: 6, arbitrary: fc.record({ op: fc.constant('rename' as const), path, to: path, overwrite: fc.boolean() }) },
  {
    weight: 2,
    arbitrary: fc.record({ op: fc.constant('attributes' as const), path, value: fc.integer({ min: 1, max: 4 }) }),
  },
  { weight: 3, arbitrary: fc.record({ op: fc.constant('allow' as const), path: top }) },
  { weight: 1, arbitrary: fc.record({ op: fc.constant('disallow' as const), path: top }) },
  { weight: 7, arbitrary: fc.record({ op: fc.constant('snapshot' as const), path: top, name }) },
  { weight: 3, arbitrary: fc.record({ op: fc.constant('unsnapshot' as const), path: top, name }) },
  { weight: 1, arbitrary: fc.record({ op: fc.constant('resnapshot' as const), path: top, name, to: name }) },
  { weight: 3, arbitrary: fc.record({ op: fc.constant('purge' as const), limit: fc.integer({ min: 1, max: 6 }) }) },
  { weight: 2, arbitrary: fc.record({ op: fc.constant('restart' as const) }) },
);
export type SnapshotTestStep = typeof randomSnapshotTestStep extends fc.Arbitrary<infer S> ? S : never;

/** Carries out a step. Returns the reply, or the code of the refusal. By default, snapshots never change. */
export function runSnapshotTestStep(
  harness: NamespaceHarness,
  one: SnapshotTestStep,
  captureOpenFiles = true,
): unknown {
  switch (one.op) {
    case 'mkdirs':
      return harness.outcome('root', CommandKind.MKDIRS, { path: one.path, mode: 0o755, createParent: true });
    case 'write':
      return write(harness, one.path, one.blocks);
    case 'append':
      return append(harness, one.path, one.close);
    case 'continue':
      return (
        isBeingWritten(harness, one.path) &&
        addBlocks(harness, { path: one.path, fileId: 0, clientName: 'c' }, 1, one.close)
      );
    case 'truncate':
      return truncate(harness, one.path, one.to);
    case 'recover':
      return recover(harness, one.path, one.again);
    case 'concat':
      return harness.outcome('root', CommandKind.CONCAT, { target: one.path, sources: [one.source] });
    case 'delete':
      return harness.outcome('root', CommandKind.DELETE, { path: one.path, recursive: true });
    case 'rename': {
      const { path: source, to: destination, overwrite } = one;
      return harness.outcome('root', CommandKind.RENAME2, { source, destination, overwrite });
    }
    case 'attributes':
      return setAttributes(harness, one.path, one.value);
    case 'allow':
      return harness.outcome('root', CommandKind.ALLOW_SNAPSHOT, { path: one.path });
    case 'disallow':
      return harness.outcome('root', CommandKind.DISALLOW_SNAPSHOT, { path: one.path });
    case 'snapshot':
      return harness.outcome('root', CommandKind.CREATE_SNAPSHOT, { path: one.path, name: one.name, captureOpenFiles });
    case 'unsnapshot':
      return harness.outcome('root', CommandKind.DELETE_SNAPSHOT, { path: one.path, name: one.name });
    case 'resnapshot': {
      const { path: directory, name: oldName, to: newName } = one;
      return harness.outcome('root', CommandKind.RENAME_SNAPSHOT, { path: directory, oldName, newName });
    }
    case 'purge':
      return harness.outcome('root', CommandKind.PURGE, { limit: one.limit });
    case 'restart':
      return harness.restart();
  }
}

function isBeingWritten({ machine: { tree } }: NamespaceHarness, path: string): boolean {
  const status = getFileInfo(tree, root, path);
  return status !== undefined && !isFailure(status) && openFileRow(tree, status.id)?.recoveryStamp === 0;
}

function setAttributes(harness: NamespaceHarness, path: string, value: number): unknown {
  const entries = [{ scope: 0, type: 0, access: value, name: 'bob' }];
  const change = value === 1 ? AclChange.REMOVE : AclChange.MODIFY;
  harness.outcome('root', CommandKind.CHANGE_ACL, { path, change, entries: value === 1 ? [] : entries });
  const xattr = { path, namespace: 0, name: 'x', value: Uint8Array.of(value), flags: 3, limit: 9 };
  harness.outcome('root', CommandKind.SET_XATTR, xattr);
  harness.outcome('root', CommandKind.SET_PERMISSION, { path, mode: 0o700 + value });
  return harness.outcome('root', CommandKind.SET_REPLICATION, { path, replication: value });
}

function write(harness: NamespaceHarness, at: string, blocks: number): unknown {
  const file = { path: at, fileId: 0, clientName: 'c' };
  const sizes = { mode: 0o644, flags: 3, createParent: true, replication: 2, blockSizeBytes: 100 };
  const made = harness.outcome('root', CommandKind.CREATE, { ...file, ...sizes });
  if (typeof made === 'string') return made;
  return addBlocks(harness, file, blocks, true);
}

/** Adds blocks to an open file, and closes it. */
function addBlocks(
  harness: NamespaceHarness,
  file: { readonly path: string; readonly fileId: number; readonly clientName: string },
  blocks: number,
  close: boolean,
): unknown {
  const open = getFileForWriting(harness.machine.tree, root, file.path, 0);
  if (open === undefined || isFailure(open)) return open;
  let last = open.last && { blockId: open.last.id, stamp: open.last.stamp, lengthBytes: 100 };
  for (let i = 0; i < blocks; i++) {
    const facts = { ...file, previous: last, targets: TARGETS, minimal: last === undefined ? [] : [last] };
    const { id, stamp } = harness.run('root', CommandKind.ADD_BLOCK, facts) as AllocatedBlock;
    last = { blockId: id, stamp, lengthBytes: 100 };
  }
  if (!close) return true;
  return harness.outcome('root', CommandKind.COMPLETE, { ...file, last, minimal: last === undefined ? [] : [last] });
}

function append(harness: NamespaceHarness, at: string, close: boolean): unknown {
  const file = getFileForWriting(harness.machine.tree, root, at, 0);
  if (file === undefined || isFailure(file)) return file;
  const { last } = file;
  const lastBlock = last && { blockId: last.id, stamp: last.stamp, lengthBytes: last.lengthBytes };
  const facts = { storages: TARGETS, lastBlock, sufficientlyReplicated: true };
  const opened = harness.outcome('root', CommandKind.APPEND, { path: at, clientName: 'c', flags: 4, ...facts });
  if (typeof opened === 'string') return opened;
  return addBlocks(harness, { path: at, fileId: 0, clientName: 'c' }, 1, close);
}

function truncate(harness: NamespaceHarness, at: string, newLengthBytes: number): unknown {
  const file = getFileForWriting(harness.machine.tree, root, at, 0);
  if (file === undefined || isFailure(file)) return file;
  const { last } = file;
  const block = last && { blockId: last.id, stamp: last.stamp, lengthBytes: last.lengthBytes };
  const message = { path: at, newLengthBytes, clientName: 'c', storages: TARGETS, block };
  return harness.outcome('root', CommandKind.TRUNCATE, message);
}

/** The recovery of a file's last block ends, as its datanodes say, or another one begins. */
function recover(harness: NamespaceHarness, at: string, again: boolean): unknown {
  const { tree } = harness.machine;
  const file = getFileForWriting(tree, root, at, 0);
  if (file === undefined || isFailure(file) || file.last === undefined) return file;
  const open = openFileRow(tree, file.id);
  if (open === undefined || open.recoveryStamp === 0) return false;
  const inodeId = file.id;
  if (again) return harness.outcome('root', CommandKind.RELEASE_LEASE, { inodeId, minimal: [], reported: [] });
  const { id: blockId, stamp, lengthBytes } = file.last;
  return harness.outcome('root', CommandKind.COMMIT_BLOCK_SYNCHRONIZATION, {
    block: { blockId, stamp, lengthBytes },
    inodeId,
    newStamp: open.recoveryStamp,
    newLengthBytes: open.truncateBytes < 0 ? lengthBytes : open.truncateBytes,
    closeFile: true,
    deleteBlock: false,
    storages: TARGETS,
  });
}

/** Everything that can be read at and below a path, as text. */
export function dumpSubtree(live: InodeTree, at: string, copy: string[] = [], relative = ''): string[] {
  const tree = liveOrSnapshotTreeAt(live, at);
  const status = getFileInfo(tree, root, at);
  if (status === undefined || isFailure(status)) return [...copy, `${relative}: ${status?.message}`];
  const { name: _name, flags, ...rest } = status;
  // The directory of a snapshot has the snapshot's name, and the time of its last renaming.
  const shown = relative === '' ? { ...rest, mtimeMs: 0 } : rest;
  copy.push(`${relative} ${JSON.stringify({ ...shown, flags: flags & ~TRANSIENT_FLAGS })}`);
  const xattrs = getXAttrs(tree, root, at, []) as readonly XAttr[];
  copy.push(`  ${JSON.stringify([getAclStatus(tree, root, at), xattrs.map(({ value }) => value[0])])}`);
  if (status.kind === 2) {
    const { blocks, last } = getFileBlocks(tree, root, at, 0, Number.MAX_SAFE_INTEGER) as FileBlocks;
    // If no byte of the last block is known yet, no range contains it.
    const all = last === undefined || blocks.includes(last) ? blocks : [...blocks, last];
    copy.push(...all.map(({ id, lengthBytes }) => ` block ${id} ${lengthBytes}`));
    return copy;
  }
  const names = listEntryNames(tree, root, at);
  if (!Array.isArray(names)) return [...copy, `${relative}: no listing`];
  for (const name of names) dumpSubtree(live, `${at}/${name}`, copy, `${relative}/${name}`);
  return copy;
}

/** The ids of all blocks in the copies. */
export function blockIdsInSubtreeDumps(copies: Iterable<readonly string[]>): Set<number> {
  const blocks = new Set<number>();
  for (const line of [...copies].flat()) if (line.startsWith(' block ')) blocks.add(Number(line.split(' ')[2]));
  return blocks;
}

/** The directories `/a` and `/b`, each with some content and the snapshot `s`. Hardly any directory stays in memory. */
export function harnessWithTwoSnapshots(counters?: NamespaceCounters): NamespaceHarness {
  const harness = NamespaceHarness.made({ maxCachedDirectories: 3 });
  if (counters !== undefined) harness.aged(counters);
  for (const path of ['/a', '/b'] as const) {
    runSnapshotTestStep(harness, { op: 'mkdirs', path });
    runSnapshotTestStep(harness, { op: 'allow', path });
    runSnapshotTestStep(harness, { op: 'mkdirs', path: `${path}/a/b` });
    runSnapshotTestStep(harness, { op: 'write', path: `${path}/b`, blocks: 1 });
    runSnapshotTestStep(harness, { op: 'snapshot', path, name: 's' });
  }
  return harness;
}

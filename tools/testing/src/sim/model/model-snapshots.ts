import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { type ModelCaller, mayTraverse } from './model-access.js';
import { REFUSED_OUTCOME } from './model-blocks.js';
import type { ModelInode, ModelSnapshot } from './model-files.js';
import { resolveModelPath } from './model-path.js';
import { anySnapshotExists, deleteModelSnapshot } from './model-snapshot-only.js';

type FlushedBlock = NonNullable<CommandMessage<typeof CommandKind.CREATE_SNAPSHOT>['flushed']>['blocks'][number];

/** The name of the directory that contains a directory's snapshots. */
export const DOT_SNAPSHOT = '.snapshot';

/** The snapshots of all directories. */
export class ModelSnapshots {
  /** The snapshottable directories with their snapshots, the oldest first. */
  private readonly roots = new Map<ModelInode, ModelSnapshot[]>();
  private readonly deleted: ModelSnapshot[] = [];
  /** All snapshots that were ever taken, the oldest first, and whether they certainly keep old extended attributes. */
  private readonly keepsXAttrs = new Map<ModelSnapshot, boolean>();
  private readonly retainedRoot: ModelInode;

  constructor(retainedRoot: ModelInode) {
    this.retainedRoot = retainedRoot;
  }

  /** Carries out a command about snapshots. Returns the outcome; undefined for other commands. */
  change(
    root: ModelInode,
    caller: ModelCaller,
    kind: CommandKind,
    message: unknown,
    actual: string,
  ): string | undefined {
    switch (kind) {
      case CommandKind.ALLOW_SNAPSHOT:
        return this.allow(root, caller, message as CommandMessage<typeof kind>);
      case CommandKind.CREATE_SNAPSHOT: {
        const { path, name, captureOpenFiles, maxKeptXAttrBytes, flushed } = message as CommandMessage<typeof kind>;
        const top = this.ownTop(root, caller, path);
        if (top === undefined || this.find(top, name) !== undefined) return REFUSED_OUTCOME;
        if (!caller.superuser && maxKeptXAttrBytes === 0 && this.hasKeptXAttrs(top, actual)) return REFUSED_OUTCOME;
        for (const each of flushed?.blocks ?? []) recordFlushedLength(top, each);
        const snapshot = snapshotOf(top, name, captureOpenFiles === true);
        this.roots.get(top)!.push(snapshot);
        this.keepsXAttrs.set(snapshot, false);
        return 'true';
      }
      case CommandKind.RENAME_SNAPSHOT: {
        const { path, oldName, newName } = message as CommandMessage<typeof kind>;
        const top = this.ownTop(root, caller, path);
        const found = top && this.find(top, oldName);
        if (found === undefined || (newName !== oldName && this.find(top!, newName) !== undefined))
          return REFUSED_OUTCOME;
        found.name = newName;
        return 'true';
      }
      case CommandKind.DELETE_SNAPSHOT: {
        const { path, name } = message as CommandMessage<typeof kind>;
        const top = this.ownTop(root, caller, path);
        const found = top && this.find(top, name);
        if (found === undefined) return REFUSED_OUTCOME;
        deleteModelSnapshot([root, this.retainedRoot], found);
        this.deleted.push(found);
        this.roots.set(
          top!,
          this.roots.get(top!)!.filter((other) => other !== found),
        );
        return 'true';
      }
      default:
        return undefined;
    }
  }

  /** The extended attributes of the node were replaced. The newest snapshot that has the node keeps the old ones. */
  keepXAttrsOf({ id }: ModelInode): void {
    const newest = [...this.keepsXAttrs.keys()].findLast(({ top, inodes }) => top.id === id || inodes.has(id));
    if (newest !== undefined) this.keepsXAttrs.set(newest, true);
  }

  /**
   * The purge determines when the attributes of deleted inodes begin to count, and when those of deleted snapshots stop. So
   * unless a snapshot certainly keeps some, both outcomes are right for a directory that has or had snapshots.
   */
  private hasKeptXAttrs(top: ModelInode, actual: string): boolean {
    if (actual === REFUSED_OUTCOME) return [...this.keepsXAttrs.keys()].some((each) => each.top.id === top.id);
    return this.roots.get(top)!.some((each) => this.keepsXAttrs.get(each));
  }

  /** The content of a snapshot. */
  find(top: ModelInode, name: string): ModelSnapshot | undefined {
    return this.roots.get(top)?.find((snapshot) => snapshot.name === name);
  }

  /** Returns true when a snapshot has the block. */
  readonly hasBlock = (id: number): boolean => this.some(({ blocks }) => blocks.has(id));

  /** Returns true when a snapshot has the file. */
  hasFile({ id }: ModelInode): boolean {
    return this.some(({ inodes }) => inodes.has(id));
  }

  /** Returns true when a deleted snapshot had the file. The namenode may not have removed everything of it yet. */
  hadFile({ id }: ModelInode): boolean {
    return this.deleted.some(({ inodes }) => inodes.has(id));
  }

  private some(has: (snapshot: ModelSnapshot) => boolean): boolean {
    for (const snapshots of this.roots.values()) if (snapshots.some(has)) return true;
    return false;
  }

  /** Returns true when the node is, or contains, a directory with snapshots. It cannot be deleted or moved. */
  hold(node: ModelInode | undefined): boolean {
    return this.below(node).some((top) => this.roots.get(top)!.length > 0);
  }

  /** Returns true when a move would put one snapshottable directory into another. */
  nest(moved: ModelInode, parent: ModelInode): boolean {
    return this.below(moved).length > 0 && this.above(parent) !== undefined;
  }

  /** The node was deleted. */
  forget(node: ModelInode): void {
    for (const top of this.below(node)) this.roots.delete(top);
  }

  /** Returns true when quotas of `common`, which contains both ends of a move, need room for what is moved. */
  readonly countsTwice = (common: ModelInode, parent: ModelInode): boolean => {
    const top = this.above(parent);
    if (top === undefined || this.roots.get(top)!.length === 0) return false;
    return isWithin(top, common) || anySnapshotExists(common.seen);
  };

  private allow(root: ModelInode, caller: ModelCaller, m: CommandMessage<typeof CommandKind.ALLOW_SNAPSHOT>): string {
    const to = resolveModelPath(root, m.path);
    const { last } = to;
    if (!caller.superuser || !mayTraverse(caller, to) || last?.children === undefined) return REFUSED_OUTCOME;
    if (this.roots.has(last)) return 'true';
    if (this.below(last).length > 0 || this.above(last) !== undefined) return REFUSED_OUTCOME;
    this.roots.set(last, []);
    return 'true';
  }

  /** The snapshottable directory at the path, if it belongs to the caller. */
  private ownTop(root: ModelInode, caller: ModelCaller, path: string): ModelInode | undefined {
    const to = resolveModelPath(root, path);
    const { last } = to;
    if (!mayTraverse(caller, to) || last === undefined || !this.roots.has(last)) return undefined;
    return caller.superuser || last.owner === caller.user ? last : undefined;
  }

  private below(node: ModelInode | undefined): ModelInode[] {
    return node === undefined ? [] : [...this.roots.keys()].filter((top) => isWithin(top, node));
  }

  /** The snapshottable directory that is, or contains, this one. */
  private above(node: ModelInode): ModelInode | undefined {
    return [...this.roots.keys()].find((top) => isWithin(node, top));
  }
}

/** The snapshots that follow the writer of this file see what has been written. They stop when it is closed. */
export function updateOpenFileSnapshots(file: ModelInode): void {
  for (const copy of file.followers.values()) {
    Object.assign(copy, { mtimeMs: file.mtimeMs, blocks: file.blocks.map((block) => ({ ...block })) });
  }
  if (file.holder === undefined) freezeOpenFileSnapshots(file);
}

/** No snapshot follows the writer of this file any more. */
export function freezeOpenFileSnapshots(file: ModelInode): void {
  for (const snapshot of file.followers.keys()) for (const { id } of file.blocks) snapshot.blocks.add(id);
  file.followers.clear();
}

/** A datanode has told the leader this length. It counts if the block is still being written by the same pipeline. */
function recordFlushedLength(node: ModelInode, flushed: FlushedBlock): void {
  const { blockId, stamp, lengthBytes = 0 } = flushed.block;
  const last = node.blocks.at(-1);
  const isOpen = last?.state === 'open' || last?.state === 'recovering';
  if (isOpen && last.id === blockId && last.stamp === stamp && node.cutTo < 0)
    last.lengthBytes = Math.max(last.lengthBytes, lengthBytes);
  for (const child of node.children?.values() ?? []) recordFlushedLength(child, flushed);
}

function snapshotOf(top: ModelInode, name: string, capturesOpenFiles: boolean): ModelSnapshot {
  const inodes = new Set<number>();
  const snapshot: ModelSnapshot = { name, top: copyOf(top), inodes, blocks: new Set(), isDeleted: false };
  const mark = (node: ModelInode, copy: ModelInode): void => {
    for (const [childName, child] of node.children ?? []) {
      const childCopy = copy.children!.get(childName)!;
      child.seen = new Set([...child.seen, snapshot]);
      inodes.add(child.id);
      child.followers.set(snapshot, childCopy);
      if (child.holder === undefined || capturesOpenFiles) freezeOpenFileSnapshots(child);
      mark(child, childCopy);
    }
  };
  mark(top, snapshot.top);
  return snapshot;
}

function copyOf(node: ModelInode): ModelInode {
  const children = node.children && new Map([...node.children].map(([name, child]) => [name, copyOf(child)]));
  return { ...node, blocks: node.blocks.map((block) => ({ ...block })), children, excessBytes: 0 };
}

function isWithin(node: ModelInode, top: ModelInode): boolean {
  for (let at: ModelInode | undefined = node; at !== undefined; at = at.parent) if (at === top) return true;
  return false;
}

import { type Directory, type Inode, InodeKind } from '../inodes/inode.js';
import { snapshotOnlyLength, snapshotOnlySpace } from '../inodes/usage.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { mayAccess } from '../permissions/permissions.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import type { InodeTree } from '../tree/tree.js';
import { type SubtreeSpaceUsage, spaceOfInode } from './space-usage.js';

/** A directory whose entries are being added up. */
interface Frame {
  readonly directory: Directory;
  readonly sums: { -readonly [Key in keyof SubtreeSpaceUsage]: number };
  /** Child directories that have been read, but not added. */
  readonly pending: Directory[];
  /** The last entry that was read; undefined when there are no more. */
  after: string | undefined;
  isPartial: boolean;
}

/**
 * The totals of a tree without the content of the directories that a caller may not read. The stored totals include
 * that content, whose size could be derived by subtraction. HDFS refuses getContentSummary in this case. As in
 * getContentSummary, the bytes include what only snapshots retain.
 *
 * The scan reads only directories that have child directories, and nothing for a superuser.
 */
export class CallerReadableUsage {
  private readonly tree: InodeTree;
  private readonly caller: Caller;
  private readonly stack: Frame[] = [];
  /** The totals of the directories with something unreadable below them, by inode id. */
  private readonly partial = new Map<number, SubtreeSpaceUsage>();

  constructor(tree: InodeTree, caller: Caller, top: Inode) {
    this.tree = tree;
    this.caller = caller;
    if (!caller.superuser && top.kind === InodeKind.DIRECTORY && this.mayRead(top)) this.enter(top);
  }

  /** Reads about `budget` entries. Returns true when the totals are known. */
  step(budget: number): boolean {
    for (let left = budget; left > 0; left--) {
      const frame = this.stack.at(-1);
      if (frame === undefined) break;
      const child = frame.pending.pop();
      if (child !== undefined) this.visit(frame, child);
      else if (frame.after !== undefined) left -= this.read(frame, frame.after, left);
      else this.leave(frame);
    }
    return this.stack.length === 0;
  }

  /**
   * The totals of an inode of the tree, after the last step. Undefined for a directory that the caller may not read.
   */
  of(inode: Inode): SubtreeSpaceUsage | undefined {
    if (inode.kind !== InodeKind.DIRECTORY) return spaceOfInode(inode);
    if (!this.mayRead(inode)) return undefined;
    const space = this.partial.get(inode.id) ?? this.storedTotals(inode);
    const copies = this.copiesBelow(inode);
    return copies === 0 ? space : { ...space, directories: space.directories - copies };
  }

  /** The shared directories in a directory. */
  sharedIn({ id }: Directory): Directory[] {
    const { tree } = this;
    const shared = tree.isSnapshot ? undefined : tree.federation?.shared.get(id);
    return [...(shared?.children.values() ?? [])].flatMap(
      (child) => (tree.byId(child.id) as Directory | undefined) ?? [],
    );
  }

  /** True if the totals of an inode exclude unreadable content. */
  isPartial(inode: Inode): boolean {
    return this.partial.has(inode.id);
  }

  /**
   * The number of shared directories below a directory that another nameservice counts. Excluding them makes the totals
   * of all nameservices add up.
   */
  private copiesBelow(directory: Directory): number {
    const { federation } = this.tree;
    if (federation === undefined) return 0;
    const copiesAt = (child: Directory): number =>
      Number(federation.isCopy(child.id)) + (this.mayRead(child) ? this.copiesBelow(child) : 0);
    return this.sharedIn(directory).reduce((sum, child) => sum + copiesAt(child), 0);
  }

  private mayRead(directory: Directory): boolean {
    return mayAccess(this.tree, this.caller, directory, Access.READ_EXECUTE);
  }

  private storedTotals(directory: Directory): SubtreeSpaceUsage {
    const sums = this.snapshotOnly(directory, 1);
    add(sums, spaceOfInode(directory));
    return sums;
  }

  /** The bytes below a directory that only snapshots retain. A directory in a snapshot has none. */
  private snapshotOnly(directory: Directory, sign: 1 | -1): Frame['sums'] {
    const none = { lengthBytes: 0, spaceBytes: 0, files: 0, directories: 0 };
    if (this.tree.isSnapshot) return none;
    return {
      ...none,
      lengthBytes: sign * snapshotOnlyLength(directory),
      spaceBytes: sign * snapshotOnlySpace(directory),
    };
  }

  private enter(directory: Directory): void {
    const sums = this.snapshotOnly(directory, 1);
    this.stack.push({ directory, sums, pending: [], after: '', isPartial: false });
  }

  private visit(frame: Frame, child: Directory): void {
    frame.sums.directories++;
    // The frame began with the retained bytes of all its children. Those of a readable child are added with its totals.
    add(frame.sums, this.snapshotOnly(child, -1));
    if (!this.mayRead(child)) frame.isPartial = true;
    // The totals of a snapshot's directories may be newer than the snapshot.
    else if (child.directoryCount > 0 || this.tree.isSnapshot) this.enter(child);
    else add(frame.sums, this.storedTotals(child));
  }

  /** Reads up to `budget` more entries. Returns their number. */
  private read(frame: Frame, after: string, budget: number): number {
    const { tree } = this;
    const { directory } = frame;
    let seen = 0;
    frame.after = undefined;
    tree.store.range(
      directoryScanStartKey(tree.keys, directory.id, after),
      tree.keys.to(TablePrefix.ENTRIES, directory.id),
      (key, value) => {
        const inode = tree.peek(directory, value[0] === InodeKind.DIRECTORY ? entryNameInRowKey(key) : '', value);
        if (inode.kind === InodeKind.DIRECTORY) frame.pending.push(inode);
        else add(frame.sums, spaceOfInode(inode));
        if (++seen === budget) frame.after = entryNameInRowKey(key);
        return seen < budget;
      },
    );
    return seen;
  }

  private leave({ directory, sums, isPartial }: Frame): void {
    this.stack.pop();
    if (isPartial) this.partial.set(directory.id, sums);
    const parent = this.stack.at(-1);
    if (parent === undefined) return;
    add(parent.sums, sums);
    parent.isPartial ||= isPartial;
  }
}

function add(sums: Frame['sums'], space: SubtreeSpaceUsage): void {
  sums.lengthBytes += space.lengthBytes;
  sums.spaceBytes += space.spaceBytes;
  sums.files += space.files;
  sums.directories += space.directories;
}

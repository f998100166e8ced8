import { ByteReader } from '@rfs/base/bytes';
import { type Directory, type Inode, InodeKind } from '../inodes/inode.js';
import { storagePolicyOf } from '../inodes/storage-policies.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { mayAccess } from '../permissions/permissions.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import { entryNameInRowKey, MAX_ROW_KEY_NAME_BYTES, ROW_KEY_NAME_OFFSET, TablePrefix } from '../rows/keys.js';
import { decodeInode } from '../rows/records.js';
import type { InodeTree } from '../tree/tree.js';

const SLASH = 0x2f;
/** Enough for the longest path that can be created. Deeper trees, made by moving directories, enlarge the buffer. */
const PATH_BYTES = 32_768;
/** In a directory with child directories, this many entries are read at a time. */
const PAGE = 256;

/** A directory entry that was read ahead of its visit. */
interface Found {
  readonly inode: Inode;
  readonly name: Buffer;
}

/** A directory whose entries are being visited. */
interface WalkedDirectory {
  readonly directory: Directory;
  /** The directory's path; empty for the root. */
  readonly path: string;
  readonly depth: number;
  /** Where the names of the directory's entries start in the path buffer. */
  readonly nameAt: number;
  readonly policy: number;
  /** True if the directory has no child directories, so that its entries can be visited as they are read. */
  readonly flat: boolean;
  /** The last entry that was read. */
  after: string | undefined;
  ended: boolean;
  page: Found[];
  next: number;
  /** Child directories that were visited, but whose entries were not. Usually there is one at most. */
  readonly waiting: Found[];
}

/**
 * Visits an inode and everything below it that the caller may list, sorted by the bytes of the paths. So `/a-b` comes
 * before `/a/b`, because "-" is less than "/". While an entry is visited, the fields describe its location. The store
 * must not change in between, so the tree must be over a store snapshot.
 */
export class TreeWalk {
  /** The path of the entry is in the first `end` bytes, and its name starts at `nameAt`. */
  bytes = Buffer.alloc(PATH_BYTES);
  end = 0;
  nameAt = 0;
  /** The path of the directory above; null for the root. */
  parent: string | null = null;
  /** The number of names in the path. */
  depth = 0;
  /** The id of the storage policy in effect for the entry; 0 when none is set for it or above it. */
  policy = 0;
  private readonly tree: InodeTree;
  private readonly caller: Caller;
  private readonly visit: (inode: Inode) => void;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly stack: WalkedDirectory[] = [];
  private top: Inode | undefined;

  /** `path` is the absolute path of `top`, which the caller may read. */
  constructor(tree: InodeTree, caller: Caller, top: Inode, path: string, visit: (inode: Inode) => void) {
    this.tree = tree;
    this.caller = caller;
    this.visit = visit;
    this.top = top;
    const names = path.split('/').filter((name) => name !== '');
    this.depth = names.length;
    this.parent = names.length === 0 ? null : `/${names.slice(0, -1).join('/')}`;
    this.end = this.bytes.write(`/${names.join('/')}`);
    this.nameAt = names.length === 0 ? 1 : this.end - Buffer.byteLength(names.at(-1) as string);
    this.policy = storagePolicyOf(top);
  }

  /** Visits about `budget` entries. Returns true when there are no more. */
  step(budget: number): boolean {
    let left = budget;
    if (this.top !== undefined) {
      const { top } = this;
      this.top = undefined;
      this.visit(top);
      if (top.kind === InodeKind.DIRECTORY) this.enter(top);
      left--;
    }
    while (left > 0) {
      const walked = this.stack.at(-1);
      if (walked === undefined) return true;
      left -= walked.flat ? this.stream(walked, left) : this.advance(walked);
    }
    return false;
  }

  /** Opens the directory that was visited last, if the caller may list it. */
  private enter(directory: Directory): void {
    if (directory.childCount === 0) return;
    if (!mayAccess(this.tree, this.caller, directory, Access.READ_EXECUTE)) return;
    const isRoot = this.depth === 0;
    const nameAt = isRoot ? 1 : this.end + 1;
    if (nameAt + MAX_ROW_KEY_NAME_BYTES > this.bytes.length) {
      const longer = Buffer.alloc(this.bytes.length * 2);
      this.bytes.copy(longer);
      this.bytes = longer;
    }
    this.bytes[nameAt - 1] = SLASH;
    this.stack.push({
      directory,
      path: isRoot ? '' : this.bytes.toString('utf8', 0, this.end),
      depth: this.depth,
      nameAt,
      policy: this.policy,
      // The totals of a snapshot's directories may be newer than the snapshot.
      flat: directory.directoryCount === 0 && !this.tree.isSnapshot,
      after: undefined,
      ended: false,
      page: [],
      next: 0,
      waiting: [],
    });
  }

  /** Visits up to `budget` entries of a directory without child directories. Returns their number. */
  private stream(walked: WalkedDirectory, budget: number): number {
    let seen = 0;
    // PERF: only access policies need the name of a file as a string.
    const needsNames = this.tree.authorizer !== undefined && !this.caller.superuser;
    this.locate(walked);
    this.range(walked, (key, value) => {
      this.show(walked, this.decode(walked, needsNames ? entryNameInRowKey(key) : '', value), key, ROW_KEY_NAME_OFFSET);
      if (++seen < budget) return true;
      walked.after = this.bytes.toString('utf8', this.nameAt, this.end);
      return false;
    });
    if (seen < budget) this.stack.pop();
    return seen;
  }

  /** Visits the next entry, or opens the directory whose entries come next. Returns the number of visited entries. */
  private advance(walked: WalkedDirectory): number {
    if (walked.next === walked.page.length && !walked.ended) this.readPage(walked);
    const next = walked.page[walked.next];
    const waiting = walked.waiting.at(-1);
    if (waiting !== undefined && (next === undefined || !isBetween(waiting.name, next.name))) {
      walked.waiting.pop();
      this.locate(walked);
      this.place(walked, waiting.inode, waiting.name, 0);
      this.enter(waiting.inode as Directory);
      return 0;
    }
    if (next === undefined) {
      this.stack.pop();
      return 0;
    }
    walked.next++;
    this.locate(walked);
    this.show(walked, next.inode, next.name, 0);
    if (next.inode.kind === InodeKind.DIRECTORY) walked.waiting.push(next);
    return 1;
  }

  private readPage(walked: WalkedDirectory): void {
    walked.page = [];
    walked.next = 0;
    this.range(walked, (key, value) => {
      const name = Buffer.from(key.subarray(ROW_KEY_NAME_OFFSET));
      walked.after = name.toString();
      walked.page.push({ inode: this.decode(walked, walked.after, value), name });
      return walked.page.length < PAGE;
    });
    walked.ended = walked.page.length < PAGE;
  }

  private range(walked: WalkedDirectory, visit: (key: Uint8Array, value: Uint8Array) => boolean): void {
    const { store, keys } = this.tree;
    const { id } = walked.directory;
    store.range(directoryScanStartKey(keys, id, walked.after), keys.to(TablePrefix.ENTRIES, id), visit);
  }

  private decode({ directory }: WalkedDirectory, name: string, value: Uint8Array): Inode {
    this.reader.reset(value);
    return decodeInode(this.reader, directory, name);
  }

  private locate({ path, depth, nameAt }: WalkedDirectory): void {
    this.parent = path === '' ? '/' : path;
    this.depth = depth + 1;
    this.nameAt = nameAt;
  }

  private show(walked: WalkedDirectory, inode: Inode, name: Uint8Array, from: number): void {
    this.place(walked, inode, name, from);
    this.visit(inode);
  }

  private place({ nameAt, policy }: WalkedDirectory, inode: Inode, name: Uint8Array, from: number): void {
    const { bytes } = this;
    let end = nameAt;
    // PERF: names are short, and for those a loop takes less time than a call of `set`.
    for (let at = from; at < name.length; at++) bytes[end++] = name[at] as number;
    this.end = end;
    const own = inode.kind === InodeKind.SYMLINK ? 0 : inode.storagePolicy;
    this.policy = own === 0 ? policy : own;
  }
}

/** Whether the entry `name` comes between the directory `directory` and its entries, as "a-b" between "a" and "a/". */
function isBetween(walked: Buffer, name: Buffer): boolean {
  return (name[walked.length] ?? SLASH) < SLASH && walked.equals(name.subarray(0, walked.length));
}

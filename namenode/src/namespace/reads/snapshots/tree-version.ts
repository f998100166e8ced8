import { ByteReader } from '@rfs/base/bytes';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import type { StoreReader } from '@rfs/base/store';
import { type Directory, type File, type Inode, InodeFlag, InodeKind } from '../../inodes/inode.js';
import { RowKeyBuilder, TablePrefix } from '../../rows/keys.js';
import { decodeInode, decodeInodeId } from '../../rows/records.js';
import { blockIdInRow } from '../../snapshots/row-versions.js';
import type { Snapshot } from '../../snapshots/snapshot-manager.js';
import { StoreViewAtSnapshot } from '../../snapshots/snapshot-rows.js';
import type { InodeTree } from '../../tree/tree.js';

/** The names from the top of a comparison down to an inode. */
export type RelativePathComponents = readonly string[];

const TOP: RelativePathComponents = [];
const HIGHEST_ID = Number.MAX_SAFE_INTEGER - 1;
/** The memory of a cached path without its names, which take 8 bytes each. */
const PATH_BYTES = 128;
/** The key of the root's own row. */
const ROOT_PLACE = { parent: 0, name: '' };

/** The name and the inode of a directory entry. */
export interface NamedInode {
  readonly name: string;
  readonly id: number;
}

/**
 * The tree below one directory, in the state of a snapshot or in the current state. A comparison reads each side
 * through this class.
 */
export class TreeAtSnapshot {
  readonly rows: StoreReader;
  /** An estimate of the memory that the cached paths below the top take. */
  pathBytes = 0;
  private readonly keys = new RowKeyBuilder();
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly top: number;
  private readonly snapshot: Snapshot | undefined;
  private readonly paths = new Map<number, RelativePathComponents | null>();

  /** Paths start at the inode `top`. Without `snapshot`, this is the current state. */
  constructor(store: StoreReader, top: number, snapshot: Snapshot | undefined) {
    this.rows = snapshot === undefined ? store : new StoreViewAtSnapshot(store, snapshot);
    this.top = top;
    this.snapshot = snapshot;
    this.paths.set(top, TOP);
  }

  /** Sets which rows are kept for this snapshot or later ones, when that is known: see `StoreViewAtSnapshot.keptRows`. */
  loadVersions(rows: ReadonlyMap<string, number>): void {
    if (this.rows instanceof StoreViewAtSnapshot) this.rows.keptRows = rows;
  }

  /** The highest inode id at that time. */
  get lastInodeId(): number {
    return this.snapshot?.lastInodeId ?? HIGHEST_ID;
  }

  /** The inode of an entry; undefined when there is none. */
  idAt(parent: number, name: string): number | undefined {
    const row = this.rows.get(this.keys.entry(parent, name));
    if (row === undefined) return undefined;
    this.reader.reset(row);
    return decodeInodeId(this.reader);
  }

  /** The parent and name of the inode; undefined if it did not exist. */
  entryOf(id: number): { readonly parent: number; readonly name: string } | undefined {
    const row = this.rows.get(this.keys.ofInode(TablePrefix.INODES, id));
    if (row === undefined) return undefined;
    this.reader.reset(row);
    const parent = this.reader.id64();
    const name = this.reader.utf8(this.reader.remaining);
    return this.idAt(parent, name) === id ? { parent, name } : undefined;
  }

  /** The inode with this id, without its parent; undefined when it did not exist. */
  inode(id: number): Inode | undefined {
    if (id === this.snapshot?.root) return this.decode(this.snapshot.row);
    const place = id === ROOT_INODE_ID ? ROOT_PLACE : this.entryOf(id);
    const row = place && this.rows.get(this.keys.entry(place.parent, place.name));
    return row && this.decode(row);
  }

  /** The inode's row in the table of access control lists or of extended attributes; undefined when it has none. */
  rowOf(table: number, id: number, { flags }: Inode): Uint8Array | undefined {
    const flag = table === TablePrefix.ACLS ? InodeFlag.HAS_ACL : InodeFlag.HAS_XATTRS;
    return (flags & flag) === 0 ? undefined : this.rows.get(this.keys.ofInode(table, id));
  }

  /** The id of a file's last block; undefined when it has none. */
  lastBlockOf({ id, blockCount }: File): number | undefined {
    return blockCount === 0 ? undefined : blockIdInRow(this.rows.get(this.keys.block(id, blockCount - 1)));
  }

  /** The path from the top to the inode; undefined when the inode is not below the top. */
  pathOf(id: number): RelativePathComponents | undefined {
    const unknown: NamedInode[] = [];
    let at = id;
    let path = this.paths.get(at);
    // This does not use recursion, because a tree may have any depth.
    while (path === undefined) {
      const place = this.entryOf(at);
      if (place === undefined || at === this.snapshot?.root) path = null;
      unknown.push({ id: at, name: place?.name ?? '' });
      if (path === null || place === undefined) break;
      at = place.parent;
      path = this.paths.get(at);
    }
    for (let next = unknown.pop(); next !== undefined; next = unknown.pop()) {
      path = path ? [...path, next.name] : null;
      this.paths.set(next.id, path);
      if (path !== null) this.pathBytes += PATH_BYTES + 8 * path.length;
    }
    return path ?? undefined;
  }

  /** True for the top, and for a file or a link below it. Unlike `pathOf`, this takes no memory for each file. */
  contains(id: number): boolean {
    if (id === this.top) return true;
    const place = this.entryOf(id);
    return place !== undefined && this.pathOf(place.parent) !== undefined;
  }

  private decode(row: Uint8Array): Inode {
    this.reader.reset(row);
    return decodeInode(this.reader, null, '');
  }
}

/**
 * The path that an inode has in a snapshot, relative to the snapshot's directory (`/a/b`); undefined when the snapshot
 * does not contain the inode.
 */
export function pathInSnapshot(tree: InodeTree, snapshot: Snapshot, id: number): string | undefined {
  const names = new TreeAtSnapshot(tree.store, snapshot.root, snapshot).pathOf(id);
  return names?.map((name) => `/${name}`).join('');
}

export function isDirectory(inode: Inode | undefined): inode is Directory {
  return inode?.kind === InodeKind.DIRECTORY;
}

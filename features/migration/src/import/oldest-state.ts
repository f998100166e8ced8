import { ROOT_INODE_ID } from '@rfs/base/ids';
import {
  BulkTreeWriter,
  type Directory,
  type ImportedInodeState,
  InodeKind,
  type NamespaceImportLoader,
  RETAINED_DELETIONS_ROOT_ID,
  RETAINED_DELETIONS_ROOT_NAME,
} from '@rfs/namenode/namespace';
import type { ImageTree, InodeLocationSpan } from './image-tree.js';

/** A directory whose entries are being written. */
interface Frame {
  readonly directory: Directory;
  readonly name: string;
  /** The positions of the entries that are still to be written, the next one last. */
  readonly waiting: number[];
  readonly names: Set<string>;
}

/**
 * An inode's placement before the first snapshot. If undefined, the inode is parked: kept below the root of retained
 * inodes, which no snapshot sees, until a state contains it.
 */
export function oldestInodeLocation(placements: readonly InodeLocationSpan[]): InodeLocationSpan | undefined {
  const [first] = placements;
  return placements.length === 1 && first?.after === -1 ? first : undefined;
}

/** The name of a parked inode. */
export function temporaryInodeName(id: number): string {
  return String(id);
}

/**
 * Writes each inode of the image as its oldest snapshot has it. Without snapshots, that is the whole import. Yields twice for
 * each inode, and a transaction may end there.
 */
export function* importOldestSnapshotState(tree: ImageTree, loader: NamespaceImportLoader): Generator<void, void> {
  const state = new OldestState(tree, loader);
  const root = state.read(tree.positionOf(ROOT_INODE_ID)).state;
  if (root.kind !== InodeKind.DIRECTORY)
    throw tree.image.inodes.damagedAt(tree.positionOf(root.id), 'is not a directory');
  yield* state.writeEntries('', root);
  const { owner, group, mtimeMs } = root;
  if (tree.placements.size > 0)
    yield* state.writeEntries(RETAINED_DELETIONS_ROOT_NAME, {
      kind: root.kind,
      id: RETAINED_DELETIONS_ROOT_ID,
      mode: 0,
      owner,
      group,
      mtimeMs,
    });
  yield* state.writeIndex();
}

class OldestState {
  private readonly tree: ImageTree;
  private readonly loader: NamespaceImportLoader;
  private readonly rows: BulkTreeWriter;
  /** For each directory, the positions of the inodes with placements that begin in it. */
  private readonly placed = new Map<number, number[]>();
  /** 1 for each position whose entry is written. */
  private readonly reached: Uint8Array;

  constructor(tree: ImageTree, loader: NamespaceImportLoader) {
    this.tree = tree;
    this.loader = loader;
    this.rows = new BulkTreeWriter(loader.view);
    this.reached = new Uint8Array(tree.image.inodes.count);
    for (const [id, placements] of tree.placements) {
      const directory = oldestInodeLocation(placements)?.directory ?? RETAINED_DELETIONS_ROOT_ID;
      const positions = this.placed.get(directory) ?? [];
      positions.push(tree.positionOf(id));
      this.placed.set(directory, positions);
    }
  }

  read(position: number): { parent: number; name: string; state: ImportedInodeState } {
    const { tree } = this;
    const present = tree.read(position);
    const { id } = present.state;
    const state = tree.versions.get(id)?.[0]?.state ?? present.state;
    const parent = tree.parentOf(position);
    if (parent !== undefined) return { parent, name: present.name, state };
    const first = oldestInodeLocation(tree.placements.get(id) ?? []);
    return {
      parent: first?.directory ?? RETAINED_DELETIONS_ROOT_ID,
      name: first?.name ?? temporaryInodeName(id),
      state,
    };
  }

  /** Goes depth first, because the row of a directory has the totals of all below it. */
  *writeEntries(rootName: string, root: ImportedInodeState): Generator<void, void> {
    const { rows, tree } = this;
    const frames = [this.open(rootName, root, tree.image.inodes.positionOf(root.id))];
    for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
      const position = frame.waiting.pop();
      if (position === undefined) {
        frames.pop();
        const above = frames.at(-1);
        if (above === undefined) rows.addRoot(frame.name, frame.directory);
        else rows.add(above.directory, frame.name, frame.directory);
        continue;
      }
      const { name, state } = this.read(position);
      if (frame.names.has(name)) throw tree.image.inodes.damagedAt(position, 'has a duplicate name in its directory');
      frame.names.add(name);
      this.reached[position] = 1;
      if (state.kind === InodeKind.DIRECTORY) frames.push(this.open(name, state, position));
      else rows.add(frame.directory, name, rows.inode(state));
      yield;
    }
  }

  *writeIndex(): Generator<void, void> {
    for (let position = 0; position < this.reached.length; position++) {
      if (this.reached[position] === 0) continue;
      const { parent, name, state } = this.read(position);
      const blocks = state.kind === InodeKind.FILE ? state.blocks : [];
      this.rows.index(state.id, parent, name, blocks);
      for (const { id, stamp } of blocks) this.loader.reserve({ blockId: id, stamp });
      yield;
    }
    this.rows.finish();
  }

  private open(name: string, state: ImportedInodeState, position: number): Frame {
    const children = position < 0 ? [] : this.tree.childrenAt(position);
    const waiting = children.concat(this.placed.get(state.id) ?? []).reverse();
    return { directory: this.rows.inode(state) as Directory, name, waiting, names: new Set() };
  }
}

import { idToText } from '@rfs/base/ids';
import {
  type Caller,
  InodeKind,
  listSnapshottable,
  pathInSnapshot,
  pathOf,
  type Snapshot,
  snapshotPathOf,
} from '../../namespace/index.js';
import type { CorruptFiles } from '../corrupt-files.js';
import type { FsckDeps } from './deps.js';

/** The number of slots of the block map that one step checks. It takes well under a millisecond. */
const SLOTS_PER_STEP = 20_000;
/** The number of missing blocks handled in one step. Each needs a lookup of its file in the namespace. */
const OWNERS_AT_ONCE = 100;
/** The number of snapshots that one step looks into. */
const SNAPSHOTS_AT_ONCE = 100;

export type CorruptListDeps = Pick<FsckDeps, 'machine' | 'blocks' | 'config'>;

/** A snapshot that may have the file of a missing block. `top` is the path of its directory, empty for the root. */
interface Place {
  readonly top: string;
  readonly snapshot: Snapshot;
  readonly owner: number;
  readonly block: number;
}

/** A page of the blocks without any good replica, with their files (NamenodeFsck.listCorruptFileBlocks). */
export class CorruptList {
  private readonly deps: CorruptListDeps;
  private readonly under: string;
  private readonly lines: string[] = [];
  private cookie: string;
  private slot: number;
  private atEnd = false;
  /** The caller on whose behalf snapshots are searched too; undefined if only current files are listed. */
  private readonly searcher: Caller | undefined;
  private readonly places: Place[] = [];

  /** @param cookie the cookie of the previous page; undefined for the first one */
  constructor(deps: CorruptListDeps, under: string, cookie: string | undefined, searcher: Caller | undefined) {
    this.deps = deps;
    this.searcher = searcher;
    this.under = under;
    this.cookie = cookie ?? '0';
    this.slot = /^[0-9]{1,15}$/.test(this.cookie) ? Number(this.cookie) : 0;
  }

  /** Runs one step of the search. Returns true when the page is full or the search has ended. */
  step(): boolean {
    const { blocks, config } = this.deps;
    if (blocks.missingBlocks === 0) return true;
    this.searchPlaces();
    if (this.places.length > 0) return false;
    if (this.atEnd || this.lines.length >= config.corruptFilesLimit) return true;
    let owners = 0;
    const next = blocks.scanMissing(this.slot, SLOTS_PER_STEP, (owner, block) => {
      this.add(owner, block);
      owners++;
      return this.lines.length < config.corruptFilesLimit && owners < OWNERS_AT_ONCE && this.places.length === 0;
    });
    this.slot = next < 0 ? this.slot + SLOTS_PER_STEP : next;
    this.cookie = String(this.slot);
    this.atEnd = next < 0;
    return this.places.length === 0 && (this.atEnd || this.lines.length >= config.corruptFilesLimit);
  }

  get page(): CorruptFiles {
    return { files: this.lines, cookie: this.cookie };
  }

  private add(owner: number, block: number): void {
    const inode = this.deps.machine.tree.byId(owner);
    if (inode?.kind === InodeKind.FILE) {
      const path = pathOf(inode);
      if (isWithin(path, this.under)) this.lines.push(`blk_${idToText(block)}\t${inode.replication}\t${path}`);
    }
    if (this.searcher !== undefined) this.addPlaces(this.searcher, owner, block);
  }

  private addPlaces(searcher: Caller, owner: number, block: number): void {
    const { tree } = this.deps.machine;
    for (const { parent, status } of listSnapshottable(tree, searcher)) {
      const top = `${parent === '/' ? '' : parent}/${status.name}`.replace(/\/$/, '');
      for (const snapshot of tree.snapshots.of(status.id)) this.places.push({ top, snapshot, owner, block });
    }
  }

  private searchPlaces(): void {
    const { tree } = this.deps.machine;
    for (const { top, snapshot, owner, block } of this.places.splice(0, SNAPSHOTS_AT_ONCE)) {
      const path = pathInSnapshot(tree, snapshot, owner);
      if (path === undefined || !isWithin(`${top}${path}`, this.under)) continue;
      this.lines.push(`blk_${idToText(block)}\t${snapshotPathOf(top, snapshot.name)}${path}`);
    }
  }
}

function isWithin(path: string, top: string): boolean {
  return top === '/' || path === top || path.startsWith(`${top}/`);
}

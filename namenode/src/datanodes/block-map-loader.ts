import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import type { RowMiss } from '@rfs/base/store';
import { catchStoreCorruption } from '@rfs/base/store';
import {
  BLOCK_MAP_STATE_BY_STORED,
  type BlockChangesDuringLoad,
  type BlockManager,
  BlockState as MapState,
} from '../blocks/index.js';
import {
  type BlockMapLoadEntry,
  type CurrentBlockStateReader,
  type NamespaceBlockScan,
  openFileRow,
  type StateMachine,
  StoredBlockState,
} from '../namespace/index.js';
import type { CooperativeScheduler, TimeSlicedWork } from '../runtime/index.js';

/** Reading this many rows takes well under a millisecond. */
export const BLOCK_MAP_LOADER_STEP_ROWS = 500;
const NOWHERE: readonly never[] = [];

/** The queue that runs the steps of a rebuild, and the maximum number of rows that one step reads. */
export interface BlockMapLoaderPacing {
  readonly queue: Pick<CooperativeScheduler, 'add'>;
  readonly stepRows: number;
}

/**
 * Rebuilds the block map from the store after a start, in slices, while the namenode already applies entries and serves
 * calls. The events tell which blocks have changed since the scan began. The files of these blocks are read again.
 * After a saved map was loaded, only the open files and the blocks that are kept for snapshots are read.
 */
export class BlockMapLoader implements TimeSlicedWork {
  private readonly machine: StateMachine;
  private readonly blocks: BlockManager;
  private readonly early: BlockChangesDuringLoad;
  private readonly scan: NamespaceBlockScan | undefined;
  private readonly stepRows: number;
  private readonly present: CurrentBlockStateReader;
  private readonly done: () => void;
  private phase: 'FILES' | 'KEPT' | 'FILLED' | 'STOPPED' = 'FILES';
  /** The files whose blocks must be read again, as they are now. */
  private readonly unread: Set<InodeId>;
  /** The file that was read again last. */
  private lastRead = -1;
  private isCaughtUp = false;

  /** Begins at once. `done` is called when the map is complete. */
  constructor(
    machine: StateMachine,
    blocks: BlockManager,
    { queue, stepRows }: BlockMapLoaderPacing,
    done: () => void,
  ) {
    this.machine = machine;
    this.blocks = blocks;
    this.early = blocks.beginRestoring(machine.state.blockCount);
    const openFiles = blocks.savedMap.takeOpenFiles();
    this.unread = new Set(openFiles);
    this.scan = openFiles === undefined ? machine.blockScan() : undefined;
    this.stepRows = stepRows;
    this.present = machine.currentBlocks();
    this.done = done;
    queue.add(this);
  }

  /** Called when the log has been applied far enough; see LogCatchUpWaiter. Until then, the map does not count as complete. */
  caughtUp(): void {
    this.isCaughtUp = true;
    this.finish();
  }

  /** Stops before the end, because the store's content was replaced or the namenode stops. */
  close(): void {
    this.phase = 'STOPPED';
  }

  step(): boolean | RowMiss {
    return this.machine.misses.orMiss(() => this.advance());
  }

  /** Performs one step. It may be interrupted at any read, and resumes from there on the next call. */
  private advance(): boolean {
    if (this.phase === 'FILES') return this.stepFiles();
    if (this.phase !== 'KEPT') return true;
    if (catchStoreCorruption(() => this.present.stepSnapshotBlocks(this.stepRows, (block) => this.restore(block))))
      return false;
    this.checkCount();
    this.blocks.endRestoring();
    this.phase = 'FILLED';
    this.finish();
    return true;
  }

  /**
   * Checks that the map has all blocks, because replicas of a missing block would be deleted. The map may also contain
   * the copies that truncates are making. The check is skipped during a purge, when the map may lack blocks of deleted
   * files that are still counted, and likewise while files are imported from other nameservices. A namenode that
   * knows of damage deletes no replicas.
   */
  private checkCount(): void {
    const found = this.blocks.blockCount;
    const { state, needsPurge, federation, damage } = this.machine;
    const { blockCount } = state;
    if (
      found >= blockCount ||
      damage !== undefined ||
      needsPurge ||
      (federation?.participation.imports.length ?? 0) > 0
    )
      return;
    throw new Error(
      `the namespace has ${blockCount} blocks, but its store has the rows of only ${found}. The store has lost ` +
        'rows, or its restore has not finished. No replica was deleted because of that. Restore the store',
    );
  }

  private stepFiles(): boolean {
    const { blocks, unread, scan } = this;
    const changed = this.early.blocks;
    for (const { row, inode, redundancy } of unread.size > 0 || scan === undefined ? [] : scan.next(this.stepRows)) {
      if (redundancy !== 0 && (changed.size === 0 || !changed.has(row.id))) {
        blocks.restore(row.id, inode, row.stamp, row.lengthBytes, redundancy, MapState.COMPLETE, NOWHERE);
      } else if (inode !== this.lastRead) unread.add(inode);
    }
    let left = this.stepRows;
    for (const inode of unread) {
      if (left-- === 0) return false;
      this.readAgain(inode);
    }
    if (scan?.isDone === false) return false;
    // Blocks kept for snapshots are loaded last, because a purge moves blocks from files to that set.
    for (const inode of this.early.receivers) this.readAgain(inode);
    this.phase = 'KEPT';
    return false;
  }

  private readAgain(inode: InodeId): void {
    catchStoreCorruption(() => this.restoreFile(inode));
    this.lastRead = inode;
    this.unread.delete(inode);
  }

  private restoreFile(inode: InodeId): void {
    const { present, blocks } = this;
    const hiding = this.machine.hidingOf(inode);
    if (hiding === undefined) for (const block of present.ofFile(inode)) this.restore(block);
    // Rows awaiting eviction never return to this nameservice, and their new owner has the blocks.
    else if (hiding !== 'EVICTION')
      for (const block of present.ofImportedFile(inode, hiding.procedureId)) blocks.events.blockImported(block);
  }

  private finish(): void {
    if (this.phase !== 'FILLED' || !this.isCaughtUp) return;
    this.blocks.setSkippedStamps(this.machine.state.skippedStamps);
    this.blocks.endRebuild(this.machine.state.lastStamp as GenerationStamp);
    this.done();
  }

  private restore(block: BlockMapLoadEntry): void {
    const { blocks } = this;
    const expected = block.expected ?? NOWHERE;
    const state = BLOCK_MAP_STATE_BY_STORED[block.state];
    blocks.restore(block.id, block.inode, block.stamp, block.lengthBytes, block.redundancy, state, expected);
    if (block.state !== StoredBlockState.UNDER_RECOVERY) return;
    const open = openFileRow(this.machine.tree, block.inode);
    if (open === undefined || open.recoveryStamp === 0) return;
    const recoveryStamp = open.recoveryStamp as GenerationStamp;
    const copy = open.copyId as BlockId;
    if (copy > 0) blocks.events.blockAllocated(copy, recoveryStamp, block.inode, block.redundancy, []);
    blocks.events.blockRecoveryStarted(
      block.id,
      block.stamp,
      block.lengthBytes,
      recoveryStamp,
      open.truncateBytes,
      expected,
      copy,
    );
  }
}

import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { type BlockManager, type EarlyChanges, BlockState as MapState } from '../../blocks/index.js';
import {
  type BlockBatch,
  type BlockSource,
  BlockState,
  type MappedBlock,
  type OpenBlockSource,
  openFileRow,
  type PresentBlocks,
  type StateMachine,
} from '../../namespace/index.js';
import type { SlicedWork, Slices } from '../slices.js';

const STEP_ROWS = 500;
const NOWHERE: readonly never[] = [];

const mapStates = {
  [BlockState.UNDER_CONSTRUCTION]: MapState.UNDER_CONSTRUCTION,
  [BlockState.UNDER_RECOVERY]: MapState.UNDER_CONSTRUCTION,
  [BlockState.COMMITTED]: MapState.COMMITTED,
  [BlockState.COMPLETE]: MapState.COMPLETE,
} as const;

/**
 * Fills the block map from the store after a start, in slices, while the namenode already applies entries and serves calls.
 * Nearly all blocks come from a source that may be behind the log. The events tell which blocks have changed since the
 * source was opened. The files of these blocks are read again.
 */
export class Rebuild implements SlicedWork {
  private readonly machine: StateMachine;
  private readonly blocks: BlockManager;
  private readonly early: EarlyChanges;
  private readonly source: BlockSource;
  private readonly present: PresentBlocks;
  private readonly done: () => void;
  private phase: 'FILES' | 'KEPT' | 'FILLED' | 'STOPPED' = 'FILES';
  private batch: BlockBatch | undefined;
  /** The position of the next block in the batch. */
  private at = 0;
  /** The file that was read again last. */
  private lastRead = -1;
  private isCaughtUp = false;

  /** Begins at once. `done` is called when the map is complete. */
  constructor(
    machine: StateMachine,
    blocks: BlockManager,
    open: OpenBlockSource,
    slices: Pick<Slices, 'add'>,
    done: () => void,
  ) {
    this.machine = machine;
    this.blocks = blocks;
    this.early = blocks.beginRestoring(machine.state.blockCount);
    this.source = open(() => slices.add(this));
    this.present = machine.presentBlocks();
    this.done = done;
    slices.add(this);
  }

  /** The log is applied far enough, see CatchUp. Until then, the map does not count as complete. */
  caughtUp(): void {
    this.isCaughtUp = true;
    this.finish();
  }

  /** Stops before the end, because the store's content was replaced or the namenode stops. */
  close(): void {
    this.phase = 'STOPPED';
    this.source.close();
  }

  /** Also returns true while it waits for the source. */
  step(): boolean {
    if (this.phase === 'FILES') return this.stepFiles();
    if (this.phase !== 'KEPT') return true;
    if (this.present.stepKept(STEP_ROWS, (block) => this.restore(block))) return false;
    this.blocks.endRestoring();
    this.phase = 'FILLED';
    this.finish();
    return true;
  }

  private stepFiles(): boolean {
    this.batch ??= this.source.next();
    const { batch } = this;
    if (batch === undefined) return true;
    this.take(batch, Math.min(batch.count, this.at + STEP_ROWS));
    if (this.at < batch.count) return false;
    this.batch = undefined;
    this.at = 0;
    if (!batch.isLast) return false;
    this.source.close();
    // The kept blocks come last, because a purge moves blocks from files to there.
    for (const inode of this.early.receivers) this.readAgain(inode);
    this.phase = 'KEPT';
    return false;
  }

  /** Takes the blocks of the batch before `end`. */
  private take({ ids, inodes, stamps, lengths, replications }: BlockBatch, end: number): void {
    const { blocks } = this;
    const changed = this.early.blocks;
    for (let { at } = this; at < end; at++) {
      const id = ids[at] as BlockId;
      const inode = inodes[at] as InodeId;
      const replication = replications[at] as number;
      if (replication > 0 && (changed.size === 0 || !changed.has(id))) {
        const stamp = stamps[at] as GenerationStamp;
        blocks.restore(id, inode, stamp, lengths[at] as number, replication, MapState.COMPLETE, NOWHERE);
      } else if (inode !== this.lastRead) this.readAgain(inode);
    }
    this.at = end;
  }

  private readAgain(inode: InodeId): void {
    this.lastRead = inode;
    for (const block of this.present.ofFile(inode)) this.restore(block);
  }

  private finish(): void {
    if (this.phase !== 'FILLED' || !this.isCaughtUp) return;
    this.blocks.endRebuild(this.machine.state.lastStamp as GenerationStamp);
    this.done();
  }

  private restore(block: MappedBlock): void {
    const { blocks } = this;
    const expected = block.expected ?? NOWHERE;
    const state = mapStates[block.state];
    blocks.restore(block.id, block.inode, block.stamp, block.lengthBytes, block.replication, state, expected);
    if (block.state !== BlockState.UNDER_RECOVERY) return;
    const open = openFileRow(this.machine.tree, block.inode);
    if (open === undefined || open.recoveryStamp === 0) return;
    const recoveryStamp = open.recoveryStamp as GenerationStamp;
    const copy = open.copyId as BlockId;
    if (copy > 0) blocks.events.blockAllocated(copy, recoveryStamp, block.inode, block.replication, []);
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

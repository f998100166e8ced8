import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import type { ImportedBlock } from '../../namespace/index.js';
import { BLOCK_IMPORTING_BIT, type BlockMap } from '../map/block-map.js';
import type { IssuedStamps } from '../map/issued-stamps.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { BlockRecovery } from '../recovery/block-recovery.js';
import type { RecentIncrementalReports } from '../reports/recent-reports.js';
import type { ReplicaReportProcessor } from '../reports/report-processor.js';
import { BLOCK_MAP_STATE_BY_STORED, BlockState } from '../types.js';
import type { ReplicaLocationHints } from './location-hints.js';

/** The cost of determining a block's owner and checking the block, in budget entries. */
const ADOPTION_COST = 2;

interface Deps {
  readonly status: NamenodeStatus;
  readonly stamps: IssuedStamps;
  readonly map: BlockMap;
  readonly recovery: BlockRecovery;
  readonly recent: RecentIncrementalReports;
  readonly reportProcessor: ReplicaReportProcessor;
  readonly hints: ReplicaLocationHints;
  /** Removes a block from the map, and leaves its replicas on their datanodes. */
  readonly removeBlock: (block: BlockId) => void;
}

/**
 * The blocks imported from other nameservices. They enter the block map with their location hints, so readers find them
 * as soon as the import commits. The blocks are then adopted incrementally, and this nameservice manages a block only
 * after adopting it.
 *
 * If a concat runs during the copy, several files may temporarily list the same block, and the first file gets the
 * slot. A committed import takes precedence, because its block lists are a consistent view of the source nameservice.
 */
export class ImportedBlockTracker {
  private readonly deps: Deps;
  /** The blocks of each running import, by import id. Some may have been released since. */
  private readonly running = new Map<number, BlockId[]>();
  /** The blocks of committed imports that are not adopted yet. */
  private readonly committed: BlockId[][] = [];
  /** The imported blocks whose slot belongs to another file. */
  private readonly shadowed = new Map<BlockId, ImportedBlock[]>();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** True while this nameservice owns imported blocks that it has not adopted yet. */
  get isAdopting(): boolean {
    return this.committed.length > 0;
  }

  add(block: ImportedBlock): void {
    const { map } = this.deps;
    const slot = map.slotOf(block.id);
    if (slot < 0) this.insert(block);
    else if (map.inodeOf(slot) !== block.inode) {
      const others = this.shadowed.get(block.id) ?? [];
      if (!others.some(({ inode }) => inode === block.inode)) this.shadowed.set(block.id, [...others, block]);
    }
  }

  /** Removes a block from a file that this nameservice does not own. */
  release(block: BlockId, inode: InodeId): void {
    const { map } = this.deps;
    const slot = map.slotOf(block);
    this.unshadow(block, (other) => other.inode === inode);
    if (slot < 0 || map.inodeOf(slot) !== inode) return;
    this.remove(block);
    const next = this.unshadow(block, (_, at) => at === 0);
    if (next !== undefined) this.insert(next);
  }

  /** Discards other files' entries for a block that this nameservice is about to remove. */
  removed(block: BlockId): void {
    this.shadowed.delete(block);
  }

  end(importId: number, isCommitted: boolean): void {
    for (const id of this.shadowed.keys()) {
      const block = this.unshadow(id, (other) => other.importId === importId);
      if (block === undefined || !isCommitted) continue;
      this.remove(id);
      this.insert(block);
    }
    const blocks = this.running.get(importId);
    this.running.delete(importId);
    if (isCommitted && blocks !== undefined) this.committed.push(blocks);
    // Blocks that are not loaded yet will not be marked as imported, so treat all earlier reports as stale.
    if (isCommitted && this.deps.status.rebuilding) this.deps.hints.distrustReports();
  }

  /** Adopts blocks of committed imports. Returns the remaining budget. */
  step(budget: number): number {
    const { map, status, hints } = this.deps;
    let left = budget;
    for (; left > 0 && this.isAdopting; left -= ADOPTION_COST) {
      // Adopt the newest import first, so that a rename does not wait for a large subtree move.
      const blocks = this.committed.at(-1) as BlockId[];
      const slot = map.slotOf(blocks.at(-1) as BlockId);
      const isHidden = slot < 0 || !map.isImported(slot) || status.federation?.isHidden(map.inodeOf(slot));
      if (isHidden === undefined) break;
      if (!isHidden) hints.takeOver(slot);
      blocks.pop();
      if (blocks.length === 0) this.committed.pop();
    }
    return left;
  }

  /** Discards all imports, after the state was replaced. */
  forget(): void {
    this.running.clear();
    this.committed.length = 0;
    this.shadowed.clear();
  }

  private remove(block: BlockId): void {
    const { map, hints, removeBlock } = this.deps;
    const slot = map.slotOf(block);
    if (slot >= 0) hints.release(slot);
    removeBlock(block);
  }

  private insert(block: ImportedBlock): void {
    const { map, recent, reportProcessor, recovery, hints, stamps } = this.deps;
    const { id, inode, stamp, lengthBytes, redundancy, importId, recovery: scheduled } = block;
    const state = BLOCK_MAP_STATE_BY_STORED[block.state];
    const slot = map.insert(id, inode, stamp, lengthBytes, redundancy, state);
    map.setOrigin(slot, BLOCK_IMPORTING_BIT);
    const blocks = this.running.get(importId) ?? [];
    this.running.set(importId, blocks);
    blocks.push(id);
    stamps.observe(Math.max(stamp, scheduled?.recoveryStamp ?? 0));
    if (state !== BlockState.COMPLETE) map.setPipeline(slot, block.expected ?? []);
    if (scheduled !== undefined)
      recovery.schedule(
        id,
        scheduled.recoveryStamp as GenerationStamp,
        scheduled.truncateBytes,
        scheduled.copyId as BlockId,
      );
    hints.apply(slot, block);
    reportProcessor.reprocess(id);
    // Datanodes do not report the new stamp after a pipeline recovery, so ignore reports with an older stamp.
    const reports = recent.of(id).filter((report) => report.state === undefined || report.stamp >= stamp);
    reportProcessor.replay(id, reports);
  }

  /** Removes and returns the first shadowed entry of a block for which `isMeant` returns true. */
  private unshadow(id: BlockId, isMeant: (block: ImportedBlock, at: number) => boolean): ImportedBlock | undefined {
    const others = this.shadowed.get(id);
    const at = others?.findIndex(isMeant) ?? -1;
    if (others === undefined || at < 0) return undefined;
    if (others.length === 1) this.shadowed.delete(id);
    return others.splice(at, 1)[0];
  }
}

import { type BlockId, isId } from '@rfs/base/ids';
import type { Datanode } from '../datanodes/datanode.js';
import type { BlockMap } from '../map/block-map.js';
import type { ParityFindings } from '../types.js';

/** The maximum number of recorded mismatches. Datanodes keep reporting the mismatches that are not recorded. */
const MAX_MISMATCHES = 10_000;

/** A block group whose parity does not match its data. */
export interface ParityMismatch {
  /**
   * The index of the internal block without which the others are consistent. This does not prove that it is corrupt.
   */
  suspect: number | undefined;
  /**
   * The datanode that found the mismatch or was assigned to recheck it. Only this datanode's report clears the
   * mismatch.
   */
  checker: Datanode;
  /**
   * The time of detection or of the last recheck command, in monotonic ms; minus infinity if the group has changed
   * since.
   */
  checkedMs: number;
}

/**
 * The parity mismatches that datanodes have reported, by slot. A mismatch is cleared when a later check passes or its
 * block group is removed.
 */
export class ParityMismatches {
  private readonly mismatches = new Map<number, ParityMismatch>();
  readonly bySlot: ReadonlyMap<number, Readonly<ParityMismatch>> = this.mismatches;
  private readonly map: BlockMap;

  constructor(map: BlockMap) {
    this.map = map;
    map.onRemove((slot) => this.mismatches.delete(slot));
  }

  get size(): number {
    return this.mismatches.size;
  }

  /** Records the parity findings of a heartbeat. Deleted block groups and those of other nameservices are ignored. */
  reported(datanode: Datanode, { mismatches, consistent }: ParityFindings, nowMs: number): void {
    for (const groupId of this.size === 0 ? [] : consistent) {
      const slot = this.slotOf(groupId);
      if (this.mismatches.get(slot)?.checker === datanode) this.mismatches.delete(slot);
    }
    for (const { groupId, suspect } of mismatches) {
      const slot = this.slotOf(groupId);
      const known = this.mismatches.get(slot);
      if (known?.checker === datanode) known.suspect = suspect;
      if (slot < 0 || known !== undefined || this.size >= MAX_MISMATCHES) continue;
      this.mismatches.set(slot, { suspect, checker: datanode, checkedMs: nowMs });
    }
  }

  /** Records who checks a group again, and since when. Does nothing for a group without a mismatch. */
  setChecker(slot: number, checker: Datanode, checkedMs: number): void {
    const mismatch = this.mismatches.get(slot);
    if (mismatch !== undefined) Object.assign(mismatch, { checker, checkedMs });
  }

  clear(): void {
    this.mismatches.clear();
  }

  private slotOf(groupId: number): number {
    const slot = isId(groupId) ? this.map.slotOf(groupId as BlockId) : -1;
    return slot >= 0 && this.map.isGroup(slot) && !this.map.isImported(slot) ? slot : -1;
  }
}

import type { BlockId } from '@rfs/base/ids';
import type { LocatedBlockProto } from '@rfs/protocol/messages';

/** The maximum number of local replicas in one report, and of queued replicas of other datanodes. */
const MAX_REPORTED = 4096;

/** A damaged replica: the block id of a local one, or the location of one on another datanode. */
export type BadBlock = BlockId | LocatedBlockProto;

/** The damaged replicas to report to one namenode. Each local replica is queued at most once, and is never dropped. */
export class BadBlockQueue {
  private readonly local = new Set<BlockId>();
  private readonly remote: LocatedBlockProto[] = [];

  get isEmpty(): boolean {
    return this.local.size + this.remote.length === 0;
  }

  add(block: BadBlock): void {
    if (typeof block === 'number') this.local.add(block);
    else if (this.remote.length < MAX_REPORTED) this.remote.push(block);
  }

  /** Removes and returns the replicas for one report. */
  take(): BadBlock[] {
    const taken: BadBlock[] = [];
    for (const blockId of this.local) {
      this.local.delete(blockId);
      if (taken.push(blockId) === MAX_REPORTED) break;
    }
    return taken.concat(this.remote.splice(0));
  }

  clear(): void {
    this.local.clear();
    this.remote.length = 0;
  }
}

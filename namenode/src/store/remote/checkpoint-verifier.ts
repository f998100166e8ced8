import { crc32c } from '@rfs/base/checksum';
import { type LogPosition, parseCheckpointHead, type RemoteCheckpointHead } from './checkpoint-head.js';

/** An entry of the log. */
export interface AppliedEntry {
  readonly term: number;
  readonly data: Uint8Array;
}

/** Compares the checkpoints that a member sees in the remote store with the entries that it has applied. */
export class RemoteCheckpointVerifier {
  /** The newest checkpoint that is known to match a state that this member has been in. */
  base: RemoteCheckpointHead;
  /** The newest checkpoint that was seen. */
  newest: RemoteCheckpointHead;
  applied: LogPosition;
  /** The checkpoint that becomes the next base. A member that is always slightly behind would never reach `newest`. */
  private next: RemoteCheckpointHead;
  /** The checksum at each entry after the base. */
  private readonly checksums: number[] = [];

  constructor(head: RemoteCheckpointHead) {
    this.base = head;
    this.newest = head;
    this.next = head;
    this.applied = head;
  }

  /** True if the store has a checkpoint that this member has not reached. */
  get isBehind(): boolean {
    return this.newest.index > this.applied.index;
  }

  /** Records the next applied entries. Throws if a checkpoint that they reach belongs to another log. */
  apply(entries: readonly AppliedEntry[]): void {
    let { index, term, checksum } = this.applied;
    for (const entry of entries) {
      index++;
      term = entry.term;
      checksum = crc32c(entry.data, (checksum ^ term) >>> 0);
      this.checksums.push(checksum);
    }
    this.applied = { index, term, checksum };
    this.advance(this.next);
  }

  /**
   * Records the head that a read has returned. Throws if the store must not be used any more.
   * @param known `newest` when the read began
   */
  observe(text: string | undefined, known: RemoteCheckpointHead): RemoteCheckpointHead {
    const head = text === known.text ? known : parseCheckpointHead(text);
    if (head !== known && (head.index <= known.index || head.undoEnd <= known.undoEnd)) {
      throw new Error(
        `the remote store held log entry ${known.index} and now holds ${head.index}: it has lost commits, or was ` +
          'restored or replaced. A namenode starts again only if its journal fits that entry',
      );
    }
    if (head.index > this.newest.index) this.newest = head;
    this.advance(head);
    return head;
  }

  private advance(seen: RemoteCheckpointHead): void {
    for (const head of [seen, this.newest]) {
      const count = head.index - this.base.index;
      if (count <= 0 || head.index > this.applied.index) continue;
      if (this.checksums[count - 1] !== head.checksum) {
        throw new Error(
          `the remote store holds log entry ${head.index} of another log, of cluster ${head.clusterId}: ` +
            'two groups of namenodes use it. Stop one of them, or check rfs.store',
        );
      }
      this.checksums.splice(0, count);
      this.base = head;
    }
    if (this.next.index <= this.base.index) this.next = this.newest;
  }
}

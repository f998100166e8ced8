import type { LogIndex } from '@rfs/base/ids';
import type { LogEntry } from '../raft/index.js';
import type { LogApplier } from './types.js';

/** The applier of a journal node, which has no state machine. Tracks only the commit index. */
export class JournalNodeApplier implements LogApplier {
  appliedIndex = 0 as LogIndex;
  readonly congested = false;

  opened(committed: LogIndex): void {
    this.appliedIndex = committed;
  }

  applyBatch(entries: readonly LogEntry[]): void {
    this.appliedIndex = entries[entries.length - 1]!.index;
  }
}

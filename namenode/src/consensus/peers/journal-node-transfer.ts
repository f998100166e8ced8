import { isFailure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { PeerId, RaftSnapshotMeta } from '../raft/index.js';
import type { RaftSnapshotRequirement, StateTransfer } from '../replicator/index.js';
import type { RaftSnapshotClient } from './snapshot-client.js';

type JournalStartSource = Pick<RaftSnapshotClient, 'journalStart' | 'close'>;

/**
 * The state transfer of a journal node whose next entry has been compacted. A journal node has no state machine, so it
 * resets its journal to the start of the source member's journal and receives every entry that still exists, not only
 * those after a snapshot. A namenode with a remote store does the same, because its state is already in the store.
 */
export class JournalNodeStateTransfer implements StateTransfer {
  private readonly transport: JournalStartSource;
  private readonly onReset: (index: LogIndex, done: () => void) => void;
  private got: RaftSnapshotMeta | undefined;
  private closed = false;

  /** `onReset` is called with the index where the journal was reset. */
  constructor(transport: JournalStartSource, onReset: (index: LogIndex, done: () => void) => void) {
    this.transport = transport;
    this.onReset = onReset;
  }

  fetch(requirement: RaftSnapshotRequirement, from: PeerId, done: (got: RaftSnapshotMeta | null) => void): void {
    this.transport.journalStart(from, (result) => {
      if (this.closed) return;
      if (isFailure(result) || !requirement.accept(result)) {
        done(null);
        return;
      }
      this.got = result;
      done(result);
    });
  }

  install(done: (error: Error | null) => void): void {
    this.onReset(this.got!.index, () => done(null));
  }

  close(): void {
    this.closed = true;
    this.transport.close();
  }
}

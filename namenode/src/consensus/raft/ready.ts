import type { LogIndex } from '@rfs/base/ids';
import type { RaftMessage } from './messages.js';
import type { HardState, LogEntry, LogIndexRange, RaftSnapshotMeta, ReadIndexState } from './types.js';

/**
 * The work that the core needs done when `RaftCore.ready()` is called. The order of the work is part of the protocol:
 * each field says what must be true before it is done. When all work was started, call `advance()`. Saving continues in
 * the background, and `saved()` tells the core when the data is durable.
 */
export interface RaftReady {
  /** The changed hard state, or null. It is saved together with `entries`, in the order of the Readys. */
  readonly hardState: HardState | null;
  /**
   * The entries to save, without gaps. The first one may be at or below the journal's last index. Then it replaces that
   * entry and everything above it in the journal.
   */
  readonly entries: readonly LogEntry[];
  /** False when only the commit index changed. Then the hard state may be saved with the next data, or be lost. */
  readonly mustSync: boolean;
  /** These messages may be sent at once, even before the leader has saved its own entries (thesis 10.2.1). */
  readonly messages: readonly RaftMessage[];
  /**
   * These messages must not be sent before `hardState` and `entries` of this and all earlier Readys are durable. Votes
   * and acknowledgements are promises that this member must still know after a restart.
   */
  readonly messagesAfterSave: readonly RaftMessage[];
  /**
   * A snapshot to install before any other work of this Ready. It ends with `RaftCore.restored()` or `restoreFailed()`.
   */
  readonly snapshot: RaftSnapshotMeta | null;
  /**
   * Entries that are committed, durable here, and not handed out before. Apply them in order. `RaftCore.entries()`
   * reads them.
   */
  readonly committed: LogIndexRange | null;
  /** Each read may be served once its index is applied here. */
  readonly readStates: readonly ReadIndexState[];
}

/** A member's replication progress, as the leader knows it. */
export interface PeerProgress {
  /** The member's log is durable up to this index. */
  readonly match: LogIndex;
  /** The leader heard from the member within two election timeouts, or has not led that long yet. */
  readonly reachable: boolean;
  /**
   * The member has responded to this leader, and its disk has everything that the log contained two election timeouts
   * ago.
   */
  readonly isCaughtUp: boolean;
  /**
   * The newest log version that the member's release supports. 0 if the release does not report it; undefined if the
   * member has acknowledged no heartbeat within two election timeouts.
   */
  readonly knownVersion: number | undefined;
}

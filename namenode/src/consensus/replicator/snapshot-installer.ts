import { assert } from '@rfs/base/assert';
import type { LogIndex } from '@rfs/base/ids';
import type { Journal } from '../journal/index.js';
import { journalHasEntry } from '../journal/index.js';
import {
  encodeMembership,
  type PeerId,
  type RaftCore,
  type RaftMessage,
  type RaftSnapshotMeta,
} from '../raft/index.js';
import type { ApplyLoop } from './apply-loop.js';
import type { RaftSnapshotRequirement, SharedState, StateTransfer } from './types.js';

/** The receiver of a fetched snapshot. */
export interface RaftSnapshotInstallTarget {
  /** The last entry of this member, durable or not. */
  readonly lastIndex: LogIndex;
  /** The state of `mark` is in place, and the journal was reset to it. Null: the snapshot could not be fetched. */
  restored(mark: RaftSnapshotMeta | null): void;
  /** See `requestEntriesAsAppend`. */
  requestEntries(mark: RaftSnapshotMeta, done: (messages: readonly RaftMessage[]) => void): void;
  receiveAll(messages: readonly RaftMessage[]): void;
  /** The state could not be installed, so the node must stop. */
  failed(error: Error): void;
}

/**
 * The follower's side of InstallSnapshot. The steps have a fixed order: the snapshot has arrived and is verified;
 * applying stops; the next start would use the snapshot; the journal is reset; the snapshot replaces the old state.
 */
export class RaftSnapshotInstaller {
  private readonly transfer: StateTransfer | undefined;
  private readonly journal: Journal;
  private readonly loop: ApplyLoop;
  private readonly target: RaftSnapshotInstallTarget;
  private mark: RaftSnapshotMeta | null = null;
  private ticket = Number.POSITIVE_INFINITY;
  private stopped = false;
  /** True from the start of a transfer until its state is installed or abandoned. */
  isBusy = false;

  constructor(
    transfer: StateTransfer | undefined,
    journal: Journal,
    loop: ApplyLoop,
    target: RaftSnapshotInstallTarget,
  ) {
    this.transfer = transfer;
    this.journal = journal;
    this.loop = loop;
    this.target = target;
  }

  /**
   * Starts fetching a snapshot at or after `mark` from the leader `from`, which has compacted this member's next entry.
   * If that fails, as with a leader that has no state, the next entries are requested from all members instead.
   */
  begin(mark: RaftSnapshotMeta, from: PeerId): void {
    if (this.transfer === undefined || this.isBusy) {
      this.target.restored(null);
      return;
    }
    this.isBusy = true;
    const { loop, target } = this;
    const requirement: RaftSnapshotRequirement = {
      // A snapshot that ends below the locally committed entries is unusable; in that case there must be a new leader.
      // The journal must also not be reset below entries that it already has: they may be acknowledged once durable, a
      // reset would lose them, and the member can catch up from the log anyway.
      get minIndex() {
        return Math.max(loop.appliedIndex + 1, Math.min(mark.index, target.lastIndex)) as LogIndex;
      },
      accept(got) {
        if (got.index < requirement.minIndex) return false;
        loop.hold();
        return true;
      },
    };
    this.transfer.fetch(requirement, from, (got) => this.fetched(mark, got));
  }

  /**
   * Replaces a damaged state by that of the member `from`. The journal stays as it is, so this member keeps voting and
   * acknowledging entries. After a failed transfer, `isBusy` is false again and the old state is still in place.
   */
  repair(core: RaftCore, from: PeerId): void {
    const { transfer, loop, target, journal } = this;
    assert(transfer !== undefined && !this.isBusy, 'a repair cannot begin now');
    this.isBusy = true;
    loop.hold();
    const requirement: RaftSnapshotRequirement = {
      minIndex: Math.max(1, core.appliedIndex) as LogIndex,
      accept: (got) => got.index <= core.applicable() && journalHasEntry(journal, got),
    };
    transfer.fetch(requirement, from, (got) => {
      if (this.stopped) return;
      if (got instanceof Error) target.failed(got);
      else if (got === null) {
        this.isBusy = false;
        loop.release();
      } else {
        transfer.install((error) => {
          if (error !== null) target.failed(error);
          else this.resume(core, got.index);
        });
      }
    });
  }

  /**
   * Moves a shared state to the entry `index`, after which the journal continues. Returns false if the store lacks that
   * entry, or a transfer is running.
   */
  skipTo(core: RaftCore, state: SharedState, index: LogIndex): boolean {
    if (this.isBusy || state.storedIndex < index) return false;
    this.isBusy = true;
    this.loop.hold();
    state.skipTo(index, () => this.resume(core, index));
    return true;
  }

  /** The journal is durable up to `ticket`. */
  durable(ticket: number): void {
    if (ticket < this.ticket) return;
    this.ticket = Number.POSITIVE_INFINITY;
    this.transfer!.install((error) => this.installed(error));
  }

  stop(): void {
    this.stopped = true;
    this.transfer?.close();
  }

  private resume(core: RaftCore, index: LogIndex): void {
    if (this.stopped) return;
    this.isBusy = false;
    core.applied(index);
    this.loop.restart(index);
    this.loop.raise(core.applicable());
  }

  private fetched(requested: RaftSnapshotMeta, got: RaftSnapshotMeta | null | Error): void {
    if (this.stopped) return;
    if (got instanceof Error) this.target.failed(got);
    else if (got === null) {
      this.loop.release();
      this.target.requestEntries(requested, (messages) => {
        if (this.stopped) return;
        this.isBusy = false;
        this.target.restored(null);
        if (messages.length > 0) this.target.receiveAll(messages);
      });
    } else {
      assert(got.index > this.loop.appliedIndex, 'a snapshot would undo applied entries');
      this.mark = got;
      const { index, term, membership } = got;
      this.ticket = this.journal.resetTo({ index, term, membership: encodeMembership(membership) });
    }
  }

  private installed(error: Error | null): void {
    if (this.stopped) return;
    if (error !== null) {
      this.target.failed(error);
      return;
    }
    const mark = this.mark!;
    this.mark = null;
    this.isBusy = false;
    this.loop.restart(mark.index);
    this.target.restored(mark);
  }
}

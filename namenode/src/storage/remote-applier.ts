import { type Clock, PeriodicTask } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { RowMiss, StoreCorruption } from '@rfs/base/store';
import { journalHasEntry } from '../consensus/journal/index.js';
import type { LogEntry } from '../consensus/raft/index.js';
import {
  type Defer,
  isGapFillable,
  isSoleVoterIn,
  type LogApplier,
  type RaftReplicator,
  readJournalRoster,
  type SharedState,
  type StartupJournalView,
} from '../consensus/replicator/index.js';
import {
  COMMAND_ENTRY_KIND,
  CommandRowPrefetcher,
  PreloadedNamespaceState,
  type StateMachine,
} from '../namespace/index.js';
import type { RemoteStore } from '../store/index.js';
import { VerifiedStore } from '../store/index.js';
import type { NamenodeStateListener } from './state.js';

/**
 * The retry delay after the store did not respond, and the interval between checks whether the remote checkpoint has
 * overtaken this member.
 */
const PAUSE_MS = 500;
/** The number of round trips spent prefetching the rows of a batch before it is applied. */
const PREFETCH_ROUNDS = 4;

export interface RemoteStoreApplierDeps {
  readonly store: RemoteStore;
  readonly machine: StateMachine;
  readonly listener: NamenodeStateListener;
  /** Called as soon as `store` has jumped to another checkpoint. */
  readonly onExchange: () => void;
  /** No other member is configured. */
  readonly isAlone: boolean;
  readonly clock: Clock;
  readonly defer: Defer;
  readonly log: Pick<Logger, 'info' | 'warn'>;
  readonly fatal: (error: Error) => void;
}

/**
 * Applies the log to a state machine on a remote store. The store is shared, so its state can be ahead of this member's
 * log after startup or after a jump to the newest remote checkpoint. Entries that the state already contains are
 * skipped. Until the log has caught up with the state found at startup, that state may belong to another log, and no
 * call may be served from it.
 */
export class RemoteStoreApplier implements LogApplier {
  /** The last entry that was applied or skipped. */
  appliedIndex: LogIndex;
  private readonly deps: RemoteStoreApplierDeps;
  private readonly prefetcher: CommandRowPrefetcher;
  /** The state is known to belong to the group's log. */
  isVerified = true;
  private member: Pick<RaftReplicator, 'leading' | 'leader' | 'self' | 'term'> | undefined;
  /** The log index of the state at startup. */
  private openedIndex = 0;
  private clusterId: () => string = () => '';
  /** The latest time at which a batch that could not read a row is retried, in monotonic ms. */
  private retryMs = Number.NEGATIVE_INFINITY;
  /** True if the last batch had cache misses, so that the next one probably has too. */
  private isCold = false;
  /** How often the next batch has been rolled back because of a miss. */
  private attempts = 0;
  private isJumping = false;
  /** The journal was reset to this index, and the replicator waits until the state has reached it. */
  private reset: { readonly index: LogIndex; readonly done: () => void } | undefined;
  private watcher: PeriodicTask | undefined;
  private isClosed = false;
  private loggedError = false;

  constructor(deps: RemoteStoreApplierDeps) {
    this.deps = deps;
    this.appliedIndex = deps.machine.appliedIndex as LogIndex;
    this.prefetcher = new CommandRowPrefetcher(deps.machine.tree, deps.store.misses);
  }

  get congested(): boolean {
    return this.isJumping || this.deps.store.isFull || this.deps.clock.monotonicMs() < this.retryMs;
  }

  get shared(): SharedState {
    const { machine, store } = this.deps;
    return {
      get appliedTerm() {
        return machine.appliedTerm as Term;
      },
      get storedIndex() {
        return store.checkpoints.newest.index as LogIndex;
      },
      skipTo: (index, done) => this.skipTo(index, done),
    };
  }

  /** Throws StartRefused unless the store and the journal belong together. */
  opened(committed: LogIndex, journal: StartupJournalView): void {
    const { appliedIndex: index, appliedTerm: term, groupId: clusterId } = this.deps.machine;
    const head = this.deps.store.checkpoints.applied;
    if (index !== head.index) throw incomplete(index, head.index);
    const ours = readJournalRoster(journal)?.clusterId;
    if (ours && clusterId && ours !== clusterId) throw otherCluster(clusterId, ours);
    const isBehind = index < journal.firstIndex - 1;
    if (isBehind && journal.damage === undefined) throw tooOld(index, journal.firstIndex);
    if (isBehind && !isGapFillable(journal, index)) throw journal.damage!.cause;
    const isSoleVoter = journal.memberships.length === 0 ? this.deps.isAlone : isSoleVoterIn(journal);
    // Such a journal is rejected by `checkSoleVoterJournalIntact`, and its member then joins the others again.
    const isReplaced = !this.deps.isAlone && journal.loss === 'unknown';
    if (isSoleVoter && !isReplaced && index > journal.lastIndex) throw otherLog(index);
    if (index > 0 && !isBehind && index <= committed && journal.term(index as LogIndex) !== term) throw otherLog(index);
    this.appliedIndex = Math.min(index, committed) as LogIndex;
    this.openedIndex = index;
    this.isVerified = journalHasEntry(journal, { index, term });
  }

  /** @param clusterId the cluster id in the log; empty while this member has no group */
  start(replicator: RaftReplicator, clusterId: () => string, pace: { intervalMs: number; undoRows: number }): void {
    const { store, machine } = this.deps;
    this.member = replicator;
    this.clusterId = clusterId;
    store.start({
      ...pace,
      clusterId: () => machine.groupId,
      isLeader: () => replicator.leader !== 0 && replicator.leader === replicator.self,
    });
    this.watcher = new PeriodicTask(this.deps.clock, PAUSE_MS, () => this.watch());
    this.watcher.runNow();
    if (!this.isVerified) this.verifyWithLeader(replicator);
  }

  close(): void {
    this.isClosed = true;
    this.watcher?.stop();
  }

  applyBatch(entries: readonly LogEntry[], results: unknown[]): void {
    const { machine } = this.deps;
    const refusal = this.checkCluster();
    if (refusal !== undefined) throw refusal;
    const known = machine.appliedIndex - this.appliedIndex;
    if (known > 0) this.skip(entries.slice(0, known), results);
    else this.apply(entries, results);
    this.advance(this.appliedIndex + results.length);
  }

  /** The journal now begins after `index`. Calls `done` when the state has at least that entry. */
  skipTo(index: LogIndex, done: () => void): void {
    this.reset = { index, done };
    this.catchUp();
  }

  private advance(index: number): void {
    this.appliedIndex = index as LogIndex;
    if (this.isVerified || index < this.deps.machine.appliedIndex) return;
    this.isVerified = true;
    this.deps.listener.applied();
  }

  /**
   * Everything in the store was committed before it was opened, so a later read index must be at least the store's
   * index.
   */
  private verifyWithLeader(replicator: RaftReplicator): void {
    let isRequesting = false;
    const request = (): void => {
      if (isRequesting || this.isVerified || this.isClosed || replicator.leader === 0) return;
      isRequesting = true;
      replicator.readIndex({
        readable: (index) => {
          if (index < this.openedIndex) this.deps.fatal(otherLog(this.openedIndex));
        },
        refused: () => {
          isRequesting = false;
          this.deps.clock.setTimer(PAUSE_MS, request);
        },
      });
    };
    replicator.watch(request);
  }

  /**
   * Checks that the store still belongs to this cluster. That can change after startup: if two clusters begin with the
   * same empty store, or if a host name is redirected.
   */
  private checkCluster(): StartRefused | undefined {
    const stored = this.deps.store.checkpoints.newest.clusterId;
    const ours = this.clusterId();
    return ours && stored && ours !== stored ? otherCluster(stored, ours) : undefined;
  }

  private skip(entries: readonly LogEntry[], results: unknown[]): void {
    const { appliedIndex, appliedTerm } = this.deps.machine;
    const { index, term } = entries.at(-1) as LogEntry;
    const { member } = this;
    // An entry that a leader proposes cannot be in the store before the leader has applied it. Nor can the first entry
    // of the leader's term have been in the store before its election.
    const isOwnTerm = member !== undefined && member.leader === member.self && member.term === term;
    const isOwn = member?.leading === true || (isOwnTerm && index <= this.openedIndex);
    if (isOwn || term > appliedTerm || (index === appliedIndex && term !== appliedTerm)) {
      throw otherLog(appliedIndex);
    }
    results.length = entries.length;
  }

  private apply(entries: readonly LogEntry[], results: unknown[]): void {
    const { store, machine, listener, clock } = this.deps;
    const { misses } = store.counters;
    if (this.isCold) this.prefetch(entries);
    const miss = store.misses.orMiss(() => machine.applyBatch(entries, results), 'WAIT_BRIEFLY', this.attempts);
    if (miss instanceof StoreCorruption) throw miss;
    this.isCold = store.counters.misses > misses;
    this.attempts = miss instanceof RowMiss ? this.attempts + 1 : 0;
    if (miss instanceof RowMiss) {
      results.length = 0;
      this.retryMs = clock.monotonicMs() + PAUSE_MS;
      miss.whenFetched((isFetched) => {
        if (isFetched) this.retryMs = Number.NEGATIVE_INFINITY;
      });
      return;
    }
    store.applied(results.length < entries.length ? entries.slice(0, results.length) : entries);
    listener.applied();
  }

  private prefetch(entries: readonly LogEntry[]): void {
    const reads = entries
      .filter(({ kind }) => kind === COMMAND_ENTRY_KIND)
      .map(
        ({ data }) =>
          () =>
            this.prefetcher.read(data),
      );
    this.deps.store.prefetch(reads, PREFETCH_ROUNDS);
  }

  private watch(): void {
    const { store, log, fatal } = this.deps;
    const reason = store.error?.message;
    if (reason !== undefined && !this.loggedError) log.warn('the remote store is not available', { reason });
    if (reason === undefined && this.loggedError) log.info('the remote store is available again');
    this.loggedError = reason !== undefined;
    const refusal = this.checkCluster();
    if (refusal === undefined) this.catchUp();
    else fatal(refusal);
  }

  /**
   * Jumps to the newest remote checkpoint if needed. An overtaken leader has been deposed, and must first step down.
   */
  private catchUp(): void {
    const { store, machine } = this.deps;
    const { reset } = this;
    if (this.isJumping) return;
    if (reset !== undefined && reset.index <= machine.appliedIndex) {
      this.reset = undefined;
      this.advance(reset.index);
      reset.done();
    } else if (reset !== undefined || (store.isOvertaken && !this.member?.leading)) {
      this.isJumping = true;
      this.jump(Math.max(reset?.index ?? 0, machine.appliedIndex));
    }
  }

  /** Opens the newest checkpoint in steps, and replaces the state by it. That is InstallSnapshot without a transfer. */
  private jump(minIndex: number): void {
    const { store, machine, listener, clock, defer, log, fatal } = this.deps;
    let other: RemoteStore;
    let prepared: PreloadedNamespaceState | undefined;
    const prepare = (): boolean => {
      if (prepared === undefined) {
        other = store.reopen();
        prepared = new PreloadedNamespaceState(new VerifiedStore(other), machine);
      }
      return prepared.step();
    };
    const step = (): void => {
      if (this.isClosed) return;
      const isReady = store.misses.orMiss(prepare);
      if (isReady instanceof StoreCorruption) fatal(isReady);
      else if (isReady instanceof RowMiss) clock.setTimer(PAUSE_MS, () => this.jump(minIndex));
      else if (!isReady) defer(step);
      else if (other.checkpoints.applied.index < minIndex) fatal(tooOld(other.checkpoints.applied.index, minIndex + 1));
      else {
        // The store and the in-memory state are swapped in one event-loop iteration, so that no read sees a mix of two
        // states.
        store.exchange(other);
        this.deps.onExchange();
        machine.reload(prepared as PreloadedNamespaceState);
        log.info('resumed from the newest checkpoint of the remote store', { index: machine.appliedIndex });
        listener.replaced(() => {
          this.isJumping = false;
          this.catchUp();
        });
      }
    };
    step();
  }
}

function otherCluster(stored: string, ours: string): StartRefused {
  return new StartRefused(
    `the remote store belongs to cluster ${stored}, but this namenode to ${ours}. Check rfs.store`,
  );
}

function incomplete(index: number, headIndex: number): StartRefused {
  return new StartRefused(
    `the remote store is incomplete: its rows are those of log entry ${index}, and its head says ${headIndex}. ` +
      'Wait until its restore has finished, or restore it again',
  );
}

function tooOld(index: number, firstIndex: number): StartRefused {
  return new StartRefused(
    `the remote store ends with log entry ${index}, but the journal begins with ${firstIndex}: the changes between ` +
      'them are in neither. Check rfs.store, or restore a newer backup of the store. A namespace that is still in ' +
      'the name directory is moved with rfs namenode --migrate-store',
  );
}

function otherLog(index: number): StartRefused {
  return new StartRefused(
    `the remote store holds log entry ${index}, which is not in the log of this namenode: the store is a copy on ` +
      'which another group has worked, or the name directory is new or was restored. Check rfs.store. If no other ' +
      'namenode uses the store any more, recover from its content with rfs restore --in-place',
  );
}

import type { Clock, Timer } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { Journal } from '../journal/index.js';
import type { LogEntry, PeerId } from '../raft/index.js';
import type { ApplyLoop } from './apply-loop.js';
import { requestEntries } from './entry-requests.js';
import type { ReplicatorOptions } from './options.js';
import { isGapFillable, readJournalRoster } from './start.js';
import type { CommittedEntryFetcher, SharedState } from './types.js';

/** The pause after no member has sent the next entry. */
const RETRY_MS = 1000;

interface JournalGapDeps {
  readonly journal: Pick<Journal, 'owner' | 'memberships' | 'firstIndex' | 'term' | 'readCommitted'>;
  readonly loop: Pick<ApplyLoop, 'appliedIndex' | 'raise'>;
  /** The term of the last entry in the state. */
  readonly appliedTerm: Term;
  readonly fetch: CommittedEntryFetcher;
  /** Begins to move a shared state to `index`, if other namenodes have stored that entry. Returns false otherwise. */
  readonly skipTo: (index: LogIndex) => boolean;
  readonly clock: Clock;
}

/**
 * The committed entries between a namenode's state and the start of its log, which are damaged or were deleted. They are
 * fetched in batches from any member, this one included, and applied without being written to the journal. So a start
 * after a crash finds the rest of the gap again. The Raft core treats these entries as compacted.
 */
export class JournalGap {
  /** The last missing entry. */
  readonly lastIndex: LogIndex;
  /** Defined while no member sends the next entry: those that have not responded. */
  absentMembers: readonly PeerId[] | undefined;
  private readonly deps: JournalGapDeps;
  private readonly lastTerm: Term;
  private batch: readonly LogEntry[] = [];
  /** The term of the entry before the next batch. */
  private previousTerm: Term;
  /** The member that has sent the last batch, and gets the next request. */
  private source: PeerId;
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(deps: JournalGapDeps) {
    this.deps = deps;
    this.lastIndex = (deps.journal.firstIndex - 1) as LogIndex;
    this.lastTerm = deps.journal.term(this.lastIndex);
    this.previousTerm = deps.appliedTerm;
    this.source = deps.journal.owner;
  }

  /** The first missing entry. */
  get firstIndex(): LogIndex {
    return (this.deps.loop.appliedIndex + 1) as LogIndex;
  }

  /** False once the state has all entries of the gap, whether it has applied them or was replaced. */
  get isOpen(): boolean {
    return this.firstIndex <= this.lastIndex;
  }

  /** Must be called at the start and after entries were applied. Fetches a batch if the previous one is used up. */
  advance(): void {
    if (this.firstIndex <= (this.batch.at(-1)?.index ?? 0)) return;
    this.batch = [];
    this.scheduleRequests(0);
  }

  /** See `ApplyLoopEntrySource.entries`. The apply loop asks only for entries of the current batch. */
  entries(from: LogIndex, to: LogIndex, maxBytes: number, maxCount: number): LogEntry[] {
    const start = from - this.batch[0]!.index;
    const entries = this.batch.slice(start, start + Math.min(maxCount, to - from + 1));
    let bytes = 0;
    return entries.filter(({ data }, at) => {
      bytes += data.length;
      return at === 0 || bytes <= maxBytes;
    });
  }

  /** Sends no more requests, and ignores their responses. */
  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private scheduleRequests(delayMs: number): void {
    const { clock, skipTo } = this.deps;
    this.timer = clock.setTimer(delayMs, () => {
      if (this.isOpen && !skipTo(this.lastIndex)) this.request();
    });
  }

  private request(): void {
    const { journal, loop, fetch } = this.deps;
    const { firstIndex, lastIndex, lastTerm, previousTerm } = this;
    const members = [this.source, journal.owner, ...readJournalRoster(journal)!.members.map(({ id }) => id)];
    const fetchFromAny: CommittedEntryFetcher = (from, range, done) => {
      if (this.isStopped) return;
      if (from === journal.owner) done(journal.readCommitted(range));
      else fetch(from, range, done);
    };
    requestEntries(fetchFromAny, members, { firstIndex, lastIndex, lastTerm, previousTerm }, (result) => {
      if (this.isStopped || !this.isOpen) return;
      if (result.entries === undefined) {
        this.absentMembers = result.absent;
        this.scheduleRequests(RETRY_MS);
        return;
      }
      const { index, term } = result.entries.at(-1)!;
      this.batch = result.entries;
      this.previousTerm = term;
      this.source = result.source;
      this.absentMembers = undefined;
      loop.raise(index);
    });
  }
}

/**
 * The gap at a member's start; undefined if there is none, or if it cannot be filled.
 * @param skipTo see `RaftSnapshotInstaller.skipTo`
 */
export function findJournalGap(
  journal: Journal,
  loop: ApplyLoop,
  { applier, clock, fetchEntries: fetch }: ReplicatorOptions,
  skipTo: (shared: SharedState, index: LogIndex) => boolean,
): JournalGap | undefined {
  if (fetch === undefined || loop.damage !== undefined || !isGapFillable(journal, loop.appliedIndex)) return undefined;
  const { shared } = applier;
  const appliedTerm = (shared ?? applier).appliedTerm!;
  return new JournalGap({
    journal,
    loop,
    appliedTerm,
    fetch,
    clock,
    skipTo: (index) => shared !== undefined && skipTo(shared, index),
  });
}

import type { Clock, Timer } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { CommittedEntries, CommittedRange, Journal } from '../journal/index.js';
import { type LogEntry, LogEntryKind, type PeerId } from '../raft/index.js';
import type { ApplyLoop } from './apply-loop.js';
import { readJournalRoster } from './start.js';
import type { CommittedEntryFetcher } from './types.js';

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
 * The committed entries between a namenode's state and the start of its log, which damage in the journal hides. They are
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
    const { clock, journal, skipTo } = this.deps;
    this.timer = clock.setTimer(delayMs, () => {
      if (!this.isOpen || skipTo(this.lastIndex)) return;
      const members = readJournalRoster(journal)!.members.map(({ id }) => id);
      this.request([...new Set([this.source, journal.owner, ...members])], []);
    });
  }

  /** Asks the members one after another, until one sends entries. */
  private request([member, ...others]: readonly PeerId[], absent: readonly PeerId[]): void {
    const { journal, loop, fetch } = this.deps;
    if (member === undefined) {
      this.absentMembers = absent;
      this.scheduleRequests(RETRY_MS);
      return;
    }
    const range = { firstIndex: this.firstIndex, lastIndex: this.lastIndex, lastTerm: this.lastTerm };
    const onResponse = (response: CommittedEntries | Failure): void => {
      if (this.isStopped || !this.isOpen) return;
      if (isFailure(response)) this.request(others, [...absent, member]);
      else if (!beginsRange(response, range, this.previousTerm)) this.request(others, absent);
      else {
        const { index, term } = response.entries.at(-1)!;
        this.batch = response.entries;
        this.previousTerm = term;
        this.source = member;
        this.absentMembers = undefined;
        loop.raise(index);
      }
    };
    if (member === journal.owner) onResponse(journal.readCommitted(range));
    else fetch(member, range, onResponse);
  }
}

/** True if the response has entries, and these fit between an entry of `appliedTerm` and the end of the range. */
function beginsRange({ previousTerm, entries }: CommittedEntries, range: CommittedRange, appliedTerm: Term): boolean {
  const fits = ({ index, term, kind }: LogEntry, at: number): boolean =>
    index === range.firstIndex + at &&
    term >= (entries[at - 1]?.term ?? appliedTerm) &&
    (index < range.lastIndex ? term <= range.lastTerm : index === range.lastIndex && term === range.lastTerm) &&
    kind >= LogEntryKind.normal &&
    kind <= LogEntryKind.identity;
  return entries.length > 0 && (previousTerm === 0 || previousTerm === appliedTerm) && entries.every(fits);
}

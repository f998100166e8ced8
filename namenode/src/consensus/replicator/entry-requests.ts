import { type Failure, isFailure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { CommittedEntries, CommittedRange } from '../journal/index.js';
import {
  type LogEntry,
  LogEntryKind,
  NO_PEER,
  type PeerId,
  type RaftCore,
  type RaftMessage,
  type RaftSnapshotMeta,
} from '../raft/index.js';
import { decodeRoster } from './members/roster.js';
import type { CommittedEntryFetcher } from './types.js';

/** A range of entries that must follow an entry of `previousTerm`. */
type MissingRange = CommittedRange & { readonly previousTerm: Term };

/** The first entries of a range and the member that has sent them, or else the members that have not responded. */
type EntryRequestResult =
  | { readonly entries: readonly LogEntry[]; readonly source: PeerId }
  | { readonly entries?: undefined; readonly absent: readonly PeerId[] };

/** Asks the members one after another, until one sends entries that fit the range. */
export function requestEntries(
  fetch: CommittedEntryFetcher,
  members: Iterable<PeerId>,
  missing: MissingRange,
  done: (result: EntryRequestResult) => void,
): void {
  const { firstIndex, lastIndex, lastTerm } = missing;
  const ask = ([source, ...others]: readonly PeerId[], absent: readonly PeerId[]): void => {
    if (source === undefined) {
      done({ absent });
      return;
    }
    fetch(source, { firstIndex, lastIndex, lastTerm }, (response: CommittedEntries | Failure) => {
      if (isFailure(response)) ask(others, [...absent, source]);
      else if (beginsRange(response, missing)) done({ entries: response.entries, source });
      else ask(others, absent);
    });
  };
  ask([...new Set(members)], []);
}

/**
 * For a follower that has got no snapshot for `mark`: asks the other members for its next entries, which damage may hide
 * from the leader's log. They are committed, so every leader since has them, and `done` gets them as the append that the
 * current one would send. It gets no message if no member has them.
 */
export function requestEntriesAsAppend(
  fetch: CommittedEntryFetcher,
  core: RaftCore,
  mark: RaftSnapshotMeta,
  done: (messages: readonly RaftMessage[]) => void,
): void {
  const { self: to, committed: prevIndex } = core;
  const prevTerm = core.termAt(prevIndex);
  if (prevTerm === undefined || prevIndex >= mark.index) {
    done([]);
    return;
  }
  const others = decodeRoster(mark.membership.context).members.flatMap(({ id }) => (id === to ? [] : [id]));
  const range = { firstIndex: (prevIndex + 1) as LogIndex, lastIndex: mark.index, lastTerm: mark.term };
  requestEntries(fetch, others, { ...range, previousTerm: prevTerm }, ({ entries }) => {
    const { leader: from, term } = core;
    if (entries === undefined || from === NO_PEER || from === to) done([]);
    else {
      const commit = entries.at(-1)!.index;
      done([{ type: 'appendEntries', from, to, term, prevIndex, prevTerm, entries, commit, noReply: false }]);
    }
  });
}

function beginsRange({ previousTerm, entries }: CommittedEntries, range: MissingRange): boolean {
  const fits = ({ index, term, kind }: LogEntry, at: number): boolean =>
    index === range.firstIndex + at &&
    term >= (entries[at - 1]?.term ?? range.previousTerm) &&
    (index < range.lastIndex ? term <= range.lastTerm : index === range.lastIndex && term === range.lastTerm) &&
    kind >= LogEntryKind.normal &&
    kind <= LogEntryKind.identity;
  return entries.length > 0 && (previousTerm === 0 || previousTerm === range.previousTerm) && entries.every(fits);
}

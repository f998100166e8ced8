import { assert } from '@rfs/base/assert';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { PeerId } from '../raft/index.js';
import type { JournalContents } from './contents.js';
import { type JournalSegmentHeader, MAX_MEMBERSHIP_BYTES } from './format.js';

/** The position to which a log is reset: the last entry that a snapshot includes. */
export interface LogResetPosition {
  readonly index: LogIndex;
  readonly term: Term;
  /** The encoded membership in effect at `index`. */
  readonly membership: Uint8Array;
}

/** The journal's id and the member that owns it. */
export interface JournalIdentity {
  readonly journalId: Uint8Array;
  readonly owner: PeerId;
}

/** The header of a segment whose first entry is `first` or an earlier one. */
export function nextSegmentHeader(
  contents: JournalContents,
  identity: JournalIdentity,
  salt: number,
  first: number,
): JournalSegmentHeader {
  const previousIndex = Math.min(contents.lastIndex, first - 1) as LogIndex;
  const membership = contents.membershipAt(previousIndex);
  return {
    ...identity,
    ...following(contents, salt),
    reset: false,
    previousIndex,
    previousTerm: contents.term(previousIndex),
    hardState: contents.hardState,
    membershipIndex: membership?.index ?? (0 as LogIndex),
    membership: fitting(membership?.data ?? new Uint8Array(0)),
  };
}

/** The header of a segment that resets the log. Term and vote do not change. */
export function logResetSegmentHeader(
  contents: JournalContents,
  identity: JournalIdentity,
  salt: number,
  start: LogResetPosition,
): JournalSegmentHeader {
  return {
    ...identity,
    ...following(contents, salt),
    reset: true,
    previousIndex: start.index,
    previousTerm: start.term,
    hardState: { ...contents.hardState, commit: start.index },
    membershipIndex: start.index,
    membership: fitting(start.membership),
  };
}

function following({ active }: JournalContents, salt: number) {
  return { sequence: (active?.header.sequence ?? 0) + 1, salt, previousLength: active?.end ?? 0 };
}

function fitting(membership: Uint8Array): Uint8Array {
  assert(membership.length <= MAX_MEMBERSHIP_BYTES, `a membership of ${membership.length} bytes`);
  return membership;
}

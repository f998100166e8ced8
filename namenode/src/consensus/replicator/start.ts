import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { type Journal, JournalCorruption } from '../journal/index.js';
import {
  decodeMembership,
  EntryKind,
  encodeMembership,
  type LogEntry,
  type Membership,
  RaftCore,
  soleMember,
} from '../raft/index.js';
import { decodeRoster, type Roster } from './members/roster.js';
import type { ReplicatorOptions } from './options.js';
import type { Defer } from './types.js';

/** The Raft id of the member that creates a cluster. Members that join get other ids. */
export const FIRST_MEMBER_ID = 1;
const FIRST_TERM = 1 as Term;
const READ_AHEAD_BYTES = 1 << 20;

/** True if nothing was ever saved, or only the header of the first segment. */
export function isBlank(journal: Journal): boolean {
  return journal.lastIndex === 0 && journal.hardState.term === 0;
}

/** The roster of the newest membership; undefined while the journal has none. */
export function rosterIn({ memberships }: Pick<Journal, 'memberships'>): Roster | undefined {
  const newest = memberships.at(-1);
  return newest && decodeRoster(decodeMembership(newest.data).context);
}

/** True when the journal has a membership, and its owner is the only voter in the newest one. */
export function isSoleVoterIn({ memberships, owner }: Pick<Journal, 'memberships' | 'owner'>): boolean {
  const newest = memberships.at(-1);
  const membership = newest && decodeMembership(newest.data);
  return membership?.outgoing.length === 0 && membership.voters.join() === `${owner}`;
}

/**
 * Checks that the journal continues from the state machine's applied index, and that an empty journal is allowed.
 * Throws StartRefused or JournalCorruption.
 */
export function checkStart(journal: Journal, options: ReplicatorOptions): void {
  const { directory, alone, joins } = options;
  const applied = options.applier.appliedIndex;
  if (isBlank(journal)) {
    if (applied > 0) throw entriesLost(applied, directory, 'is empty');
    if (!alone && joins !== true)
      throw new StartRefused(`${directory} is empty and other members are configured: bootstrap one of them first`);
    return;
  }
  if (applied > journal.lastIndex) throw entriesLost(applied, directory, `ends with ${journal.lastIndex}`);
  if (applied < journal.firstIndex - 1) throw entriesLost(applied, directory, `starts with ${journal.firstIndex}`);
  if (journal.memberships.length === 0 && joins === true && applied === 0) return;
  if (journal.memberships.length === 0)
    throw new StartRefused(
      `the journal in ${directory} does not name its members. If other members are running, empty the name directory, except for its cluster-secret. Otherwise use "rfs restore FILE"`,
    );
  journal.verify((applied + 1) as LogIndex);
}

function entriesLost(applied: number, directory: string, found: string): StartRefused {
  return new StartRefused(
    `the state holds entry ${applied}, but the journal in ${directory} ${found}: entries that were on disk are lost. ` +
      'If other members of the group are running, empty the name directory of this node, keep its cluster-secret, and start ' +
      'it again',
  );
}

/** Appends the first entries of a new log: the cluster's identity, and a membership with this member alone. */
export function bootstrap(journal: Journal, options: ReplicatorOptions): void {
  if (journal.isNew) journal.initialize(FIRST_MEMBER_ID);
  const identity = options.identity();
  const context = options.context?.() ?? new Uint8Array(0);
  const membership = encodeMembership({ ...soleMember(journal.owner), context });
  const entries: LogEntry[] = [
    { index: 1 as LogIndex, term: FIRST_TERM, kind: EntryKind.identity, data: identity },
    { index: 2 as LogIndex, term: FIRST_TERM, kind: EntryKind.membership, data: membership },
  ];
  journal.append(entries, { term: FIRST_TERM, vote: journal.owner, commit: 2 as LogIndex });
}

/**
 * Preloads the entries written before startup, if there are other members that may need them. Loading them all on
 * demand would block the event loop when a member first needs an old entry. Corruption is reported later, to the reader
 * that needs the corrupt entries.
 */
export function readForOthers(journal: Journal, { voters, learners }: Membership, defer: Defer): void {
  if (voters.length + learners.length > 1) readAhead(journal, defer);
}

/** Reads a little in each event loop iteration. */
function readAhead(journal: Journal, defer: Defer): void {
  try {
    if (journal.readAhead(READ_AHEAD_BYTES)) defer(() => readAhead(journal, defer));
  } catch (error) {
    if (!(error instanceof JournalCorruption)) throw error;
  }
}

/**
 * Creates the Raft core for the owner of this journal. `joined` is the membership that admitted the member, and is not
 * in the log yet.
 */
export function coreOf(journal: Journal, options: ReplicatorOptions, joined?: Membership): RaftCore {
  const { peers } = options;
  const electionTicks = peers?.electionTicks ?? 10;
  const logged = journal.memberships.map(({ index, data }) => ({ index, membership: decodeMembership(data) }));
  return new RaftCore({
    self: journal.owner,
    hardState: journal.hardState,
    memberships: joined === undefined ? logged : [{ index: 0 as LogIndex, membership: joined }],
    log: journal,
    applied: options.applier.appliedIndex,
    random: options.random.fork('raft'),
    electionTicks,
    leaseTicks: peers?.leaseTicks ?? electionTicks,
    heartbeatTicks: peers?.heartbeatTicks ?? 1,
    restarted: !isBlank(journal),
    ...(peers?.appendBytes === undefined ? {} : { appendBytes: peers.appendBytes }),
    knownVersion: options.knownVersion ?? 0,
    extraElectionTicks: options.isJournalNode === true ? electionTicks : 0,
    cacheBytes: peers === undefined ? 0 : (peers.cacheBytes ?? 16 << 20),
  });
}

import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { type Journal, JournalCorruption, journalHasEntry, orJournalCorruption } from '../journal/index.js';
import {
  decodeMembership,
  encodeMembership,
  type LogEntry,
  LogEntryKind,
  type Membership,
  type PersistedRaftLog,
  RaftCore,
  singleNodeMembership,
} from '../raft/index.js';
import { decodeRoster, type MemberRoster } from './members/roster.js';
import type { ReplicatorOptions } from './options.js';
import type { Defer, LogApplier } from './types.js';

/** The Raft id of the member that creates a cluster. Members that join get other ids. */
export const FIRST_MEMBER_ID = 1;
const FIRST_TERM = 1 as Term;
const READ_AHEAD_BYTES = 1 << 20;

/** True if nothing was ever saved, or only the header of the first segment. */
export function isJournalBlank(journal: Journal): boolean {
  return journal.lastIndex === 0 && journal.hardState.term === 0;
}

/** The roster of the newest membership; undefined while the journal has none. */
export function readJournalRoster({ memberships }: Pick<Journal, 'memberships'>): MemberRoster | undefined {
  const newest = memberships.at(-1);
  return newest && decodeRoster(decodeMembership(newest.data).context);
}

/** True when the journal has a membership, and its owner is the only voter in the newest one. */
export function isSoleVoterIn({ memberships, owner }: Pick<Journal, 'memberships' | 'owner'>): boolean {
  const newest = memberships.at(-1);
  const membership = newest && decodeMembership(newest.data);
  return membership?.outgoing.length === 0 && membership.voters.join() === `${owner}`;
}

/** True if the newest membership has a voting namenode from which the journal's owner could fetch a state. */
export function hasOtherNamenodeIn(journal: Pick<Journal, 'memberships' | 'owner'>): boolean {
  const newest = journal.memberships.at(-1);
  const others = newest === undefined ? [] : decodeMembership(newest.data).voters.filter((id) => id !== journal.owner);
  return (
    readJournalRoster(journal)?.members.some(({ id, role }) => role === 'namenode' && others.includes(id)) === true
  );
}

/** True if the journal lacks entries after `appliedIndex`, and there are other members that may have them. */
export function isGapFillable(
  journal: Pick<Journal, 'memberships' | 'owner' | 'firstIndex'>,
  appliedIndex: number,
): boolean {
  if (appliedIndex >= journal.firstIndex - 1) return false;
  return readJournalRoster(journal)?.members.some(({ id }) => id !== journal.owner) === true;
}

/**
 * Checks that the journal continues from the state machine's applied index, and that an empty journal is allowed.
 * Throws StartRefused or JournalCorruption.
 * @param fillsGap true if the entries between the state and the journal will be fetched
 */
export function checkJournalAtStartup(journal: Journal, options: ReplicatorOptions, fillsGap: boolean): void {
  const { directory, alone, joins } = options;
  const applied = options.applier.appliedIndex;
  if (isJournalBlank(journal)) {
    if (applied > 0 && !alone)
      throw new JournalCorruption(directory, 0, `it is empty, but the state holds entry ${applied}`);
    if (applied > 0) throw entriesLost(applied, directory, 'is empty');
    if (!alone && joins !== true)
      throw new StartRefused(`${directory} is empty and other members are configured: bootstrap one of them first`);
    return;
  }
  const { loss } = journal;
  if (applied > Math.max(journal.lastIndex, typeof loss === 'object' ? loss.lastIndex : 0)) {
    // A sole voter continues from its state only if a broken write explains the gap.
    if (journal.memberships.length === 0 || (isSoleVoterIn(journal) && loss === undefined))
      throw entriesLost(applied, directory, `ends with ${journal.lastIndex}`);
    journal.setLoss('unknown');
  }
  if (applied < journal.firstIndex - 1 && options.applier.unusable === undefined && !fillsGap)
    throw journal.damage?.cause ?? entriesLost(applied, directory, `starts with ${journal.firstIndex}`);
  if (journal.memberships.length === 0 && joins === true && applied === 0) return;
  if (journal.memberships.length === 0)
    throw new StartRefused(
      `the journal in ${directory} does not name its members. If another namenode is healthy, empty the name directory, except for its cluster-secret. Otherwise use "rfs restore FILE"`,
    );
  const known = journalHasAppliedEntry(journal, options.applier) ? applied : 0;
  journal.verify((known + 1) as LogIndex);
}

/**
 * Throws JournalCorruption if the journal names its owner as the sole voter, but has lost an unknown number of writes.
 * Call it for a node with other members in its configuration.
 */
export function checkSoleVoterJournalIntact(
  member: { isSoleVoter: boolean; loss: Journal['loss'] },
  directory: string,
): void {
  if (!member.isSoleVoter || member.loss !== 'unknown') return;
  const finding = 'its end is lost, which may have given other members a vote (if not, use "rfs restore --in-place")';
  throw new JournalCorruption(directory, 0, finding);
}

/** True if the journal has the last entry of the applier's state. */
export function journalHasAppliedEntry(
  journal: Journal,
  { appliedIndex: index, appliedTerm: term }: LogApplier,
): boolean {
  return term === undefined || journalHasEntry(journal, { index, term });
}

function entriesLost(applied: number, directory: string, found: string): StartRefused {
  return new StartRefused(
    `the state holds entry ${applied}, but the journal in ${directory} ${found}: entries that were on disk are lost. ` +
      'If another namenode of the group is healthy, empty the name directory of this node, keep its cluster-secret, and start ' +
      'it again. Otherwise use "rfs restore FILE"',
  );
}

/** The error with which a member exits if the leader lacks an entry that the member knows to be committed. */
export function committedEntryLost(index: LogIndex, directory: string): StartRefused {
  return new StartRefused(
    `the committed entry ${index} in ${directory} differs from the leader's: the other members have continued without it, ` +
      'after "rfs haadmin -acceptLoss" or a rollback of their disks. Nothing was discarded. To follow them, empty the name ' +
      'directory of this node, except for its cluster-secret. To keep its version, stop all members and run "rfs restore --in-place" here',
  );
}

/** Appends the first entries of a new log: the cluster's identity, and a membership with this member alone. */
export function bootstrapRaftLog(journal: Journal, options: ReplicatorOptions): void {
  if (journal.isNew) journal.initialize(FIRST_MEMBER_ID);
  const identity = options.identity();
  const context = options.context?.() ?? new Uint8Array(0);
  const membership = encodeMembership({ ...singleNodeMembership(journal.owner), context });
  const entries: LogEntry[] = [
    { index: 1 as LogIndex, term: FIRST_TERM, kind: LogEntryKind.identity, data: identity },
    { index: 2 as LogIndex, term: FIRST_TERM, kind: LogEntryKind.membership, data: membership },
  ];
  journal.append(entries, { term: FIRST_TERM, vote: journal.owner, commit: 2 as LogIndex });
}

/** Restarts the log of a sole voter after its state, which contains the entries of the broken write. Returns the ticket. */
export function resetLogToAppliedState(journal: Journal, { appliedIndex: index, appliedTerm }: LogApplier): number {
  const term = appliedTerm as Term;
  if (term > journal.hardState.term) journal.append([], { ...journal.hardState, term });
  return journal.resetTo({ index, term, membership: journal.memberships.at(-1)!.data });
}

/**
 * Preloads the entries written before startup, if there are other members that may need them. Loading them all on
 * demand would block the event loop when a member first needs an old entry. The journal records any damage.
 */
export function preloadEntriesForPeers(journal: Journal, { voters, learners }: Membership, defer: Defer): void {
  if (voters.length + learners.length > 1) readAhead(journal, defer);
}

/** Reads a little in each event loop iteration. */
function readAhead(journal: Journal, defer: Defer): void {
  if (orJournalCorruption(() => journal.readAhead(READ_AHEAD_BYTES)) === true) defer(() => readAhead(journal, defer));
}

/** The journal as the core reads it. A member that needs a damaged entry gets a snapshot, as for a compacted one. */
function withoutDamagedEntries(journal: Journal): PersistedRaftLog {
  const unlessDamaged = <T>(read: () => T): T | undefined => {
    const result = orJournalCorruption(read);
    return result instanceof JournalCorruption ? undefined : result;
  };
  return {
    get firstIndex() {
      return journal.firstIndex;
    },
    get lastIndex() {
      return journal.lastIndex;
    },
    term: (index) => unlessDamaged(() => journal.term(index)),
    read: (from, to, maxBytes) => unlessDamaged(() => journal.read(from, to, maxBytes)) ?? [],
  };
}

/**
 * Creates the Raft core for the owner of this journal. `joined` is the membership that admitted the member, and is not
 * in the log yet.
 */
export function createRaftCore(journal: Journal, options: ReplicatorOptions, joined?: Membership): RaftCore {
  const { peers, applier } = options;
  const electionTicks = peers?.electionTicks ?? 10;
  const logged = journal.memberships.map(({ index, data }) => ({ index, membership: decodeMembership(data) }));
  return new RaftCore({
    self: journal.owner,
    hardState: journal.hardState,
    memberships: joined === undefined ? logged : [{ index: 0 as LogIndex, membership: joined }],
    log: withoutDamagedEntries(journal),
    applied: Math.max(
      journal.firstIndex - 1,
      journalHasAppliedEntry(journal, applier) ? applier.appliedIndex : 0,
    ) as LogIndex,
    loss: isSoleVoterIn(journal) ? undefined : journal.loss,
    random: options.random.fork('raft'),
    electionTicks,
    leaseTicks: peers?.leaseTicks ?? electionTicks,
    heartbeatTicks: peers?.heartbeatTicks ?? 1,
    restarted: !isJournalBlank(journal),
    ...(peers?.appendBytes === undefined ? {} : { appendBytes: peers.appendBytes }),
    knownVersion: options.knownVersion ?? 0,
    extraElectionTicks: options.isJournalNode === true ? electionTicks : 0,
    cacheBytes: peers === undefined ? 0 : (peers.cacheBytes ?? 16 << 20),
  });
}

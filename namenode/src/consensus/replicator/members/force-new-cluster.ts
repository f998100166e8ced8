import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { Journal, type JournalObserver, type JournalOptions, journalHasEntry } from '../../journal/index.js';
import { encodeMembership, type LogEntry, LogEntryKind, type PeerId, singleNodeMembership } from '../../raft/index.js';
import { isJournalBlank, readJournalRoster } from '../start.js';
import { type RaftMemberInfo, restoredGroupAncestors } from './group.js';
import { encodeRoster, type MemberRoster } from './roster.js';

/** A member that continues without the others, and the members that were lost. */
export interface ForceNewClusterResult {
  readonly self: RaftMemberInfo;
  readonly lost: readonly RaftMemberInfo[];
  /** The last entry of the old log, which counts as committed now. */
  readonly lastIndex: LogIndex;
}

/** A state that the journal may lack: a restored one, or the newest durable state of a remote store. */
export interface StoredCheckpoint {
  readonly clusterId: string;
  readonly index: LogIndex;
  readonly term: Term;
  /** The owner of an empty journal gets the Raft id after this one. */
  readonly lastMemberId: PeerId;
  /** See `restoredGroupAncestors`. By default that of the journal's group. */
  readonly lineage?: number[];
}

/** The parameters of the new single-member group. */
export interface ForceNewClusterOptions {
  /** The name and the addresses of the only member. They override what the journal records about its owner. */
  readonly node: Omit<RaftMemberInfo, 'id'>;
  /** The first command after the old log. */
  readonly command: Uint8Array;
  /**
   * If the journal does not contain this state's last entry, the journal is reset to that entry; the journal may then
   * even be empty. The term advances by a large random step, so that no lost member mistakes an entry of the new log
   * for one of its own.
   */
  readonly checkpoint?: StoredCheckpoint | undefined;
  /** This entry and all later ones are discarded, even if they are committed. The state must not contain them. */
  readonly discardFrom?: LogIndex | undefined;
  /** The start time of the backup that contains the checkpoint. */
  readonly backupMs?: number | undefined;
  /** True if the state comes from Apache HDFS. */
  readonly isMigration?: true | undefined;
}

/** If log indexes may be used again, the term is raised by up to this much. */
const MAX_TERM_STEP = 1 << 20;

type Done = (result: ForceNewClusterResult | Error) => void;

/**
 * The journal step of `rfs restore`, named as in etcd. Called before startup: the owner of this journal becomes the
 * only member. All entries of its journal count as committed, even those that never were. Entries that only the other
 * members had are lost. Raft gives no guarantee here, so the group gets a new incarnation, by which members and
 * datanodes detect a second group. Fails with StartRefused when the journal has no owner or no membership.
 */
export function forceNewCluster(
  options: Omit<JournalOptions, 'observer'>,
  { node, command, checkpoint, discardFrom, backupMs, isMigration }: ForceNewClusterOptions,
  done: Done,
): void {
  let result: ForceNewClusterResult | Error;
  let lastTicket = Number.POSITIVE_INFINITY;
  const finish: Done = (outcome) => journal.close(() => done(outcome));
  const observer: JournalObserver = {
    durable: (ticket) => {
      if (ticket < lastTicket) return;
      try {
        journal.setLoss(undefined);
      } catch (error) {
        result = error as Error;
      }
      finish(result);
    },
    full: finish,
    failed: finish,
    wrote: () => undefined,
  };
  const journal = Journal.open({ ...options, observer, dispensableIndex: Number.POSITIVE_INFINITY });
  const roster = rosterOf(journal, options.directory, checkpoint);
  if (roster instanceof Error) {
    finish(roster);
    return;
  }
  if (journal.isNew) journal.initialize(roster.lastId);
  const { owner, hardState } = journal;
  const self = { ...node, id: owner };
  const reset = checkpoint !== undefined && !journalHasEntry(journal, checkpoint) ? checkpoint : undefined;
  const lastIndex = reset?.index ?? (discardFrom === undefined ? journal.lastIndex : ((discardFrom - 1) as LogIndex));
  const commit = (lastIndex + 2) as LogIndex;
  const id = 1 + options.random.uint32() * 2 ** 16 + options.random.below(2 ** 16);
  const ancestors = checkpoint?.lineage ?? restoredGroupAncestors(roster.incarnation);
  const restoredMs = Math.floor(options.clock.nowMs());
  const incarnation = { id, restoredMs, index: commit, backupMs, ancestors, isMigration };
  const context = encodeRoster({ ...roster, members: [self], incarnation });
  const membership = encodeMembership({ ...singleNodeMembership(owner), context });
  if (reset !== undefined) journal.resetTo({ index: reset.index, term: reset.term, membership });
  result = { self, lost: roster.members.filter(({ id }) => id !== owner), lastIndex };
  const step = (checkpoint ?? discardFrom) === undefined ? 1 : 1 + options.random.below(MAX_TERM_STEP);
  const term = (Math.max(hardState.term, checkpoint?.term ?? 0) + step) as Term;
  // The command comes first, so that a crash cannot leave a sole voter whose log lacks the command.
  const entries: LogEntry[] = [
    { index: (lastIndex + 1) as LogIndex, term, kind: LogEntryKind.normal, data: command },
    { index: commit, term, kind: LogEntryKind.membership, data: membership },
  ];
  lastTicket = journal.append(entries, { term, vote: owner, commit });
}

/** The group of the journal's owner. For an empty journal, `lastId` is its owner. */
function rosterOf(journal: Journal, directory: string, checkpoint: StoredCheckpoint | undefined): MemberRoster | Error {
  const roster = readJournalRoster(journal);
  if (isJournalBlank(journal) || roster === undefined) {
    if (checkpoint === undefined)
      return new StartRefused(
        `the journal in ${directory} does not belong to a group, and there is no stored namespace. Run this on a former member, or use "rfs restore FILE"`,
      );
    const lastId = journal.isNew ? checkpoint.lastMemberId + 1 : journal.owner;
    return { clusterId: checkpoint.clusterId, lastId, members: [] };
  }
  if (checkpoint !== undefined && checkpoint.clusterId !== roster.clusterId) {
    return new StartRefused(
      `the remote store belongs to cluster ${checkpoint.clusterId}, but the journal in ${directory} to ${roster.clusterId}. Check rfs.store`,
    );
  }
  // The reset to the checkpoint would silently discard the intact entries after the damage.
  if (checkpoint && journal.damage && checkpoint.index < journal.damage.lastIndex) return journal.damage.cause;
  if (roster.members.some(({ id }) => id === journal.owner)) return roster;
  return new StartRefused(
    `member ${journal.owner}, whose journal is in ${directory}, is not a member of its group. Run this on a member, or use "rfs restore FILE"`,
  );
}

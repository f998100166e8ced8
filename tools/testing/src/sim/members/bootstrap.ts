import { SimulatedDisk } from '@rfs/base/disk';
import type { Disk, Random } from '@rfs/base/env';
import type { LogIndex, Term } from '@rfs/base/ids';
import { VirtualClock } from '@rfs/base/system';
import { Journal } from '@rfs/namenode/consensus/journal';
import { encodeMembership, type LogEntry, LogEntryKind, type PeerId } from '@rfs/namenode/consensus/raft';
import { encodeRoster, type RaftMemberInfo } from '@rfs/namenode/consensus/replicator';
import { raftGroupIdOf } from '@rfs/namenode/namespace';
import type { NamespaceCounters } from '@rfs/namenode/namespace/counters.fixture';
import { bootstrapLogEntry } from '../model/commands.js';

export const SIM_CLUSTER_ID = 'CID-sim';
export const SIM_NAME_DIRECTORY = '/name';
export const SIM_JOURNAL_DIRECTORY = `${SIM_NAME_DIRECTORY}/journal`;

/**
 * A disk with a journal of `owner` that has the first entries of every log: the identity of the cluster and its
 * members. The journal of an old cluster begins after `origin`, and its identity is in the store.
 */
export function bootstrappedDisk(
  owner: PeerId,
  members: readonly RaftMemberInfo[],
  random: Random,
  nameservice: string | undefined,
  origin: NamespaceCounters | undefined,
): SimulatedDisk {
  const disk = new SimulatedDisk();
  const membership = encodeMembership({
    voters: members.map(({ id }) => id),
    outgoing: [],
    learners: [],
    learnersNext: [],
    context: encodeRoster({
      clusterId: raftGroupIdOf(SIM_CLUSTER_ID, nameservice),
      lastId: members.at(-1)!.id,
      members,
    }),
  });
  const index = (origin?.index ?? 1) as LogIndex;
  const term = (origin?.term ?? 1) as Term;
  const commit = (index + 1) as LogIndex;
  const entries: LogEntry[] = [{ index: commit, term, kind: LogEntryKind.membership, data: membership }];
  writeJournal(disk, random, (journal) => {
    journal.initialize(owner);
    if (origin !== undefined) journal.resetTo({ index, term, membership });
    else entries.unshift({ index, term, kind: LogEntryKind.identity, data: bootstrapLogEntry(nameservice) });
    journal.append(entries, { term, vote: 0, commit });
  });
  return disk;
}

/**
 * Opens a journal that nobody else has open, writes to it and syncs it. The disk must answer at once or with `runAll`.
 */
export function writeJournal(disk: Disk, random: Random, write: (journal: Journal) => void): void {
  const journal = Journal.open({
    disk,
    directory: SIM_JOURNAL_DIRECTORY,
    random,
    clock: new VirtualClock(),
    observer: { durable: () => {}, full: () => {}, failed: () => {}, wrote: () => {} },
  });
  write(journal);
  if (disk instanceof SimulatedDisk) disk.runAll();
  journal.close(() => {});
}

import { option, optional } from '../option.js';
import { address, addresses, duration, integer, size, text } from '../types.js';

/** Settings of Raft and its journal. The keys are rfs's own, because HDFS stores its edits in another way. */
export const replicatorOptions = {
  peers: optional({
    key: 'rfs.raft.peers',
    type: addresses(),
    help:
      'RPC addresses of all members of the Raft group, also of journal nodes; by default the namenodes of the ' +
      'nameservice.',
    flag: 'peers',
  }),
  memberAddress: optional({
    key: 'rfs.namenode.member-address',
    type: address(),
    help: 'The address that only the other members of the group connect to. By default the port after the RPC port.',
    scoped: true,
  }),
  secretFile: optional({
    key: 'rfs.cluster.secret-file',
    type: text(),
    help:
      'The file with the secret that members use to prove who they are; by default cluster-secret in the name ' +
      'directory.',
  }),
  electionTimeoutMs: option({
    key: 'rfs.raft.election-timeout',
    type: duration('ms', 10),
    default: '600ms',
    help:
      'A follower starts a leader election when it hears nothing from the leader for this long, plus up to half ' +
      'of it at random.',
  }),
  peerHeartbeatMs: option({
    key: 'rfs.raft.heartbeat-interval',
    type: duration('ms', 1),
    default: '100ms',
    help: 'Time between heartbeats of the leader when it has nothing else to send.',
  }),
  diskLimitMs: option({
    key: 'rfs.raft.disk-timeout',
    type: duration('ms', 10),
    default: '1s',
    help:
      "When a leader's journal disk does not answer for this long, another member whose disk works takes over. " +
      'After five times this, the disk counts as hung.',
  }),
  maximumProposalBytes: option({
    key: 'rfs.raft.proposals.max-bytes',
    type: size(1024 * 1024),
    default: '64m',
    help: 'The most bytes of changes that may wait for the journal. Beyond that, callers are told to retry later.',
  }),
  maximumBatchBytes: option({
    key: 'rfs.journal.batch.max-bytes',
    type: size(4096, 256 * 1024 * 1024),
    default: '4m',
    help: 'The most bytes in one write to the journal.',
  }),
  segmentBytes: option({
    key: 'rfs.journal.segment.bytes',
    type: size(64 * 1024, 1024 ** 3),
    default: '16m',
    help: 'Size at which a journal segment is closed and a new one is started. A start reads the whole newest one.',
  }),
  retainedJournalBytes: option({
    key: 'rfs.journal.retained.bytes',
    type: size(0),
    default: '256m',
    help:
      'How much of the applied journal is kept for followers that are behind. A follower that needs more gets a ' +
      'snapshot.',
  }),
  retainedJournalMs: option({
    key: 'rfs.journal.retained.age',
    type: duration('ms'),
    default: '1d',
    help: 'Applied entries older than this are deleted even if there is room for them.',
  }),
  durableIntervalMs: option({
    key: 'rfs.journal.compaction.interval',
    type: duration('ms', 1),
    default: '5s',
    help: 'Time between log compactions: a namenode flushes its store, so that old journal entries can be deleted.',
  }),
  maximumJournalBytes: option({
    key: 'rfs.journal.max-bytes',
    type: size(1024 * 1024),
    default: '16g',
    help:
      'The largest size of a journal whose entries are still needed; then changes stop. Entries that are needed ' +
      'only while a member fetches a snapshot are kept up to half of it.',
  }),
  applyBatchEntries: option({
    key: 'rfs.apply.batch.max-entries',
    type: integer(1),
    default: '512',
    help: 'The most entries that are applied in one store transaction.',
  }),
  applySliceMs: option({
    key: 'rfs.apply.slice',
    type: duration('ms', 1),
    default: '10ms',
    help: 'How long a long task may run before it pauses to let requests run.',
  }),
  flushIntervalMs: option({
    key: 'rfs.namenode.store.flush-interval',
    type: duration('ms'),
    default: '300ms',
    help:
      'How long applied changes stay in the write buffer before they are flushed to the store. They are ' +
      'safe in the journal. During an export or a backup, they stay 20 times as long.',
  }),
  flushBytes: option({
    key: 'rfs.namenode.store.flush-bytes',
    type: size(0, 256 * 1024 * 1024),
    default: '8m',
    help: 'When the write buffer has this many bytes, it is flushed at once.',
  }),
  purgeBatchEntries: option({
    key: 'rfs.delete.purge.max-entries',
    type: integer(1, 100_000),
    default: '1000',
    help: 'How many entries of a deleted tree one purge command removes. With rfs.store it is at most 100.',
  }),
  federationRoot: optional({
    key: 'rfs.federation.root',
    type: addresses(),
    help:
      'RPC addresses of namenodes of the root group. With it, a new group becomes a further nameservice of that ' +
      'filesystem, named by dfs.nameservice.id. The root group ignores it if it has these addresses.',
  }),
  maximumRenamedEntries: option({
    key: 'rfs.federation.rename.max-entries',
    type: integer(1),
    default: '100000',
    help: 'The most files and directories that one rename takes from one nameservice to another.',
  }),
  heldCallMs: option({
    key: 'rfs.namenode.held-call.timeout',
    type: duration('ms'),
    default: '5s',
    help: 'How long a call waits while no leader can be reached.',
  }),
  slowFollowerMs: option({
    key: 'rfs.namenode.slow-follower.threshold',
    type: duration('ms'),
    default: '200ms',
    help:
      'A follower that stays this far behind the leader redirects each client once, with a StandbyException. 0 turns ' +
      "that off, for clusters in which Hadoop's clients are given the address of one namenode instead of the nameservice.",
  }),
  observerWaitMs: option({
    key: 'rfs.observer.wait',
    type: duration('ms', 1),
    default: '100ms',
    help:
      'How long a namenode holds a read until it has applied all changes that the client has seen. Then the ' +
      'leader answers the read.',
  }),
  completeWaitMs: option({
    key: 'rfs.namenode.report-wait.timeout',
    type: duration('ms'),
    default: '1s',
    help: 'How long complete and addBlock wait for block reports before they tell the client to retry later.',
  }),
};

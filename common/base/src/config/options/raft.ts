import { defineOption, defineOptionalOption } from '../option.js';
import {
  addressListSetting,
  addressSetting,
  byteSizeSetting,
  durationSetting,
  integerSetting,
  stringSetting,
} from '../option-types.js';

/** Settings of Raft and its journal. The keys are rfs's own, because HDFS stores its edits in another way. */
export const raftOptions = {
  peers: defineOptionalOption({
    key: 'rfs.raft.peers',
    type: addressListSetting(),
    help:
      'RPC addresses of all members of the Raft group, including journal nodes; by default the namenodes of the ' +
      'nameservice.',
    flag: 'peers',
  }),
  memberAddress: defineOptionalOption({
    key: 'rfs.namenode.member-address',
    type: addressSetting(),
    help: 'Address for Raft traffic between the members of the group. By default the RPC port plus one.',
    scoped: true,
  }),
  secretFile: defineOptionalOption({
    key: 'rfs.cluster.secret-file',
    type: stringSetting(),
    help: 'File with the shared secret with which members authenticate; by default cluster-secret in the name directory.',
  }),
  electionTimeoutMs: defineOption({
    key: 'rfs.raft.election-timeout',
    type: durationSetting('ms', 10),
    default: '600ms',
    help:
      'Election timeout: a follower starts an election after this long without a message from the leader, plus a ' +
      'random delay of up to 50%.',
  }),
  peerHeartbeatMs: defineOption({
    key: 'rfs.raft.heartbeat-interval',
    type: durationSetting('ms', 1),
    default: '100ms',
    help: 'Interval between heartbeats of an idle leader.',
  }),
  diskLimitMs: defineOption({
    key: 'rfs.raft.disk-timeout',
    type: durationSetting('ms', 10),
    default: '1s',
    help:
      "If the leader's journal disk is unresponsive for this long, a member with a working disk takes over. After " +
      'five times as long, the disk is considered hung.',
  }),
  maximumProposalBytes: defineOption({
    key: 'rfs.raft.proposals.max-bytes',
    type: byteSizeSetting(1024 * 1024),
    default: '64m',
    help: 'Maximum size of the changes waiting for the journal. Above it, clients are told to retry later.',
  }),
  maximumBatchBytes: defineOption({
    key: 'rfs.journal.batch.max-bytes',
    type: byteSizeSetting(4096, 256 * 1024 * 1024),
    default: '4m',
    help: 'Maximum size of one journal write.',
  }),
  segmentBytes: defineOption({
    key: 'rfs.journal.segment.bytes',
    type: byteSizeSetting(64 * 1024, 1024 ** 3),
    default: '16m',
    help: 'Size at which a journal segment is closed and a new one is started. The newest segment is read in full at startup.',
  }),
  retainedJournalBytes: defineOption({
    key: 'rfs.journal.retained.bytes',
    type: byteSizeSetting(0),
    default: '256m',
    help:
      'Amount of applied journal that is retained for lagging followers. A follower that is further behind ' +
      'receives a snapshot.',
  }),
  retainedJournalMs: defineOption({
    key: 'rfs.journal.retained.age',
    type: durationSetting('ms'),
    default: '1d',
    help: 'Maximum age of the retained applied journal entries.',
  }),
  durableIntervalMs: defineOption({
    key: 'rfs.journal.compaction.interval',
    type: durationSetting('ms', 1),
    default: '60s',
    help: 'Interval between log compactions, in which a namenode flushes its store so that old journal entries can be deleted.',
  }),
  maximumJournalBytes: defineOption({
    key: 'rfs.journal.max-bytes',
    type: byteSizeSetting(1024 * 1024),
    default: '16g',
    help:
      'Maximum size of the journal entries that are still needed. At this size, changes are blocked. Up to half of ' +
      'it is used for entries that are retained while a member fetches a snapshot.',
  }),
  applyBatchEntries: defineOption({
    key: 'rfs.apply.batch.max-entries',
    type: integerSetting(1),
    default: '512',
    help: 'Maximum number of entries applied in one store transaction.',
  }),
  applySliceMs: defineOption({
    key: 'rfs.apply.slice',
    type: durationSetting('ms', 1),
    default: '10ms',
    help: 'Time slice of a long task, after which it yields to requests.',
  }),
  scrubIntervalMs: defineOption({
    key: 'rfs.namenode.scrub.interval',
    type: durationSetting('ms', 1000),
    default: '6h',
    help: 'Time between two scrubs, in which a member verifies its whole journal and store with 3 % of one core.',
  }),
  flushIntervalMs: defineOptionalOption({
    key: 'rfs.namenode.store.flush-interval',
    type: durationSetting('ms'),
    help:
      'How long applied changes stay in the write buffer before they are flushed to the store. They are already ' +
      'durable in the journal. The default is 30s, and 300ms with rfs.store.',
  }),
  flushBytes: defineOption({
    key: 'rfs.namenode.store.flush-bytes',
    type: byteSizeSetting(0, 256 * 1024 * 1024),
    default: '8m',
    help: 'Size at which the write buffer is flushed immediately.',
  }),
  purgeBatchEntries: defineOption({
    key: 'rfs.delete.purge.max-entries',
    type: integerSetting(1, 100_000),
    default: '1000',
    help: 'Number of entries of a deleted tree that one purge command removes. With rfs.store, it is capped at 100.',
  }),
  federationRoot: defineOptionalOption({
    key: 'rfs.federation.root',
    type: addressListSetting(),
    help:
      "RPC addresses of the root group's namenodes. If set, a new group joins that file system as an additional " +
      "nameservice, named by dfs.nameservice.id. The root group ignores the setting if it lists the group's own " +
      'addresses.',
  }),
  maximumRenamedEntries: defineOption({
    key: 'rfs.federation.rename.max-entries',
    type: integerSetting(1),
    default: '100000',
    help: 'Maximum number of files and directories that one rename moves between nameservices.',
  }),
  heldCallMs: defineOption({
    key: 'rfs.namenode.held-call.timeout',
    type: durationSetting('ms'),
    default: '5s',
    help: 'How long a request waits for a leader to become reachable.',
  }),
  slowFollowerMs: defineOption({
    key: 'rfs.namenode.slow-follower.threshold',
    type: durationSetting('ms'),
    default: '200ms',
    help:
      'A follower that stays this far behind the leader redirects each client once, with a StandbyException. 0 ' +
      "disables this, for clusters in which Hadoop's clients are given the address of one namenode instead of the " +
      'nameservice.',
  }),
  observerWaitMs: defineOption({
    key: 'rfs.observer.wait',
    type: durationSetting('ms', 1),
    default: '100ms',
    help:
      'How long a namenode delays a read until it has applied all changes that the client has seen. After this ' +
      'time, the leader serves the read.',
  }),
  completeWaitMs: defineOption({
    key: 'rfs.namenode.report-wait.timeout',
    type: durationSetting('ms'),
    default: '1s',
    help: 'How long complete and addBlock wait for block reports before they tell the client to retry later.',
  }),
};

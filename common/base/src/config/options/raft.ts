import { defineOption, defineOptionalOption } from '../option.js';
import {
  addressListSetting,
  addressSetting,
  byteSizeSetting,
  durationSetting,
  integerSetting,
  stringSetting,
} from '../option-types.js';

/** Limits of the Raft replicator, which reads them by these names. */
export const replicatorOptions = {
  diskLimitMs: defineOption({
    key: 'rfs.raft.disk-timeout',
    type: durationSetting('ms', 10),
    default: '1s',
    help:
      "If the leader's journal disk is unresponsive for this long, a member with a working disk takes over. After " +
      'five times as long, the disk is considered hung. Raise it on disks whose syncs often take longer, such as ' +
      'network volumes.',
  }),
  waitingBytes: defineOption({
    key: 'rfs.raft.proposals.max-bytes',
    type: byteSizeSetting(1024 * 1024),
    default: '64m',
    help: 'Maximum size of the changes waiting for the journal. Above it, clients are told to retry later.',
    internal: true,
  }),
  segmentBytes: defineOption({
    key: 'rfs.journal.segment.bytes',
    type: byteSizeSetting(64 * 1024, 1024 ** 3),
    default: '16m',
    help: 'Size at which a journal segment is closed and a new one is started. The newest segment is read in full at startup.',
    internal: true,
  }),
  retainedBytes: defineOption({
    key: 'rfs.journal.retained.bytes',
    type: byteSizeSetting(0),
    default: '256m',
    help:
      'Amount of applied journal that is retained for lagging followers. A follower that is further behind receives ' +
      'a snapshot. Raise it if the namespace is large and restarted followers often need a snapshot.',
  }),
  maxJournalBytes: defineOption({
    key: 'rfs.journal.max-bytes',
    type: byteSizeSetting(1024 * 1024),
    default: '16g',
    help:
      'Maximum size of the journal entries that are still needed. At this size, changes are blocked. Up to half of ' +
      'it is used for entries that are retained while a member fetches a snapshot. Lower it on a small disk, or ' +
      'raise it to tolerate a longer outage of a namenode.',
  }),
};

/** Settings of Raft and its journal. The keys are rfs's own, because HDFS stores its edits in another way. */
export const raftOptions = {
  ...replicatorOptions,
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
  durableIntervalMs: defineOption({
    key: 'rfs.journal.compaction.interval',
    type: durationSetting('ms', 1),
    default: '60s',
    help: 'Interval between log compactions, in which a namenode flushes its store so that old journal entries can be deleted.',
    internal: true,
  }),
  scrubIntervalMs: defineOption({
    key: 'rfs.namenode.scrub.interval',
    type: durationSetting('ms', 1000),
    default: '6h',
    help:
      'Time between two scrubs, in which a member verifies its whole journal and store with 3 % of one core. ' +
      'Shorten it to find damaged metadata sooner.',
  }),
  flushIntervalMs: defineOptionalOption({
    key: 'rfs.namenode.store.flush-interval',
    type: durationSetting('ms'),
    help:
      'How long applied changes stay in the write buffer before they are flushed to the store. They are already ' +
      'durable in the journal. The default is 30s, and 300ms with rfs.store.',
    internal: true,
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
    help:
      'Maximum number of files and directories that one rename moves between nameservices. Raise it to rename ' +
      'larger trees, which are then unavailable for longer.',
  }),
  heldCallMs: defineOption({
    key: 'rfs.namenode.held-call.timeout',
    type: durationSetting('ms'),
    default: '5s',
    help: 'How long a request waits for a leader to become reachable.',
    internal: true,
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
};

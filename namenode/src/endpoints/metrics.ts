import { type Clock, type RoundTiming, roundOverdueMs } from '@rfs/base/env';
import type { CounterSeries, MetricInstruments } from '@rfs/base/metrics';
import {
  type HistogramSeries,
  LATENCY_BUCKETS,
  type MetricFamily,
  type Metrics,
  publishOverdueScans,
} from '@rfs/base/metrics';
import { catchStoreCorruption } from '@rfs/base/store';
import { protocols, type RpcServerStats } from '@rfs/protocol/rpc';
import type { DeleteRetentionMonitor, MigrationTrialMonitor } from '../active/index.js';
import type { CallLatencies } from '../admin/index.js';
import type { ClusterStats } from '../blocks/index.js';
import type { CacheMonitor } from '../clients/index.js';
import type { IntegrityMonitor } from '../consensus/integrity/index.js';
import type { ReplicationObserver } from '../consensus/replicator/index.js';
import { forwardProtocol, type RoutingCounts } from '../routing/index.js';

const MS = 1000;
const BATCH_BUCKETS: readonly number[] = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 4096];
/** Calls that are served from memory take tens of microseconds. */
const CALL_BUCKETS: readonly number[] = [0.00002, 0.00005, ...LATENCY_BUCKETS];
/** The gauges of one scrape share one calculation of the block manager's statistics. */
const STATS_AGE_MS = 100;

/** Values that are recorded when something happens. */
const EVENTS = {
  journalEntries: {
    kind: 'histogram',
    name: 'rfs_journal_batch_entries',
    help: 'Entries per journal write and sync',
    buckets: BATCH_BUCKETS,
  },
  journalSeconds: {
    kind: 'histogram',
    name: 'rfs_journal_sync_seconds',
    help: 'Duration of a journal write and sync',
    buckets: LATENCY_BUCKETS,
  },
  applyEntries: {
    kind: 'histogram',
    name: 'rfs_apply_batch_entries',
    help: 'Entries per namespace transaction',
    buckets: BATCH_BUCKETS,
  },
  applySeconds: {
    kind: 'histogram',
    name: 'rfs_apply_batch_seconds',
    help: 'Duration of a namespace transaction',
    buckets: LATENCY_BUCKETS,
  },
  proposalsRefused: {
    kind: 'counter',
    name: 'rfs_proposals_refused_total',
    help: 'Changes rejected because too many were queued',
  },
} as const;

/** The sources of the values that are read at each scrape. */
export interface MetricSources {
  readonly replication: {
    readonly leading: boolean;
    readonly term: number;
    readonly appliedIndex: number;
    readonly committedIndex: number;
    readonly firstIndex: number;
    readonly waiting: { readonly count: number; readonly waitingBytes: number };
    readonly disks: { readonly stalledMs: number };
    readonly journalBytes: number;
  };
  /** Empty while this node belongs to no group. */
  readonly groupId: () => string;
  readonly directories: { readonly failed: readonly string[] };
  readonly rpc: { readonly stats: RpcServerStats };
  /** The progress of fetching a Raft snapshot from another member, from 0 to 1; undefined unless a fetch is running. */
  readonly fetched: () => number | undefined;
  readonly integrity: Pick<IntegrityMonitor, 'own' | 'isTrusted' | 'repairCount' | 'restartCount'> & {
    readonly scrubber: { readonly overdueMs: number };
  };
  readonly blocks: {
    readonly safeMode: { readonly on: boolean };
    readonly parityScan: { readonly round: RoundTiming | undefined };
    stats(nowMs: number): ClusterStats;
    mapBytes(): number;
  };
  readonly namespace: {
    readonly leases: { readonly fileCount: number; readonly holderCount: number };
    readonly retryEntries: number;
    readonly state: { readonly version: number };
    readonly tree: { readonly cachedDirectories: number; root(): { readonly fileCount: number } | undefined };
  };
  /** Calls that wait for reports of replicas. */
  readonly replicaWaits: { readonly count: number };
  /** Calls in a group with several members. */
  readonly hedgedCalls: { readonly refusedCount: number };
  readonly routing: { readonly counts: RoutingCounts; readonly waitingCount: number };
  /** Background work that is waiting. */
  readonly scheduler: { readonly length: number };
  readonly scans: { readonly length: number };
  /** On the leader: the number of members whose release prevents raising the log version. */
  readonly outdatedMembers: () => number;
  readonly cacheMonitor: Pick<CacheMonitor, 'totals'>;
  readonly retention: Pick<DeleteRetentionMonitor, 'space' | 'purgedEarlyCount'>;
  readonly trial: Pick<MigrationTrialMonitor, 'heldBytes'>;
  readonly clock: Clock;
}

/** The sources that a journal node has too. */
type GroupSources = Pick<MetricSources, 'replication' | 'groupId' | 'rpc' | 'fetched' | 'integrity' | 'directories'>;

type Reading<Source> = readonly [name: string, help: string, read: (source: Source) => number];

const GROUP_GAUGES: readonly Reading<GroupSources>[] = [
  ['rfs_raft_is_leader', '1 while this node is the Raft leader', ({ replication }) => Number(replication.leading)],
  [
    'rfs_member_healthy',
    '0 while this member is damaged, disputed, recovering, stalled or low on space, or keeps restarting',
    ({ integrity }) => Number(integrity.own.problem === undefined),
  ],
  [
    'rfs_member_trusted',
    '0 while the namespace of this member is damaged or disputed',
    ({ integrity }) => Number(integrity.isTrusted),
  ],
  [
    'rfs_member_verified_timestamp_seconds',
    'End of the last scrub that found no damage; 0 before the first',
    ({ integrity }) => (integrity.own.verifiedMs ?? 0) / MS,
  ],
  [
    'rfs_member_compared_index',
    'Index of the last entry after which another namenode had an equal state',
    ({ integrity }) => integrity.own.comparedIndex ?? 0,
  ],
  ['rfs_raft_term', 'Term of the Raft group', ({ replication }) => replication.term],
  ['rfs_applied_index', 'Index of the last entry applied', ({ replication }) => replication.appliedIndex],
  ['rfs_committed_index', 'Index of the last entry known committed', ({ replication }) => replication.committedIndex],
  ['rfs_journal_first_index', 'Index of the oldest entry in the journal', ({ replication }) => replication.firstIndex],
  ['rfs_journal_size_bytes', 'Size of the journal on disk', ({ replication }) => replication.journalBytes],
  ['rfs_proposals_waiting', 'Changes waiting to be applied', ({ replication }) => replication.waiting.count],
  ['rfs_proposals_waiting_bytes', 'Size of the queued changes', ({ replication }) => replication.waiting.waitingBytes],
  [
    'rfs_disk_stall_seconds',
    'How long this node has been waiting for the disk of the journal or of the state',
    ({ replication }) => replication.disks.stalledMs / MS,
  ],
  [
    'rfs_name_directories_failed',
    'Failed name directories, which are no longer written',
    ({ directories }) => directories.failed.length,
  ],
  [
    'rfs_snapshot_fetched_ratio',
    'Fraction of a Raft snapshot that has been received; 1 while there is no snapshot transfer',
    ({ fetched }) => fetched() ?? 1,
  ],
  ['rfs_rpc_connections', 'Open RPC connections', ({ rpc }) => rpc.stats.connections],
  ['rfs_rpc_calls_in_flight', 'RPC calls in progress', ({ rpc }) => rpc.stats.callsInFlight],
];

const GAUGES: readonly Reading<MetricSources>[] = [
  ['rfs_calls_waiting', 'Calls waiting for a leader or a newer state', ({ routing }) => routing.waitingCount],
  ['rfs_safe_mode', '1 while safe mode is on', ({ blocks }) => Number(blocks.safeMode.on)],
  ['rfs_block_map_bytes', 'Memory of the block map', ({ blocks }) => blocks.mapBytes()],
  ['rfs_files', 'Files, directories and links', ({ namespace }) => namespace.tree.root()?.fileCount ?? 0],
  ['rfs_retained_files', 'Deleted files that can be undeleted', ({ retention }) => retention.space.files],
  [
    'rfs_retained_bytes',
    'Space used by deleted files that can be undeleted, including all replicas',
    ({ retention }) => retention.space.spaceBytes,
  ],
  [
    'rfs_trial',
    '1 while the cluster can be rolled back to Apache HDFS',
    ({ trial }) => Number(trial.heldBytes !== undefined),
  ],
  ['rfs_trial_held_bytes', 'Deleted replicas that datanodes keep for a rollback', ({ trial }) => trial.heldBytes ?? 0],
  ['rfs_cache_directives', 'Cache directives', ({ cacheMonitor }) => cacheMonitor.totals.directives],
  [
    'rfs_cache_needed_bytes',
    'Bytes needed by cache directives; reported only by the leader',
    ({ cacheMonitor }) => cacheMonitor.totals.bytesNeeded,
  ],
  [
    'rfs_cache_cached_bytes',
    'Bytes cached for cache directives',
    ({ cacheMonitor }) => cacheMonitor.totals.bytesCached,
  ],
  ['rfs_open_files', 'Files being written', ({ namespace }) => namespace.leases.fileCount],
  ['rfs_lease_holders', 'Clients that hold leases', ({ namespace }) => namespace.leases.holderCount],
  ['rfs_retry_cache_entries', 'Entries in the retry cache', ({ namespace }) => namespace.retryEntries],
  ['rfs_cached_directories', 'Directories in memory', ({ namespace }) => namespace.tree.cachedDirectories],
  ['rfs_replica_waits', 'Calls waiting for block reports', ({ replicaWaits }) => replicaWaits.count],
  [
    'rfs_log_version',
    'Version of the log, which determines how changes are applied',
    ({ namespace }) => namespace.state.version,
  ],
  [
    'rfs_log_version_outdated_members',
    'Members that block the upgrade to the next log version; 0 except on the leader',
    ({ outdatedMembers }) => outdatedMembers(),
  ],
  [
    'rfs_background_tasks',
    'Tasks in the queues of the cooperative schedulers',
    ({ scheduler, scans }) => scheduler.length + scans.length,
  ],
];

const GROUP_TOTALS: readonly Reading<GroupSources>[] = [
  [
    'rfs_rpc_connections_refused_total',
    'Connections closed at the limit of their number or of their memory',
    ({ rpc }) => rpc.stats.connectionsRefused,
  ],
  [
    'rfs_member_repairs_total',
    'Damaged or diverged stores that were replaced, and damaged parts of the journal that were dropped',
    ({ integrity }) => integrity.repairCount,
  ],
  [
    'rfs_member_restarts_total',
    'Restarts of this member with its current name directory',
    ({ integrity }) => integrity.restartCount,
  ],
  ['rfs_rpc_calls_total', 'RPC calls received', ({ rpc }) => rpc.stats.calls],
  ['rfs_rpc_malformed_total', 'Connections closed because of malformed data', ({ rpc }) => rpc.stats.malformed],
];

const TOTALS: readonly Reading<MetricSources>[] = [
  [
    'rfs_retained_purged_early_total',
    'Deleted entries that were purged early because a limit was reached',
    ({ retention }) => retention.purgedEarlyCount,
  ],
  ['rfs_reads_served_total', 'Reads that this namenode served locally', ({ routing }) => routing.counts.readsServed],
  [
    'rfs_reads_forwarded_total',
    'Reads that this namenode forwarded to the leader',
    ({ routing }) => routing.counts.readsForwarded,
  ],
  [
    'rfs_changes_served_total',
    'Changes that this namenode made as the leader',
    ({ routing }) => routing.counts.changesServed,
  ],
  [
    'rfs_changes_forwarded_total',
    'Changes that this namenode forwarded to the leader',
    ({ routing }) => routing.counts.changesForwarded,
  ],
  [
    'rfs_reads_waited_total',
    'Reads that waited until this namenode had applied what their clients have already seen',
    ({ routing }) => routing.counts.readsBehind,
  ],
  [
    'rfs_hedged_calls_refused_total',
    'Changes rejected because their client had sent the same call to another namenode',
    ({ hedgedCalls }) => hedgedCalls.refusedCount,
  ],
  [
    'rfs_clients_redirected_total',
    'Clients that this follower has redirected because it is slow',
    ({ routing }) => routing.counts.redirected,
  ],
  ['rfs_read_indexes_total', 'Calls that needed a ReadIndex request', ({ routing }) => routing.counts.readIndexes],
  ['rfs_calls_held_total', 'Calls that had to wait for a leader', ({ routing }) => routing.counts.held],
  [
    'rfs_calls_without_leader_total',
    'Calls for which no leader was found in time',
    ({ routing }) => routing.counts.withoutLeader,
  ],
];

const BLOCK_GAUGES: readonly Reading<ClusterStats>[] = [
  ['rfs_capacity_bytes', 'Capacity of the live datanodes', (stats) => stats.capacityBytes],
  ['rfs_used_bytes', 'Bytes that replicas use', (stats) => stats.usedBytes],
  ['rfs_remaining_bytes', 'Bytes that are free for replicas', (stats) => stats.remainingBytes],
  ['rfs_non_dfs_used_bytes', 'Bytes used by files that do not belong to HDFS', (stats) => stats.nonDfsUsedBytes],
  ['rfs_compression_saved_bytes', 'Space that compressed replicas save', (stats) => stats.compressionSavedBytes],
  ['rfs_sharing_saved_bytes', 'Space that deduplicated replicas save', (stats) => stats.sharingSavedBytes],
  ['rfs_xceivers', 'Data transfers on the live datanodes', (stats) => stats.xceiverCount],
  ['rfs_live_datanodes', 'Live datanodes', (stats) => stats.liveDatanodes],
  ['rfs_dead_datanodes', 'Dead datanodes', (stats) => stats.deadDatanodes],
  ['rfs_stale_datanodes', 'Stale datanodes: live, but with a late heartbeat', (stats) => stats.staleDatanodes],
  ['rfs_blocks', 'Blocks', (stats) => stats.blocks],
  ['rfs_blocks_complete', 'Complete blocks, whose length is final', (stats) => stats.completeBlocks],
  ['rfs_blocks_safe', 'Complete blocks that have the minimum number of replicas', (stats) => stats.safeBlocks],
  ['rfs_blocks_low_redundancy', 'Under-replicated blocks', (stats) => stats.lowRedundancyBlocks],
  [
    'rfs_blocks_highest_priority',
    'Blocks in danger of being lost',
    (stats) => stats.highestPriorityLowRedundancyBlocks,
  ],
  [
    'rfs_blocks_missing',
    'Blocks without any good replica, and block groups with too few internal blocks',
    (stats) => stats.missingBlocks,
  ],
  [
    'rfs_blocks_missing_replication_one',
    'Missing blocks of files with one replica',
    (stats) => stats.missingBlocksReplicationOne,
  ],
  ['rfs_block_groups', 'Blocks that are erasure-coded block groups', ({ groups }) => groups.blocks],
  [
    'rfs_block_groups_low_redundancy',
    'Block groups that lack internal blocks or racks',
    ({ groups }) => groups.lowRedundancyBlocks,
  ],
  [
    'rfs_block_groups_highest_priority',
    'Block groups that cannot lose another internal block',
    ({ groups }) => groups.highestPriorityLowRedundancyBlocks,
  ],
  [
    'rfs_block_groups_missing',
    'Block groups with too few internal blocks to be read',
    ({ groups }) => groups.missingBlocks,
  ],
  [
    'rfs_block_groups_corrupt',
    'Block groups with corrupt internal blocks',
    ({ groups }) => groups.corruptReplicaBlocks,
  ],
  [
    'rfs_block_groups_parity_mismatch',
    'Block groups whose parity does not match their data',
    (stats) => stats.parityMismatches,
  ],
  [
    'rfs_block_groups_rack_dependent',
    'Block groups that would not survive the loss of a rack',
    (stats) => stats.rackDependentGroups,
  ],
  ['rfs_blocks_corrupt', 'Blocks with corrupt replicas', (stats) => stats.corruptReplicaBlocks],
  [
    'rfs_reconstructions_pending',
    'Blocks whose reconstruction is pending',
    (stats) => stats.pendingReconstructionBlocks,
  ],
  ['rfs_deletions_pending', 'Replicas to be deleted', (stats) => stats.pendingDeletionBlocks],
  [
    'rfs_blocks_postponed',
    'Blocks with excess replicas that wait for fresh block reports',
    (stats) => stats.postponedBlocks,
  ],
  ['rfs_excess_replicas', 'Excess replicas', (stats) => stats.excessReplicas],
  ['rfs_future_bytes', 'Bytes of replicas that are newer than the namespace', (stats) => stats.bytesInFuture],
  ['rfs_queued_reports', 'Reports about blocks that this namenode does not know yet', (stats) => stats.queuedMessages],
];

/** One method in an RPC server's table. Each method has one such object, so it can be compared by identity. */
interface CalledMethod {
  readonly protocol: string;
  readonly name: string;
}

/** The totals of one method's calls since startup. */
export interface RpcMethodTotals extends CalledMethod {
  readonly calls: number;
  /** The number of calls that failed with an exception. */
  readonly failures: number;
  /** The total duration of the calls. */
  readonly seconds: number;
}

interface CallSeries {
  readonly seconds: HistogramSeries;
  readonly failures: CounterSeries;
  readonly ofClients: boolean;
}

/** The metrics of a namenode. Some are recorded when something happens, and the others are read on request. */
export class NamenodeMetrics implements ReplicationObserver {
  private readonly metrics: Metrics;
  private readonly events: MetricInstruments<typeof EVENTS>;
  private journalBytes = 0;
  private latencies: CallLatencies | undefined;
  private readonly seconds: MetricFamily<HistogramSeries>;
  private readonly failures: MetricFamily<CounterSeries>;
  private readonly calls = new Map<CalledMethod, CallSeries>();

  constructor(metrics: Metrics) {
    this.metrics = metrics;
    this.events = metrics.declare(EVENTS);
    metrics.measureTotal('rfs_journal_written_bytes_total', 'Bytes written to the journal', () => this.journalBytes);
    this.seconds = metrics.histograms(
      'rfs_rpc_call_seconds',
      'RPC call latency, by protocol and method',
      'method',
      CALL_BUCKETS,
    );
    this.failures = metrics.counters('rfs_rpc_failures_total', 'Calls that returned an exception', 'method');
  }

  /** Registers the metrics that are read from the components. Must be called once, when all components exist. */
  watch(sources: MetricSources): void {
    this.watchGroup(sources);
    for (const [name, help, read] of GAUGES)
      this.metrics.measure(name, help, () => catchStoreCorruption(() => read(sources)) ?? Number.NaN);
    for (const [name, help, read] of TOTALS) this.metrics.measureTotal(name, help, () => read(sources));
    const { blocks, clock } = sources;
    let stats: ClusterStats | undefined;
    let readMs = 0;
    for (const [name, help, read] of BLOCK_GAUGES) {
      this.metrics.measure(name, help, () => {
        const nowMs = clock.monotonicMs();
        if (stats === undefined || nowMs - readMs > STATS_AGE_MS) {
          stats = blocks.stats(nowMs);
          readMs = nowMs;
        }
        return read(stats);
      });
    }
  }

  /** Adds the metrics that every member of a group has: its role in the group, its journal and its RPC server. */
  watchGroup(sources: GroupSources & Partial<Pick<MetricSources, 'blocks'>>): void {
    publishOverdueScans(this.metrics, () => ({
      scrub: sources.integrity.scrubber.overdueMs,
      ...(sources.blocks && { parity: roundOverdueMs(sources.blocks.parityScan.round) }),
    }));
    this.metrics.describe('rfs_raft_group_info', 'Always 1; the label names the Raft group', 'group', sources.groupId);
    for (const [name, help, read] of GROUP_GAUGES) this.metrics.measure(name, help, () => read(sources));
    for (const [name, help, read] of GROUP_TOTALS) this.metrics.measureTotal(name, help, () => read(sources));
  }

  /** From now on, the duration of each client call is recorded in `latencies`. */
  timeClients(latencies: CallLatencies): void {
    this.latencies = latencies;
  }

  /** For RpcServerOptions.onCall. */
  readonly onCall = (method: CalledMethod, tookMs: number, failed: boolean): void => {
    const series = this.calls.get(method) ?? this.addCall(method);
    series.seconds.observe(tookMs / MS);
    if (series.ofClients) this.latencies?.record(tookMs);
    if (failed) series.failures.count++;
  };

  journalWrote(entryCount: number, bytes: number, durationMs: number): void {
    this.events.journalEntries.observe(entryCount);
    this.journalBytes += bytes;
    this.events.journalSeconds.observe(durationMs / MS);
  }

  appliedBatch(entryCount: number, durationMs: number): void {
    this.events.applyEntries.observe(entryCount);
    this.events.applySeconds.observe(durationMs / MS);
  }

  proposalRefused(): void {
    this.events.proposalsRefused.inc();
  }

  /** The totals of the completed calls, by method. */
  get methodTotals(): RpcMethodTotals[] {
    return Array.from(this.calls, ([{ protocol, name }, { seconds, failures }]) => ({
      protocol,
      name,
      calls: seconds.count,
      failures: failures.count,
      seconds: seconds.sum,
    }));
  }

  /** The synced journal writes: their number, their entries, and their total duration. */
  get journalWrites(): { readonly count: number; readonly entries: number; readonly seconds: number } {
    const { journalSeconds, journalEntries } = this.events;
    return { count: journalSeconds.count, entries: journalEntries.sum, seconds: journalSeconds.sum };
  }

  /** The names of methods come from the server's table, so their number is limited. */
  private addCall(method: CalledMethod): CallSeries {
    const { protocol, name } = method;
    const label = `${protocol.slice(protocol.lastIndexOf('.') + 1)}.${name}`;
    const ofClients = protocol === protocols.client.name || protocol === forwardProtocol.name;
    const series = { seconds: this.seconds.of(label), failures: this.failures.of(label), ofClients };
    this.calls.set(method, series);
    return series;
  }
}

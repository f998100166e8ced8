// The assembly of a member of a Raft group. The daemons and the simulator supply only its clock, storage and network.

import type { Clock, Disk, Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { BlockManager } from '../../blocks/index.js';
import {
  type IntegrityHistoryStore,
  IntegrityMonitor,
  type IntegrityMonitoredState,
} from '../../consensus/integrity/index.js';
import {
  type ActiveLeaderProbe,
  JournalNodeStateTransfer,
  MembershipManager,
  type RaftSnapshotClient,
} from '../../consensus/peers/index.js';
import {
  type CommittedEntryFetcher,
  type Defer,
  JournalNodeApplier,
  type MemberLogVersions,
  RaftGroupView,
  RaftReplicator,
  type ReplicatorOptions,
} from '../../consensus/replicator/index.js';
import {
  RaftSnapshotFetcher,
  RaftSnapshotSource,
  type RaftSnapshotTransport,
} from '../../consensus/state-transfer/index.js';
import type { IntegrityReportProto, MemberIntegrityProto } from '../../generated/raft.js';
import type { AttachedMember, StateReplication } from '../../storage/index.js';
import { ScanProgress } from './scan-progress.js';

/** What a namenode has, and a journal node lacks. */
export interface MemberState extends Pick<IntegrityMonitoredState, 'store' | 'persist' | 'scrubCheckpoint'> {
  readonly machine: { readonly appliedIndex: number; readonly groupId: string };
  readonly blocks: Pick<BlockManager, 'parityScan' | 'suspendsDeletions' | 'safeMode'>;
  readonly replication: StateReplication;
}

export interface MemberDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly defer: Defer;
  readonly log: Logger;
  readonly fatal: (error: Error) => void;
  /** For files that the redundant name directories do not get. */
  readonly disk: Disk;
  /** The first name directory, its journal, and a disk that writes to all name directories. */
  readonly directories: { readonly disk: Disk; readonly first: string; readonly journal: string };
  readonly history: IntegrityHistoryStore;
  /** Undefined on a journal node. */
  readonly state: MemberState | undefined;
  readonly peers: NonNullable<ReplicatorOptions['peers']> & { broadcast(report: IntegrityReportProto): void };
  readonly snapshots: RaftSnapshotTransport & Pick<RaftSnapshotClient, 'journalStart'>;
  readonly fetchEntries: CommittedEntryFetcher;
  readonly probeActive: ActiveLeaderProbe;
  readonly raft: Pick<ReplicatorOptions, 'observer' | 'limits' | 'alone' | 'identity' | 'context'>;
  readonly versions: MemberLogVersions;
  /** See `SuperuserDiskReserve.isLow`. */
  readonly isLowOnSpace: () => boolean;
  readonly scrubIntervalMs: number;
  /** What the status of this member shows beside its integrity. */
  readonly details: () => Partial<MemberIntegrityProto>;
}

/** The components of a member that need no ports. */
export interface AssembledMember extends AttachedMember {
  readonly membershipManager: MembershipManager;
  /** Raft snapshots for other members; undefined without a store on this machine. */
  readonly source: RaftSnapshotSource | undefined;
  /** Empty while the id is not known yet. */
  readonly clusterId: () => string;
  /** The progress of fetching a Raft snapshot from another member, from 0 to 1; undefined unless a fetch is running. */
  readonly fetched: () => number | undefined;
  /** Takes the report of another member. */
  readonly onReport: (report: IntegrityReportProto) => void;
  readonly close: (done: () => void) => void;
}

/**
 * Opens the journal and connects the components. The caller starts `integrity`, `replicator` and `membershipManager`, in
 * this order. Throws JournalCorruption or StartRefused.
 */
export function assembleMember(deps: MemberDeps): AssembledMember {
  const { clock, random, defer, log, history, state, peers, snapshots: transport, versions } = deps;
  const { disk, first: directory, journal } = deps.directories;
  const isJournalNode = state === undefined;
  const { applier, engine, onReset } = state?.replication ?? journalNodeReplication();
  const fetcher = engine && new RaftSnapshotFetcher({ disk, directory, engine, transport, clock, log });
  const replicator = RaftReplicator.open({
    ...deps.raft,
    ...journalEventLoggers(log),
    disk,
    directory: journal,
    clock,
    random,
    defer,
    applier,
    joins: !deps.raft.alone,
    isJournalNode,
    knownVersion: versions.known,
    peers,
    transfer: fetcher ?? new JournalNodeStateTransfer(transport, (index, done) => onReset?.(index, done)),
    fetchEntries: deps.fetchEntries,
    fatal: deps.fatal,
  });
  const group = new RaftGroupView(replicator);
  // Until the replicator starts, only the journal has the id if the store was never flushed or is damaged.
  const clusterId = (): string => group.roster.clusterId || state?.machine.groupId || replicator.storedRoster.clusterId;
  const fetched = (): number | undefined => fetcher?.progress;
  const integrity: IntegrityMonitor = new IntegrityMonitor({
    clock,
    log,
    history,
    scrubIntervalMs: deps.scrubIntervalMs,
    details: deps.details,
    isLowOnSpace: deps.isLowOnSpace,
    replicator,
    group,
    state: state && {
      ...state,
      isShared: engine === undefined,
      onTrustChanged: (isTrusted) => {
        state.blocks.suspendsDeletions = !isTrusted;
        source?.revoke();
      },
    },
    broadcast: (report) => {
      scans.saveIfDue();
      peers.broadcast({ ...report, parityScan: scans.parityScan, isStarting: state?.blocks.safeMode.startup });
    },
    fetched,
    obstacle: () => fetcher?.obstacle,
  });
  const scans = new ScanProgress({
    clock,
    history,
    scrubber: integrity.scrubber,
    parityScan: state?.blocks.parityScan,
  });
  const onReport = (report: IntegrityReportProto): void => {
    if (report.from === replicator.leader) scans.adoptParityScan(report.parityScan);
    integrity.onReport(report);
  };
  const source =
    engine &&
    new RaftSnapshotSource({
      disk: deps.disk,
      directory: `${directory}/copies`,
      engine,
      clock,
      random: random.fork('copies'),
      defer,
      membershipAt: (index) => replicator.membershipAt(index),
      pinAbove: (index) => replicator.retention.pinAbove(index),
      isTrusted: () => integrity.isTrusted,
      onDamage: (damage) => state?.store.report(damage),
    });
  const membershipManager = new MembershipManager({
    replicator,
    group,
    clusterId,
    versions,
    clock,
    log,
    isJournalNode,
    probeActive: deps.probeActive,
    isStarting: (peer) => integrity.isStarting(peer),
  });
  const close = (done: () => void): void => {
    scans.save();
    integrity.close();
    membershipManager.close();
    source?.close();
    replicator.close(done);
  };
  return { replicator, group, membershipManager, integrity, source, clusterId, fetched, onReport, close };
}

function journalNodeReplication(): StateReplication {
  const applier = new JournalNodeApplier();
  return {
    applier,
    onReset: (index, done) => {
      applier.appliedIndex = index;
      done();
    },
  };
}

function journalEventLoggers(log: Logger): Pick<ReplicatorOptions, 'onLoss' | 'onJournalGrowth' | 'hung'> {
  return {
    onLoss: (isDropped) =>
      log.warn(
        isDropped
          ? 'dropped the broken last write of the journal, which was interrupted or whose changes the store has'
          : 'the journal has lost a write; this member recovers with the help of the others',
      ),
    onJournalGrowth: (bytes, maxBytes) =>
      log.warn(
        'the journal keeps growing because a namenode still needs its entries; writes are blocked at the limit',
        {
          bytes,
          maxBytes,
        },
      ),
    hung: (hung) => {
      if (hung === undefined) log.info('the disks respond again');
      else
        log.error('a disk does not respond; writes are blocked unless another namenode can become the leader', {
          hung,
        });
    },
  };
}

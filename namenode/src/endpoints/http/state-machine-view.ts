import type { Clock } from '@rfs/base/env';
import { type ProcessMonitor, RecentAverage } from '@rfs/base/metrics';
import { catchStoreCorruption } from '@rfs/base/store';
import { isUpgradeFinalized } from '../../admin/index.js';
import { type BlockManager, type Datanode, StorageType } from '../../blocks/index.js';
import {
  countTokens,
  countZones,
  retainedDeletionSpace,
  runningMigrationTrial,
  type StateMachine,
} from '../../namespace/index.js';
import type { FairCallQueue } from '../../routing/index.js';
import type { RpcMethodTotals } from '../metrics.js';
import type {
  DatanodeStatusSnapshot,
  JournalActivity,
  NamenodeRole,
  NamenodeStatusSnapshot,
  NamenodeStatusView,
  RpcActivity,
} from './namenode-view.js';
import { percentUsed } from './percents.js';

/** The dependencies that the view reads, and facts that only the composition root knows. */
export interface StateMachineStatusViewOptions {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly clock: Clock;
  /** This node's present role in its group. */
  readonly role: () => NamenodeRole;
  /** Whether this node's vote counts in its group now. */
  readonly votes: () => boolean;
  readonly fault: () => string | undefined;
  readonly store?: () => NamenodeStatusSnapshot['store'];
  readonly backups?: () => NamenodeStatusSnapshot['backups'];
  readonly policies?: () => NamenodeStatusSnapshot['policies'];
  /** Wall-clock time in ms of the last change of the role; 0 if it never changed. */
  readonly lastTransitionMs: () => number;
  readonly hostAndPort: string;
  readonly hostName: string;
  readonly version: string;
  readonly isSecure: boolean;
  readonly usesKerberos: boolean;
  readonly minFreeRatio: number;
  readonly startedMs: number;
  readonly deletesFromMs: number;
  readonly process: ProcessMonitor;
  readonly corruptFiles: NamenodeStatusSnapshot['corruptFiles'];
  readonly maxObjects: number;
  readonly nameDirs: () => NamenodeStatusSnapshot['nameDirs'];
  /** dfs.namenode.stale.datanode.interval */
  readonly staleIntervalMs: number;
  readonly rpc: () => Omit<RpcActivity, 'calls' | 'averageMs' | 'methods' | 'queue'> & {
    readonly queue: Pick<FairCallQueue, 'length' | 'lengthOnWorkers' | 'total'>;
    readonly methods: readonly RpcMethodTotals[];
  };
  /** The journal's activity. `syncSeconds` is the total duration of all writes. */
  readonly journal: () => Omit<JournalActivity, 'averageSyncMs'> & { readonly syncSeconds: number };
}

/** As in FSNamesystem.getCurrentTokensCount. */
const UNKNOWN_COUNT = -1;
const MS_PER_SECOND = 1000;
const STORAGE_TYPES = Object.values(StorageType);

/** The view of a namenode that applies the log. */
export class StateMachineStatusView implements NamenodeStatusView {
  private readonly options: StateMachineStatusViewOptions;
  private readonly averages = new Map<string, RecentAverage>();

  constructor(options: StateMachineStatusViewOptions) {
    this.options = options;
  }

  snapshot(): NamenodeStatusSnapshot {
    const { machine, blocks, clock, staleIntervalMs, ...fixed } = this.options;
    const monotonicMs = clock.monotonicMs();
    // The status of a damaged namenode must stay readable.
    const root = catchStoreCorruption(() => machine.tree.root());
    const { snapshots } = machine.tree;
    let datanodes: DatanodeStatusSnapshot[] | undefined;
    const { syncSeconds, ...journal } = fixed.journal();
    return {
      role: fixed.role(),
      votes: fixed.votes(),
      fault: fixed.fault(),
      store: fixed.store?.(),
      backups: fixed.backups?.(),
      policies: fixed.policies?.(),
      hostAndPort: fixed.hostAndPort,
      hostName: fixed.hostName,
      version: fixed.version,
      isSecure: fixed.isSecure,
      usesKerberos: fixed.usesKerberos,
      nowMs: clock.nowMs(),
      startedMs: fixed.startedMs,
      deletesFromMs: fixed.deletesFromMs,
      process: fixed.process,
      corruptFiles: fixed.corruptFiles,
      isUpgradeFinalized: catchStoreCorruption(() => isUpgradeFinalized(machine)) ?? false,
      lastTransitionMs: fixed.lastTransitionMs(),
      filesystem: machine.identity,
      safeMode: blocks.safeMode.on ? blocks.safeModeTip(monotonicMs) : undefined,
      safeModeByHand: blocks.safeMode.manuallyOn && !blocks.safeMode.startup,
      needsForceExit: blocks.safeMode.needsForceExit,
      mountTableReason: blocks.safeMode.mountTableReason,
      hasCheckedAllBlocks: blocks.hasCheckedAllBlocks,
      appliedIndex: machine.appliedIndex,
      inodes: root === undefined ? 0 : root.fileCount + root.directoryCount + 1,
      directories: root === undefined ? 0 : root.directoryCount + 1,
      deleteRetentionMs: machine.limits.deleteRetentionMs,
      minFreeRatio: fixed.minFreeRatio,
      trial: catchStoreCorruption(() => runningMigrationTrial(machine.tree.store)),
      retainedBytes: catchStoreCorruption(() => retainedDeletionSpace(machine.tree).spaceBytes) ?? 0,
      openFiles: machine.leases.fileCount,
      writers: machine.leases.holderCount,
      // PERF: these two read the store, and the console asks for a snapshot every two seconds.
      get encryptionZones() {
        return catchStoreCorruption(() => countZones(machine.tree)) ?? UNKNOWN_COUNT;
      },
      get tokens() {
        return catchStoreCorruption(() => countTokens(machine.tree.store)) ?? UNKNOWN_COUNT;
      },
      snapshottableDirectories: snapshots.rootCount,
      snapshots: snapshots.count,
      rpc: this.rpc(monotonicMs),
      journal: { ...journal, averageSyncMs: this.averageMs('journal', journal.syncs, syncSeconds, monotonicMs) },
      maxObjects: fixed.maxObjects,
      nameDirs: fixed.nameDirs(),
      stats: blocks.stats(monotonicMs),
      // PERF: health checks do not read this.
      get datanodes() {
        datanodes ??= blocks.datanodeReport('ALL').map((node) => datanodeFacts(node, monotonicMs, staleIntervalMs));
        return datanodes;
      },
    };
  }

  private rpc(nowMs: number): RpcActivity {
    const { methods, queue, ...port } = this.options.rpc();
    const calls = methods.reduce((sum, method) => sum + method.calls, 0);
    const seconds = methods.reduce((sum, method) => sum + method.seconds, 0);
    return {
      ...port,
      calls,
      queue: {
        length: queue.length + queue.lengthOnWorkers,
        refused: queue.total('refused'),
        averageMs: this.averageMs('queue', queue.total('calls'), queue.total('waitedMs') / MS_PER_SECOND, nowMs),
      },
      averageMs: this.averageMs('all calls', calls, seconds, nowMs),
      methods: methods.map(({ seconds: took, ...method }) => ({
        ...method,
        averageMs: this.averageMs(`${method.protocol}.${method.name}`, method.calls, took, nowMs),
      })),
    };
  }

  private averageMs(name: string, count: number, seconds: number, nowMs: number): number {
    let average = this.averages.get(name);
    if (average === undefined) {
      average = new RecentAverage();
      this.averages.set(name, average);
    }
    return average.next(count, seconds, nowMs) * MS_PER_SECOND;
  }
}

function datanodeFacts(node: Datanode, nowMs: number, staleIntervalMs: number): DatanodeStatusSnapshot {
  const { registration, storages, leavingServiceStatus: leaving } = node;
  return {
    uuid: node.uuid,
    hostName: registration.hostName,
    ipAddr: registration.ipAddr,
    xferPort: registration.xferPort,
    ipcPort: registration.ipcPort,
    infoPort: registration.infoPort,
    infoSecurePort: registration.infoSecurePort,
    softwareVersion: registration.softwareVersion,
    rack: node.rack.path,
    alive: node.alive,
    stale: node.isStale(nowMs, staleIntervalMs),
    adminState: node.adminState,
    lastContactMs: nowMs - node.lastUpdateMs,
    lastReportMs: nowMs - node.lastReportMs,
    capacityBytes: node.capacityBytes,
    usedBytes: node.usedBytes,
    remainingBytes: node.remainingBytes,
    nonDfsUsedBytes: node.nonDfsUsedBytes,
    blockPoolUsedBytes: node.blockPoolUsedBytes,
    cacheCapacityBytes: node.cacheCapacityBytes,
    cacheUsedBytes: node.cacheUsedBytes,
    get blocks() {
      return node.replicaCount();
    },
    scheduledBlocks: STORAGE_TYPES.reduce((sum, type) => sum + node.scheduled(type), 0),
    transfers: node.xceiverCount,
    readBytesPerSecond: node.traffic.readBytesPerSecond,
    writtenBytesPerSecond: node.traffic.writtenBytesPerSecond,
    certificateExpiryMs: node.certificateExpiryMs,
    stops: node.isShuttingDown,
    maintenanceLeftMs: node.underMaintenance ? node.maintenanceUntilMs - nowMs : undefined,
    // PERF: the console asks for a snapshot every two seconds, and needs nothing about single storages.
    get storages() {
      return storages.map((storage) => ({
        id: storage.id,
        type: storage.type,
        health: storage.health,
        capacityBytes: storage.capacityBytes,
        usedBytes: storage.usedBytes,
        remainingBytes: storage.remainingBytes,
        blocks: storage.replicaCount,
      }));
    },
    failedVolumes: node.failedVolumes,
    failures: node.failures,
    slowDisks: node.slowDisks,
    slowReports: node.slowPeers.reports(nowMs),
    leaving:
      leaving === undefined || !node.isLeavingService
        ? undefined
        : {
            blocks: leaving.blocks,
            openBlocks: leaving.openBlocks,
            outOfServiceOnlyBlocks: leaving.outOfServiceOnlyBlocks,
            forMs: Math.trunc(nowMs - leaving.sinceMs),
          },
    get staleStorages() {
      return storages.filter((storage) => storage.contentsStale).length;
    },
    get storagePercents() {
      return storages.map(({ blockPoolUsedBytes, capacityBytes }) =>
        capacityBytes <= 0 ? 0 : percentUsed(blockPoolUsedBytes, capacityBytes),
      );
    },
  };
}

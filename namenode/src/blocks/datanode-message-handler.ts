import { ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { Failure, isFailure } from '@rfs/base/failure';
import { isId } from '@rfs/base/ids';
import type { ReportBucketSet } from '@rfs/protocol/block-reports';
import type { DatanodeCommandDispatcher } from './command-dispatcher.js';
import type { HeartbeatResult } from './datanodes/commands.js';
import type { Datanode, DatanodeStorageInfo } from './datanodes/datanode.js';
import { MAX_CACHED_REPLICAS } from './datanodes/datanode-cache.js';
import type { DatanodeManager } from './datanodes/datanode-manager.js';
import type { DatanodeLiveness } from './datanodes/liveness.js';
import { checkDatanodeUuidConflict, checkReportedStorages } from './datanodes/registration-checks.js';
import type { StorageTable } from './datanodes/storage-table.js';
import type { ParityMismatches } from './health/parity-mismatches.js';
import type { ReplicaDigestComparer } from './health/replica-digest-comparer.js';
import { type BlockMap, UNUSABLE_REPLICA_MASK } from './map/block-map.js';
import type { BlockMapReplicaUpdater } from './map/replica-updater.js';
import type { NamenodeStatus } from './namenode-status.js';
import type { DatanodeAdminManager } from './redundancy/datanode-admin-manager.js';
import type { BlockRepairTasks } from './repair/repair-tasks.js';
import type { BlockReportLeaseManager } from './reports/block-report-lease-manager.js';
import type { BlockReportCallback, FullReportProcessor } from './reports/full-report-processor.js';
import type { ReplicaReportProcessor } from './reports/report-processor.js';
import type { SafeMode } from './safe-mode.js';
import type {
  BlockReportContext,
  DatanodeRegistration,
  FullBlockReport,
  HashedBlockReport,
  HeartbeatReport,
  IncrementalReportEntry,
  ReplicaDigests,
  StorageDescription,
} from './types.js';

const REGISTER: HeartbeatResult = {
  commands: [{ kind: 'register' }],
  fullReportLeaseId: 0,
  verify: [],
  wantsReport: false,
};

interface Deps {
  readonly status: NamenodeStatus;
  readonly table: StorageTable;
  readonly liveness: DatanodeLiveness;
  readonly datanodes: DatanodeManager;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly digests: ReplicaDigestComparer;
  readonly parity: ParityMismatches;
  readonly tasks: BlockRepairTasks;
  readonly adminManager: DatanodeAdminManager;
  readonly leases: BlockReportLeaseManager;
  readonly reportProcessor: ReplicaReportProcessor;
  readonly reports: FullReportProcessor;
  readonly safeMode: SafeMode;
  readonly dispatcher: DatanodeCommandDispatcher;
  readonly setTime: (nowMs: number) => void;
}

/** Processes what datanodes report about themselves and their replicas, and gives them their commands. */
export class DatanodeMessageHandler {
  /** The number of cache reports that differed from the one before. */
  changedCacheReports = 0;
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** Registers a datanode. Fails with REFUSED if another running datanode has the same uuid. */
  register(registration: DatanodeRegistration, nowMs: number): Datanode | Failure {
    const { setTime, datanodes, leases, adminManager } = this.deps;
    setTime(nowMs);
    const refused = checkDatanodeUuidConflict(this.deps, registration);
    if (refused !== undefined) return refused;
    const revived = datanodes.get(registration.uuid)?.alive === false;
    const datanode = datanodes.register(registration, nowMs);
    leases.release(datanode);
    if (revived) adminManager.revived(datanode);
    return datanode;
  }

  /**
   * Handles a heartbeat. `ip` is the socket's remote address. A datanode that is unknown, dead or has moved is told to
   * register. So is an Apache datanode whose report is awaited. A datanode whose storages cannot be accepted counts as
   * dead, and the response has the reason.
   */
  heartbeat(uuid: string, ip: string, xferPort: number, report: HeartbeatReport, nowMs: number): HeartbeatResult {
    const { setTime, datanodes, dispatcher, status, parity, reports, leases, safeMode, tasks, map } = this.deps;
    setTime(nowMs);
    const datanode = datanodes.get(uuid);
    if (datanode === undefined || !datanodes.isRegistered(uuid, ip, xferPort)) return REGISTER;
    const storages = report.reports.map(({ storage, failed }) =>
      failed ? { ...storage, health: 'FAILED' as const } : storage,
    );
    const refusal = checkReportedStorages(this.deps, datanode, storages);
    if (refusal !== undefined) {
      datanodes.expel(datanode);
      return { ...REGISTER, refusal };
    }
    datanodes.heartbeat(datanode, report, nowMs);
    if (report.repairs !== undefined) tasks.processStatus(datanode, report.repairs);
    if (report.parity !== undefined && status.leader) parity.reported(datanode, report.parity, nowMs);
    map.changes.flush();
    if (datanode.mustRegister) return REGISTER;
    const mayReport = report.requestFullReportLease && !reports.isFull;
    const fullReportLeaseId = mayReport ? leases.request(datanode, nowMs) : 0;
    // While the map is rebuilt, a full queue stays full.
    const retries = report.requestFullReportLease && fullReportLeaseId === 0 && (mayReport || !status.rebuilding);
    const isLeader = status.leader && report.withholdCommands !== true;
    const acceptsCommands = isLeader && !safeMode.on;
    const commands = acceptsCommands ? dispatcher.commands(datanode, report) : [];
    map.changes.flush();
    return {
      commands,
      fullReportLeaseId,
      verify: acceptsCommands ? dispatcher.verifies(datanode) : [],
      wantsReport: (isLeader && datanode.owesReport) || (acceptsCommands && datanode.owesSecondReport(nowMs)),
      nextHeartbeatMs: tasks.nextHeartbeatMs(datanode) ?? (retries ? leases.scheduleRetry(datanode, nowMs) : undefined),
    };
  }

  /**
   * Queues the storage reports of one RPC call. `tick` processes them. `done` is called once for each of them. Refuses
   * an unregistered sender (UNREGISTERED: respond with a register command), an expired lease or a list of buckets
   * without its comparison (INVALID_REPORT_LEASE), and storages that cannot be accepted (REFUSED).
   */
  fullReport(
    uuid: string,
    reports: readonly FullBlockReport[],
    context: BlockReportContext,
    nowMs: number,
    done: BlockReportCallback,
  ): Failure | undefined {
    const { datanodes, leases } = this.deps;
    const datanode = this.admitReport(uuid, reports, context, nowMs);
    if (isFailure(datanode)) return datanode;
    const storages = reports.map(({ storage }) => datanodes.updateStorage(datanode, storage));
    for (const [at, { buckets, storage }] of reports.entries()) {
      if (
        buckets !== undefined &&
        !this.deps.reports.comparisons.isCompletedBy(storages[at]!, buckets, context.leaseId)
      )
        return new Failure('INVALID_REPORT_LEASE', `the listed buckets of storage ${storage.id} were not requested`);
    }
    for (const [at, report] of reports.entries()) this.deps.reports.submit(storages[at]!, report, done);
    datanode.mustRegister = false;
    if (context.currentRpc + 1 === context.totalRpcs) leases.release(datanode);
    return undefined;
  }

  /** The parameter of `reportBucketOf` that datanodes must use for their hashes. */
  get bucketRangeBits(): number {
    return this.deps.replicas.rangeBits;
  }

  /**
   * Compares bucket hashes with the block map. Returns for each storage the buckets that `fullReport` must list under
   * the same lease, or undefined for all. Fails like `fullReport`.
   */
  compareHashes(
    uuid: string,
    reports: readonly HashedBlockReport[],
    context: BlockReportContext,
    nowMs: number,
  ): (ReportBucketSet | undefined)[] | Failure {
    const datanode = this.admitReport(uuid, reports, context, nowMs);
    if (isFailure(datanode)) return datanode;
    return reports.map(({ storage, hashes }) =>
      this.deps.reports.comparisons.compare(
        this.deps.datanodes.updateStorage(datanode, storage),
        hashes,
        context.leaseId,
      ),
    );
  }

  private admitReport(
    uuid: string,
    reports: readonly (FullBlockReport | HashedBlockReport)[],
    context: BlockReportContext,
    nowMs: number,
  ): Datanode | Failure {
    const { setTime, datanodes, leases } = this.deps;
    setTime(nowMs);
    const datanode = datanodes.get(uuid);
    if (datanode?.alive !== true) return new Failure('UNREGISTERED', `datanode ${uuid} is not registered`);
    if (!leases.check(datanode, context.leaseId, nowMs)) {
      return new Failure('INVALID_REPORT_LEASE', `lease ${context.leaseId} of datanode ${uuid} is not valid`);
    }
    const refused = checkReportedStorages(
      this.deps,
      datanode,
      reports.map(({ storage }) => storage),
    );
    return refused ?? datanode;
  }

  /**
   * Processes the incremental report of one storage at once. Refuses an unregistered sender (UNREGISTERED), and a
   * storage that cannot be accepted (REFUSED). A report about a failed storage is ignored: it was queued before the
   * failure.
   */
  incrementalReport(
    uuid: string,
    storage: StorageDescription,
    entries: readonly IncrementalReportEntry[],
    nowMs: number,
  ): Failure | undefined {
    const { setTime, datanodes, reportProcessor, map } = this.deps;
    setTime(nowMs);
    const datanode = datanodes.get(uuid);
    if (datanode?.alive !== true) return new Failure('UNREGISTERED', `datanode ${uuid} is not registered`);
    let target = datanode.storage(storage.id);
    if (target === undefined) {
      // Heartbeats omit failed storages. If this storage is new instead, its first full report will list the replicas.
      if (datanode.heartbeatSinceRegistration && datanode.failedVolumes > 0) return undefined;
      const refused = checkReportedStorages(this.deps, datanode, [storage]);
      if (refused !== undefined) return refused;
      target = datanodes.updateStorage(datanode, storage);
    }
    if (target.health === 'FAILED') return undefined;
    for (const entry of entries) {
      const hint = entry.deleteHint === '' ? undefined : datanodes.get(entry.deleteHint);
      reportProcessor.incremental(target, entry, hint);
    }
    map.changes.flush();
    return undefined;
  }

  /** Records the ids of all replicas that a datanode has cached. Fails with REFUSED if there are implausibly many. */
  cacheReport(uuid: string, blocks: readonly number[]): Failure | undefined {
    if (blocks.length > MAX_CACHED_REPLICAS) {
      return new Failure('REFUSED', `a cache report may have at most ${MAX_CACHED_REPLICAS} blocks`);
    }
    if (this.deps.datanodes.get(uuid)?.cache.report(blocks.filter(isId)) === true) this.changedCacheReports++;
    return undefined;
  }

  /** Processes the digests of a datanode's existing replicas. Returns a failure if any are malformed. */
  processDigests(uuid: string, chunks: readonly ReplicaDigests[]): Failure | undefined {
    const datanode = this.deps.datanodes.get(uuid);
    let failure: Failure | undefined;
    for (const digests of chunks) {
      const storage = datanode?.storage(digests.storageId);
      if (storage !== undefined) failure ??= processDigests(this.deps, storage, digests);
    }
    this.deps.map.changes.flush();
    return failure;
  }
}

/**
 * Processes one chunk of the digests that a datanode has for its replicas. Digests are ignored if the map does not know
 * the replica, or knows it with another stamp or length; the datanode will send them again. Returns a failure for
 * malformed entries.
 */
function processDigests(deps: Deps, storage: DatanodeStorageInfo, digests: ReplicaDigests): Failure | undefined {
  const { map, digests: compared } = deps;
  const reader = new ByteReader(digests.entries);
  try {
    for (let i = 0; i < digests.count; i++) {
      const id = reader.zigzagId();
      const lengthBytes = reader.varint64();
      const stamp = reader.varint64();
      const high = reader.uint32();
      const low = reader.uint32();
      const slot = map.slotOf(id);
      if (slot < 0 || map.stampOf(slot) !== stamp || map.lengthOf(slot) !== lengthBytes) continue;
      const ref = map.find(slot, storage.index);
      if (ref < 0 || (map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0) continue;
      compared.record(slot, ref, high, low);
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    return new Failure('IO', `digests of ${storage.id}: ${error.message}`);
  }
}

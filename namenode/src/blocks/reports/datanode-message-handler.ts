import { ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { Failure, isFailure } from '@rfs/base/failure';
import { isId } from '@rfs/base/ids';
import type { ReportBucketSet } from '@rfs/protocol/block-reports';
import type { BlockManagerContext } from '../context.js';
import type { HeartbeatResult } from '../datanodes/commands.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { MAX_CACHED_REPLICAS } from '../datanodes/datanode-cache.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import { checkDatanodeUuidConflict, checkReportedStorages } from '../datanodes/registration-checks.js';
import { UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { DatanodeCommandDispatcher } from '../redundancy/command-dispatcher.js';
import type { DatanodeAdminManager } from '../redundancy/datanode-admin-manager.js';
import type { SafeMode } from '../safe-mode.js';
import type {
  BlockReportContext,
  DatanodeRegistration,
  FullBlockReport,
  HashedBlockReport,
  HeartbeatReport,
  IncrementalReportEntry,
  ReplicaDigests,
  StorageDescription,
} from '../types.js';
import type { BlockReportLeaseManager } from './block-report-lease-manager.js';
import type { BlockReportCallback, FullReportProcessor } from './full-report-processor.js';
import type { ReplicaReportProcessor } from './report-processor.js';

const REGISTER: HeartbeatResult = {
  commands: [{ kind: 'register' }],
  fullReportLeaseId: 0,
  verify: [],
  wantsReport: false,
};

/** Processes what datanodes report about themselves and their replicas, and gives them their commands. */
export class DatanodeMessageHandler {
  /** The number of cache reports that differed from the one before. */
  changedCacheReports = 0;
  private readonly context: BlockManagerContext;
  private readonly datanodes: DatanodeManager;
  private readonly leases: BlockReportLeaseManager;
  private readonly adminManager: DatanodeAdminManager;
  private readonly dispatcher: DatanodeCommandDispatcher;
  private readonly reports: FullReportProcessor;
  private readonly reportProcessor: ReplicaReportProcessor;
  private readonly safeMode: SafeMode;

  constructor(
    context: BlockManagerContext,
    deps: {
      readonly datanodes: DatanodeManager;
      readonly leases: BlockReportLeaseManager;
      readonly adminManager: DatanodeAdminManager;
      readonly dispatcher: DatanodeCommandDispatcher;
      readonly reports: FullReportProcessor;
      readonly reportProcessor: ReplicaReportProcessor;
      readonly safeMode: SafeMode;
    },
  ) {
    this.context = context;
    this.datanodes = deps.datanodes;
    this.leases = deps.leases;
    this.adminManager = deps.adminManager;
    this.dispatcher = deps.dispatcher;
    this.reports = deps.reports;
    this.reportProcessor = deps.reportProcessor;
    this.safeMode = deps.safeMode;
  }

  /** Registers a datanode. Fails with REFUSED if another running datanode has the same uuid. */
  register(registration: DatanodeRegistration, nowMs: number): Datanode | Failure {
    this.context.nowMs = nowMs;
    const refused = checkDatanodeUuidConflict(this.context, this.datanodes, registration);
    if (refused !== undefined) return refused;
    const revived = this.datanodes.get(registration.uuid)?.alive === false;
    const datanode = this.datanodes.register(registration, nowMs);
    this.leases.release(datanode);
    if (revived) this.adminManager.revived(datanode);
    return datanode;
  }

  /**
   * Handles a heartbeat. `ip` is the socket's remote address. A datanode that is unknown, dead or has moved is told to
   * register. A datanode whose storages cannot be accepted counts as dead, and the response has the reason.
   */
  heartbeat(uuid: string, ip: string, xferPort: number, report: HeartbeatReport, nowMs: number): HeartbeatResult {
    this.context.nowMs = nowMs;
    const datanode = this.datanodes.get(uuid);
    if (datanode === undefined || !this.datanodes.isRegistered(uuid, ip, xferPort)) return REGISTER;
    const storages = report.reports.map(({ storage, failed }) =>
      failed ? { ...storage, health: 'FAILED' as const } : storage,
    );
    const refusal = checkReportedStorages(this.context, datanode, storages);
    if (refusal !== undefined) {
      this.datanodes.expel(datanode);
      return { ...REGISTER, refusal };
    }
    this.datanodes.heartbeat(datanode, report, nowMs);
    if (report.repairs !== undefined) this.dispatcher.processRepairStatus(datanode, report.repairs);
    if (report.parity !== undefined && this.context.leader)
      this.context.parity.reported(datanode, report.parity, nowMs);
    const mayReport = report.requestFullReportLease && !this.reports.isFull;
    const fullReportLeaseId = mayReport ? this.leases.request(datanode, nowMs) : 0;
    // While the map is rebuilt, a full queue stays full.
    const retries = report.requestFullReportLease && fullReportLeaseId === 0 && (mayReport || !this.context.rebuilding);
    const leads = this.context.leader && report.withholdCommands !== true;
    const acceptsCommands = leads && !this.safeMode.on;
    return {
      commands: acceptsCommands ? this.dispatcher.commands(datanode, report, nowMs) : [],
      fullReportLeaseId,
      verify: acceptsCommands && datanode.verifies.length > 0 ? this.dispatcher.verifies(datanode) : [],
      wantsReport: (leads && datanode.owesReport) || (acceptsCommands && datanode.owesSecondReport(nowMs)),
      nextHeartbeatMs:
        this.context.repairs.nextHeartbeatMs(datanode) ??
        (retries ? this.leases.scheduleRetry(datanode, nowMs) : undefined),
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
    const datanode = this.admitReport(uuid, reports, context, nowMs);
    if (isFailure(datanode)) return datanode;
    const storages = reports.map(({ storage }) => this.datanodes.updateStorage(datanode, storage));
    for (const [at, { buckets, storage }] of reports.entries()) {
      if (buckets !== undefined && !this.reports.comparisons.isCompletedBy(storages[at]!, buckets, context.leaseId))
        return new Failure('INVALID_REPORT_LEASE', `the listed buckets of storage ${storage.id} were not requested`);
    }
    for (const [at, report] of reports.entries()) this.reports.submit(storages[at]!, report, done);
    if (context.currentRpc + 1 === context.totalRpcs) this.leases.release(datanode);
    return undefined;
  }

  /** The parameter of `reportBucketOf` that datanodes must use for their hashes. */
  get bucketRangeBits(): number {
    return this.context.replicas.rangeBits;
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
      this.reports.comparisons.compare(this.datanodes.updateStorage(datanode, storage), hashes, context.leaseId),
    );
  }

  private admitReport(
    uuid: string,
    reports: readonly (FullBlockReport | HashedBlockReport)[],
    context: BlockReportContext,
    nowMs: number,
  ): Datanode | Failure {
    this.context.nowMs = nowMs;
    const datanode = this.datanodes.get(uuid);
    if (datanode?.alive !== true) return new Failure('UNREGISTERED', `datanode ${uuid} is not registered`);
    if (!this.leases.check(datanode, context.leaseId, nowMs)) {
      return new Failure('INVALID_REPORT_LEASE', `lease ${context.leaseId} of datanode ${uuid} is not valid`);
    }
    const refused = checkReportedStorages(
      this.context,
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
    this.context.nowMs = nowMs;
    const datanode = this.datanodes.get(uuid);
    if (datanode?.alive !== true) return new Failure('UNREGISTERED', `datanode ${uuid} is not registered`);
    let target = datanode.storage(storage.id);
    if (target === undefined) {
      // Heartbeats omit failed storages. If this storage is new instead, its first full report will list the replicas.
      if (datanode.heartbeatSinceRegistration && datanode.failedVolumes > 0) return undefined;
      const refused = checkReportedStorages(this.context, datanode, [storage]);
      if (refused !== undefined) return refused;
      target = this.datanodes.updateStorage(datanode, storage);
    }
    if (target.health === 'FAILED') return undefined;
    for (const entry of entries) {
      const hint = entry.deleteHint === '' ? undefined : this.datanodes.get(entry.deleteHint);
      this.reportProcessor.incremental(target, entry, hint);
    }
    return undefined;
  }

  /** Records the ids of all replicas that a datanode has cached. Fails with REFUSED if there are implausibly many. */
  cacheReport(uuid: string, blocks: readonly number[]): Failure | undefined {
    if (blocks.length > MAX_CACHED_REPLICAS) {
      return new Failure('REFUSED', `a cache report may have at most ${MAX_CACHED_REPLICAS} blocks`);
    }
    if (this.datanodes.get(uuid)?.cache.report(blocks.filter(isId)) === true) this.changedCacheReports++;
    return undefined;
  }

  /** Processes the digests of a datanode's existing replicas. Returns a failure if any are malformed. */
  processDigests(uuid: string, deps: readonly ReplicaDigests[]): Failure | undefined {
    const datanode = this.datanodes.get(uuid);
    let failure: Failure | undefined;
    for (const digests of deps) {
      const storage = datanode?.storage(digests.storageId);
      if (storage !== undefined) failure ??= processDigests(this.context, storage, digests);
    }
    return failure;
  }
}

/**
 * Processes one chunk of the digests that a datanode has for its replicas. Digests are ignored if the map does not know
 * the replica, or knows it with another stamp or length; the datanode will send them again. Returns a failure for
 * malformed entries.
 */
function processDigests(
  context: BlockManagerContext,
  storage: DatanodeStorageInfo,
  digests: ReplicaDigests,
): Failure | undefined {
  const { map, digests: compared } = context;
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
      compared.compare(slot);
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    return new Failure('IO', `digests of ${storage.id}: ${error.message}`);
  }
}

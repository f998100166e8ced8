import type { Random, Timer } from '@rfs/base/env';
import { Failure, isFailure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import {
  IncrementalReports,
  incrementalReportToProto,
  NamenodeReportScope,
  type ReplicaRecheckBatch,
} from '@rfs/datanode/reports';
import type { CallOrigin } from '@rfs/namenode/datanodes';
import { failure } from '@rfs/protocol/exceptions';
import type {
  BlockReceivedAndDeletedResponseProto,
  BlockReportRequestProto,
  BlockReportResponseProto,
  CommitBlockSynchronizationRequestProto,
  DatanodeCommandProto,
  DatanodeRegistrationProto,
  HeartbeatResponseProto,
  NamespaceInfoProto,
  ReceivedDeletedBlockInfoProto,
  RfsDifferingBucketsProto,
  RfsOwnershipProto,
} from '@rfs/protocol/messages';
import {
  ReceivedDeletedBlockInfoProto_BlockStatus as BlockStatus,
  DatanodeCommandProto_Type as CommandType,
  NNHAStatusHeartbeatProto_State as HaState,
} from '@rfs/protocol/messages';
import { RpcClientIdentity } from '@rfs/protocol/rpc';
import { blockManagerConfigOf } from '../settings.js';
import type { SimProcess } from '../world/process.js';
import type { SimDatanode, SimMember, SimNamenodeServices, SimWorld } from '../world/types.js';
import { scanReplicas } from './damage.js';
import { simulateRpcCall } from './rpc.js';

const TIMEOUT_MS = 3000;
/** Pause before the next attempt, when a namenode does not answer. */
const PAUSE_MS = 500;
/** The longest time between a recovery's changes to the replicas and its call to the namenode. */
const RECOVERY_MS = 300;
/** A full report that waits for another link looks again after this time. */
const WAIT_MS = 20;
/** The first full report is sent within this time. */
const FIRST_REPORT_MS = 1000;
/** The default of dfs.blockreport.intervalMsec. Runs are shorter, so nothing may depend on the regular reports. */
const FULL_REPORT_MS = 21_600_000;

/** The first step of a full report, and the namenode's response. */
interface SentHashes {
  readonly differing: RfsDifferingBucketsProto;
  readonly finalized: ReadonlyMap<number, number>;
  readonly isUnverified: boolean;
}

/**
 * Communicates with one namenode, one call after the other. It does the same as the real NamenodeActor, which is based
 * on promises.
 */
export class SimDatanodeToNamenodeLink {
  readonly member: SimMember;
  /** True while the answer to a heartbeat may still come. */
  isBeating = false;
  /** True while the namenode answers. */
  isReporting = true;
  readonly scope: NamenodeReportScope;
  private readonly world: SimWorld;
  private readonly datanode: SimDatanode;
  private readonly process: SimProcess;
  private readonly random: Random;
  private readonly identity: RpcClientIdentity;
  private readonly reports = new IncrementalReports();
  /** The running recheck, and the links whose heartbeats it still waits for. */
  private recheck: { readonly of: ReplicaRecheckBatch; readonly awaited: Set<SimDatanodeToNamenodeLink> } | undefined;
  private registration: DatanodeRegistrationProto | undefined;
  private registered = false;
  private busy = false;
  private hasReportedUnverified = false;
  private owesRegularReport = false;
  private heartbeatDueMs = 0;
  private fullReportDueMs = 0;
  private leaseId = 0n;
  private rangeBits: number | undefined;
  /** The ids in the last cache report, as text; undefined if it is not known whether it has arrived. */
  private reportedCache: string | undefined = '';
  private timer: Timer | undefined;
  /**
   * The server with which the datanode is registered, and the finalized replicas that were reported to it: stamps by
   * block.
   */
  private registeredServer: SimNamenodeServices | undefined;
  private readonly reportedStamps = new Map<number, number>();

  constructor(world: SimWorld, datanode: SimDatanode, process: SimProcess, member: SimMember, random: Random) {
    this.world = world;
    this.datanode = datanode;
    this.process = process;
    this.member = member;
    this.random = random;
    this.identity = new RpcClientIdentity(random);
    this.scope = new NamenodeReportScope(datanode.owners, this);
  }

  /** A replica has changed. */
  note(info: ReceivedDeletedBlockInfoProto): void {
    this.reportedStamps.delete(info.block.blockId);
    if (!this.scope.has(info.block.blockId as BlockId)) return;
    this.reports.add(this.datanode.volume, info);
    this.next();
  }

  /** Returns true when this finalized replica was reported to the namenode’s running program. */
  hasReported(server: SimNamenodeServices, id: number, stamp: number): boolean {
    return this.isRegisteredWith(server) && this.reportedStamps.get(id) === stamp;
  }

  isRegisteredWith(server: SimNamenodeServices): boolean {
    return this.registered && this.registeredServer === server;
  }

  /** The namenode has become the leader, so it gets a full report soon, but not from a datanode like Apache's. */
  reportToLeader(): void {
    if (!this.datanode.isRfs) return;
    const nowMs = this.process.monotonicMs();
    if (this.fullReportDueMs > nowMs + FIRST_REPORT_MS) {
      this.fullReportDueMs = nowMs + this.random.below(FIRST_REPORT_MS);
    }
  }

  /** The regular full report is due. It follows the reports after a start, which delete no unknown replicas. */
  requestRegularReport(): void {
    this.owesRegularReport = true;
  }

  private reportSoon(): void {
    this.fullReportDueMs = 0;
  }

  /** There is something to report, once the present event has been handled. */
  wake(): void {
    if (!this.busy) this.sleep(0);
  }

  /** Makes the next call that is due. */
  next(): void {
    if (this.busy) return;
    const nowMs = this.process.monotonicMs();
    this.planRecheck();
    if (this.hasReportedUnverified && !this.datanode.isUnverified) {
      this.hasReportedUnverified = false;
      this.reportSoon();
    }
    if (this.owesRegularReport && !this.hasReportedUnverified && this.fullReportDueMs > nowMs + FIRST_REPORT_MS) {
      this.owesRegularReport = false;
      this.reportSoon();
    }
    if (!this.registered) this.introduce();
    else if (nowMs >= this.heartbeatDueMs) this.heartbeat(nowMs);
    else if (!this.reports.isEmpty || this.recheck?.awaited.size === 0) this.incremental();
    else if (this.reportedCache !== this.datanode.cache.blocks.join()) this.reportCache();
    else if (this.leaseId !== 0n && nowMs >= this.fullReportDueMs) this.full(nowMs);
    else this.sleep(this.heartbeatDueMs - nowMs);
  }

  private planRecheck(): void {
    const { scope, datanode } = this;
    if (datanode.owners.takeRepeat()) {
      for (const id of datanode.replicas.keys() as Iterable<BlockId>)
        if (datanode.owners.of(id) === undefined) datanode.owners.recheck(id, () => true);
    }
    if (scope.takeOverflow()) this.reportSoon();
    const begun = scope.begin();
    if (begun !== undefined) this.recheck = { of: begun, awaited: new Set(this.beatingOthers()) };
  }

  /** Another nameservice may be ordering the deletion of a replica whose block has moved here since. */
  private beatingOthers(): SimDatanodeToNamenodeLink[] {
    return this.links.filter(({ member, isBeating }) => isBeating && member.world !== this.member.world);
  }

  private get links(): readonly SimDatanodeToNamenodeLink[] {
    return this.datanode.links as readonly SimDatanodeToNamenodeLink[];
  }

  private learn(ownership: RfsOwnershipProto | undefined): void {
    Array.from(this.scope.learn(ownership));
  }

  private sleep(delayMs: number): void {
    this.timer?.cancel();
    this.timer = this.process.setTimer(delayMs, () => {
      this.busy = false;
      this.next();
    });
  }

  private introduce(): void {
    this.scope.reset();
    this.recheck = undefined;
    this.call<NamespaceInfoProto>(
      (server, back) => back(server.services.datanodes.versionRequest()),
      (info) => {
        const registration = this.datanode.registrationFor(info);
        this.rangeBits = info.rfsBucketRangeBits;
        this.call<SimNamenodeServices>(
          (server, back, origin) => {
            const service = server.services.datanodes;
            const register = () => service.register(registration, origin.clientAddress);
            const accepted = service.callOrder.register(registration, origin, register);
            back(isFailure(accepted) ? accepted : server);
          },
          (server) => {
            this.registeredServer = server;
            this.reportedStamps.clear();
            this.reportedCache = '';
            this.registration = registration;
            this.registered = true;
            this.leaseId = 0n;
            this.heartbeatDueMs = 0;
            this.fullReportDueMs = this.process.monotonicMs() + this.random.below(FIRST_REPORT_MS);
          },
        );
      },
    );
  }

  private heartbeat(nowMs: number): void {
    this.isBeating = true;
    const { heartbeatIntervalMs } = blockManagerConfigOf(this.world.plan.settings);
    const request = this.datanode.heartbeatRequest(
      this,
      this.registration!,
      this.leaseId === 0n && nowMs >= this.fullReportDueMs,
    );
    this.call<{ response: HeartbeatResponseProto; term: number }>(
      (server, back) => {
        scanReplicas(this.world, this.datanode, server);
        const response = server.services.datanodes.heartbeat(request, this.datanode.ip);
        if (!isFailure(response)) this.world.blockChecker.scheduled(server, this.datanode, request, response);
        back(isFailure(response) ? response : { response, term: server.term });
      },
      ({ response, term }) => {
        this.heartbeatDueMs = nowMs + (response.rfsNextHeartbeatMs ?? heartbeatIntervalMs);
        this.leaseId = response.fullBlockReportLeaseId ?? 0n;
        this.datanode.heard(this, { status: response.haStatus, term });
        if (response.rfsWantsReport === true) this.reportToLeader();
        for (const { blockId: id, genStamp: stamp, numBytes = 0 } of response.rfsVerify) {
          const replica = this.datanode.replicas.get(id);
          if (replica?.state === 'RWR' && replica.stamp === stamp && replica.text.length === numBytes)
            this.datanode.store(id, { stamp, text: replica.text, state: 'FINALIZED' });
          this.verify(id);
        }
        this.executeCommands(response.cmds, term);
        this.scope.onHeartbeatResponse(
          response.rfsScope,
          response.haStatus.state === HaState.ACTIVE,
          this.process.monotonicMs(),
          heartbeatIntervalMs,
        );
        this.scope.check(response.rfsChecks);
      },
    );
  }

  /** Reports the replica as verified, if it is good. */
  verify(id: number): void {
    const replica = this.datanode.replicas.get(id);
    if (replica?.state !== 'FINALIZED' || replica.isDamaged) return;
    if (!this.scope.has(id as BlockId)) return;
    const info = incrementalReportEntry(id, replica.stamp, replica.text.length, BlockStatus.RECEIVED);
    this.reports.add(this.datanode.volume, { ...info, rfsVerified: true });
  }

  /** Sends the outcome of a recovery. If it is lost or refused, the leader orders another recovery. */
  commitRecovery(request: CommitBlockSynchronizationRequestProto): void {
    const { member, datanode } = this;
    this.process.setTimer(this.random.below(RECOVERY_MS), () =>
      this.world.network.carry(datanode.endpoint, member.endpoint, () => {
        const { server, process } = member.running ?? {};
        process?.receive(datanode.endpoint, () =>
          server?.services.blockChanges.commitBlockSynchronization(request, { reply: () => {}, fail: () => {} }),
        );
      }),
    );
  }

  private incremental(): void {
    const { scope, datanode } = this;
    const recheck = this.recheck?.awaited.size === 0 ? this.recheck.of : undefined;
    const rfsRechecked = recheck && scope.respond(recheck, this.reports, (id) => datanode.find(id));
    for (const id of rfsRechecked?.absent ?? []) this.reportedStamps.delete(id);
    const taken = this.reports.take();
    const blocks = incrementalReportToProto(taken);
    const request = { registration: this.registration!, blockPoolId: '', blocks, rfsRechecked };
    this.call<BlockReceivedAndDeletedResponseProto>(
      (server, back) => server.services.datanodes.incrementalReport(request, datanode.ip, { reply: back, fail: back }),
      ({ rfsOwnership, rfsChecks }) => {
        for (const { blocks: infos } of blocks) for (const info of infos) this.noteReported(info);
        if (recheck !== undefined) {
          scope.onRecheckDelivered();
          this.recheck = undefined;
        }
        this.learn(rfsOwnership);
        scope.check(rfsChecks);
      },
      () => this.reports.putBack(taken),
    );
  }

  private reportCache(): void {
    const request = { registration: this.registration!, blockPoolId: '', blocks: this.datanode.cache.blocks };
    this.reportedCache = undefined;
    this.call(
      (server, back) => back(server.services.datanodes.cacheReport(request, this.datanode.ip) ?? true),
      () => {
        this.reportedCache = request.blocks.join();
      },
    );
  }

  private full(nowMs: number): void {
    if (this.beatingOthers().length > 0) {
      this.sleep(WAIT_MS);
      return;
    }
    this.reportStep(nowMs, this.leaseId);
    this.leaseId = 0n;
  }

  /** Sends the hashes, or the buckets in which `hashed` differs. */
  private reportStep(nowMs: number, leaseId: bigint, hashed?: SentHashes): void {
    const { random, rangeBits } = this;
    const { report, finalized } = this.datanode.fullReport(this.scope, { rangeBits, differing: hashed?.differing });
    if (hashed !== undefined) {
      report.rfsUnverified = hashed.isUnverified;
      for (const [id, stamp] of finalized) if (hashed.finalized.get(id) !== stamp) finalized.delete(id);
    }
    // The report leaves out replicas that are being deleted, so the namenode forgets them.
    for (const id of this.reportedStamps.keys()) if (!finalized.has(id)) this.reportedStamps.delete(id);
    const context = { totalRpcs: 1, curRpc: 0, id: BigInt(1 + random.below(1 << 30)), leaseId };
    const request = { registration: this.registration!, blockPoolId: '', reports: [report], context };
    if (random.below(4) === 0) this.repeatLater(request);
    this.call<BlockReportResponseProto & { term: number }>(
      (server, back) =>
        server.services.datanodes.blockReport(request, this.datanode.ip, {
          reply: (response) => {
            if (report.rfsUnverified !== true && response.rfsDiffering === undefined) server.reported(this.datanode);
            back({ ...response, term: server.term });
          },
          fail: (refused) => back(refused),
        }),
      ({ cmd, rfsOwnership, rfsDiffering: differing, term }) => {
        if (differing !== undefined) {
          this.reportStep(nowMs, leaseId, { differing, finalized, isUnverified: report.rfsUnverified === true });
          return;
        }
        this.fullReportDueMs = nowMs + FULL_REPORT_MS;
        this.hasReportedUnverified = report.rfsUnverified === true;
        this.reportedStamps.clear();
        // Replicas that have changed since the report was made are not reported yet.
        for (const [id, stamp] of finalized) if (this.datanode.holds(id, stamp)) this.reportedStamps.set(id, stamp);
        if (cmd !== undefined) this.executeCommands([cmd], term);
        this.learn(rfsOwnership);
        this.scope.reportedAll();
      },
    );
  }

  /** Delivers a copy of a report later, when its lease may have ended. The response is lost. */
  private repeatLater(request: BlockReportRequestProto): void {
    const { member, datanode } = this;
    this.process.setTimer(this.random.below(this.random.below(2) === 0 ? WAIT_MS : 2 * TIMEOUT_MS), () =>
      this.world.network.carry(datanode.endpoint, member.endpoint, () => {
        const { server, process } = member.running ?? {};
        const reply = ({ rfsDiffering }: BlockReportResponseProto): void => {
          if (request.reports[0]!.rfsUnverified !== true && rfsDiffering === undefined) server?.reported(datanode);
        };
        process?.receive(datanode.endpoint, () =>
          server?.services.datanodes.blockReport(request, datanode.ip, { reply, fail: () => {} }),
        );
      }),
    );
  }

  private noteReported({ block, status }: ReceivedDeletedBlockInfoProto): void {
    if (status === BlockStatus.RECEIVED && this.datanode.holds(block.blockId, block.genStamp)) {
      this.reportedStamps.set(block.blockId, block.genStamp);
    } else this.reportedStamps.delete(block.blockId);
  }

  private executeCommands(commands: readonly DatanodeCommandProto[], term: number): void {
    for (const command of commands) {
      if (command.cmdType === CommandType.RegisterCommand) this.registered = false;
      else this.datanode.obey(this, command, term);
    }
  }

  /** Makes a call to the namenode. When the namenode refuses it, the datanode registers again. */
  private call<T>(
    work: (server: SimNamenodeServices, back: (result: T | Failure) => void, origin: CallOrigin) => void,
    done: (result: T) => void,
    failed: () => void = () => {},
  ): void {
    this.busy = true;
    this.timer?.cancel();
    const { world, member, process, identity } = this;
    const origin = { clientId: identity.clientId, callId: identity.nextCallId(), clientAddress: this.datanode.ip };
    const registration = this.registered ? this.registration : undefined;
    const serve = (server: SimNamenodeServices, back: (result: T | Failure) => void): void => {
      const refused = registration && server.services.datanodes.callOrder.admit(registration, origin);
      if (refused === undefined) work(server, back, origin);
      else back(refused);
    };
    simulateRpcCall<T | Failure>(
      world,
      { endpoint: this.datanode.endpoint, process, retransmits: true },
      member.endpoint,
      TIMEOUT_MS,
      (back) => {
        const { running } = member;
        if (running?.server === undefined) back(failure('ConnectException', 'nobody is there'));
        else running.process.receive(this.datanode.endpoint, () => serve(running.server!, back));
      },
      (result) => {
        this.isBeating = false;
        for (const other of this.links) if (other.recheck?.awaited.delete(this)) other.wake();
        const refused = result instanceof Failure ? result : undefined;
        this.isReporting = result !== undefined && refused === undefined;
        if (this.isReporting) {
          this.busy = false;
          done(result as T);
          this.next();
          return;
        }
        failed();
        this.heartbeatDueMs = 0;
        if (refused !== undefined && refused.code !== 'ConnectException') {
          this.registered = false;
          this.fullReportDueMs = 0;
        }
        this.sleep(PAUSE_MS);
      },
    );
  }
}

/** A replica in an incremental report. */
export function incrementalReportEntry(
  id: number,
  stamp: number,
  lengthBytes: number,
  status: ReceivedDeletedBlockInfoProto['status'],
): ReceivedDeletedBlockInfoProto {
  return { block: { blockId: id as BlockId, genStamp: stamp as GenerationStamp, numBytes: lengthBytes }, status };
}

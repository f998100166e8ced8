import { encodeToBytes } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { failure } from '@rfs/protocol/exceptions';
import {
  DatanodeStorageReportProto,
  DatanodeReportTypeProto as ReportType,
  SafeModeActionProto as SafeModeAction,
  RollingUpgradeActionProto as UpgradeAction,
} from '@rfs/protocol/messages';
import type { UnknownBlockIdSkipper } from '../active/index.js';
import { type BlockManager, type BlockStats, type DatanodeReportKind, replicatedBlockStats } from '../blocks/index.js';
import {
  auditOnlyRefusals,
  type CallDeclarations,
  datanodeInfoMessage,
  type MonotonicToWallClockOffset,
  storageReportMessage,
} from '../clients/index.js';
import { CommandKind, checkSuperuser, type StateMachine } from '../namespace/index.js';
import {
  type ClientWorkScheduler,
  CommandReplySink,
  type Proposer,
  runInSlices,
  type Steps,
} from '../runtime/index.js';

export interface ClusterCallDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly proposer: Proposer;
  readonly scheduler: ClientWorkScheduler;
  readonly lostIds: UnknownBlockIdSkipper;
  readonly clock: Clock;
}

const DATANODES_PER_STEP = 16;

const reportKinds: Record<ReportType, DatanodeReportKind> = {
  [ReportType.ALL]: 'ALL',
  [ReportType.LIVE]: 'LIVE',
  [ReportType.DEAD]: 'DEAD',
  [ReportType.DECOMMISSIONING]: 'DECOMMISSIONING',
  [ReportType.ENTERING_MAINTENANCE]: 'ENTERING_MAINTENANCE',
  [ReportType.IN_MAINTENANCE]: 'IN_MAINTENANCE',
};

/** The names of the operations in HDFS's audit log. */
const safeModeOperations: Record<SafeModeAction, string> = {
  [SafeModeAction.SAFEMODE_LEAVE]: 'safemode_leave',
  [SafeModeAction.SAFEMODE_ENTER]: 'safemode_enter',
  [SafeModeAction.SAFEMODE_GET]: 'safemode_get',
  [SafeModeAction.SAFEMODE_FORCE_EXIT]: 'safemode_force_exit',
};
const upgradeOperations: Record<UpgradeAction, string> = {
  [UpgradeAction.QUERY]: 'queryRollingUpgrade',
  [UpgradeAction.START]: 'startRollingUpgrade',
  [UpgradeAction.FINALIZE]: 'finalizeRollingUpgrade',
};

function clockOffset(deps: ClusterCallDeps): MonotonicToWallClockOffset {
  return { wallMinusMonotonicMs: deps.clock.nowMs() - deps.clock.monotonicMs() };
}

/** PERF: each datanode is encoded in advance, so that the reply only copies bytes. */
function* encodeStorageReports(deps: ClusterCallDeps, kind: DatanodeReportKind): Steps<DatanodeStorageReportProto[]> {
  const clock = clockOffset(deps);
  const reports: DatanodeStorageReportProto[] = [];
  for (const datanode of deps.blocks.datanodeReport(kind)) {
    const datanodeInfo = datanodeInfoMessage(datanode, clock);
    const report = { datanodeInfo, storageReports: datanode.storages.map(storageReportMessage) };
    reports.push({ ...report, encoded: encodeToBytes(DatanodeStorageReportProto, report) });
    if (reports.length % DATANODES_PER_STEP === 0) yield;
  }
  return reports;
}

/**
 * Calls about the cluster, not about files. Most need the leader: only the leader evaluates block health, and other
 * namenodes may not know about dead datanodes.
 */
export const clusterCalls = {
  getFsStats: {
    route: 'LEADER',
    target: 'ALL',
    audit: 'NONE',
    handler: (deps, _request, _context, _caller, sink) => {
      const stats = statsOf(deps.blocks, deps);
      sink.reply({
        capacity: stats.capacityBytes,
        used: stats.usedBytes,
        remaining: stats.remainingBytes,
        under_replicated: stats.lowRedundancyBlocks,
        corrupt_blocks: stats.corruptReplicaBlocks,
        missing_blocks: stats.missingBlocks,
        missing_repl_one_blocks: stats.missingBlocksReplicationOne,
        blocks_in_future: stats.bytesInFuture,
        pending_deletion_blocks: stats.pendingDeletionBlocks,
        rfsFutureBlocks: deps.blocks.safeMode.futureBlockCount,
        rfsRepairRemainingBytes: stats.repairRemainingBytes,
        rfsRepairBytesPerSecond: stats.repairBytesPerSecond,
        rfsRepairRemainingMs: stats.repairRemainingMs,
      });
    },
  },
  getFsReplicatedBlockStats: {
    route: 'LEADER',
    target: 'ALL',
    audit: 'NONE',
    handler: (deps, _request, _context, _caller, sink) => {
      const stats = statsOf(deps.blocks, deps);
      sink.reply({
        ...blockStatsMessage(replicatedBlockStats(stats)),
        missing_repl_one_blocks: stats.missingBlocksReplicationOne,
      });
    },
  },
  getFsECBlockGroupStats: {
    route: 'ANYWHERE',
    target: 'ALL',
    audit: 'NONE',
    handler: (deps, _request, _context, _caller, sink) =>
      sink.reply(blockStatsMessage(statsOf(deps.blocks, deps).groups)),
  },
  getDatanodeReport: {
    route: 'LEADER',
    target: 'ALL',
    audit: { command: 'datanodeReport' },
    handler: (deps, request, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'datanodeReport');
      if (denied !== undefined) {
        sink.fail(denied);
        return;
      }
      const clock = clockOffset(deps);
      const datanodes = deps.blocks.datanodeReport(reportKinds[request.type]);
      sink.reply({ di: datanodes.map((datanode) => datanodeInfoMessage(datanode, clock)) });
    },
  },
  getDatanodeStorageReport: {
    route: 'LEADER',
    target: 'ANY',
    audit: { command: 'getDatanodeStorageReport' },
    handler: (deps, request, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'getDatanodeStorageReport');
      if (denied !== undefined) {
        sink.fail(denied);
        return;
      }
      runInSlices(
        deps.scheduler,
        encodeStorageReports(deps, reportKinds[request.type]),
        (datanodeStorageReports) => sink.reply({ datanodeStorageReports }),
        (refusal) => sink.fail(refusal),
      );
    },
  },
  getSlowDatanodeReport: {
    route: 'ANYWHERE',
    target: 'ANY',
    audit: { command: 'slowDataNodesReport' },
    handler: (deps, _request, _context, _caller, sink) => {
      const nowMs = deps.clock.monotonicMs();
      const slow = deps.blocks.datanodeReport('ALL').filter(({ slowPeers }) => slowPeers.isSlow(nowMs));
      const clock = clockOffset(deps);
      sink.reply({ datanodeInfoProto: slow.map((datanode) => datanodeInfoMessage(datanode, clock)) });
    },
  },
  setSafeMode: {
    route: 'LEADER',
    target: 'ALL',
    audit: { command: ({ action }) => safeModeOperations[action] },
    handler: (deps, request, context, caller, sink) => {
      const { action } = request;
      const denied =
        action === SafeModeAction.SAFEMODE_GET ? undefined : checkSuperuser(caller, safeModeOperations[action]);
      if (denied !== undefined) {
        sink.fail(denied);
        return;
      }
      if (action === SafeModeAction.SAFEMODE_GET) {
        sink.reply({ result: deps.blocks.safeMode.on });
        return;
      }
      const on = action === SafeModeAction.SAFEMODE_ENTER;
      const isForced = action === SafeModeAction.SAFEMODE_FORCE_EXIT;
      const { blocks, machine, proposer } = deps;
      const change = (): void =>
        proposer.propose(CommandKind.SET_SAFE_MODE, { on, isForced }, caller, context, {
          applied: (result, index) => {
            if (isForced) blocks.safeMode.confirmEpoch();
            // Uses the current state instead of `on`: a retried call gets its cached result, and safe mode may have
            // changed since.
            blocks.setManualSafeMode(machine.state.safeMode);
            new CommandReplySink(sink, (now: boolean) => ({ result: now || blocks.safeMode.startup })).applied(
              result,
              index,
            );
          },
          refused: (refused) => sink.fail(refused),
        });
      // If this nameservice is outdated, the newer blocks may belong to existing files of another nameservice.
      const mayAbandonBlocks = blocks.safeMode.needsForceExit && blocks.safeMode.outdated === undefined;
      if (!isForced || !mayAbandonBlocks) change();
      else deps.lostIds.skip(true, (refused) => (refused === undefined ? change() : sink.fail(refused)));
    },
  },
  rollingUpgrade: {
    route: 'CHANGE',
    target: 'ANY',
    audit: { command: 'queryRollingUpgrade', allowed: auditOnlyRefusals },
    handler: (_deps, request, _context, caller, sink) => {
      const denied = checkSuperuser(caller, upgradeOperations[request.action]);
      if (denied !== undefined) sink.fail(denied);
      // There is never a rolling upgrade in progress, because nodes of two versions can work together. HDFS's client
      // needs a response, or a refusal for START.
      else if (request.action !== UpgradeAction.START) sink.reply({ rollingUpgradeInfo: undefined });
      else {
        const text = 'No preparation is needed: install the newer version on one node at a time.';
        sink.fail(failure('RollingUpgradeException', text));
      }
    },
  },
} satisfies CallDeclarations<ClusterCallDeps>;

function statsOf(blocks: BlockManager, deps: ClusterCallDeps) {
  return blocks.stats(deps.clock.monotonicMs());
}

function blockStatsMessage(stats: BlockStats) {
  return {
    low_redundancy: stats.lowRedundancyBlocks,
    corrupt_blocks: stats.corruptReplicaBlocks,
    missing_blocks: stats.missingBlocks,
    blocks_in_future: stats.bytesInFuture,
    pending_deletion_blocks: stats.pendingDeletionBlocks,
    highest_prio_low_redundancy_blocks: stats.highestPriorityLowRedundancyBlocks,
  };
}

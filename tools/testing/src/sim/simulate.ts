import { BackupChecker } from './checkers/backup-checker.js';
import { Nemesis } from './faults/nemesis.js';
import { SimFederation } from './federation/sim-federation.js';
import type { SimOptions, SimReport } from './options.js';
import { drawSimPlan } from './plan.js';
import { SimCluster } from './world/cluster.js';
import { InvariantViolation } from './world/invariant.js';
import type { BugHooks } from './world/types.js';

/** The events of an ordinary run. */
export const SIM_EVENTS = 60_000;

/**
 * Runs a cluster with faults and then lets it recover. Errors that the checks find are in the report. Only errors of
 * the simulator itself are thrown.
 */
export function runClusterSimulation(options: SimOptions, bugHooks: BugHooks = {}): SimReport {
  const federation = (options.nameservices ?? 1) > 1 ? new SimFederation(drawSimPlan(options), bugHooks) : undefined;
  const world = federation?.root ?? new SimCluster(options, bugHooks);
  if (federation === undefined) new Nemesis(world, world.plan.faultMs);
  const backups = options.backups && new BackupChecker(federation?.groups ?? [world], world.random.fork('backups'));
  let violation: SimReport['violation'];
  let leaders: number | undefined;
  try {
    (federation ?? world).run(options.events);
    leaders = world.raftChecker.leadersSeen;
    (federation ?? world).converge();
  } catch (error) {
    if (!(error instanceof InvariantViolation)) throw error;
    violation = { check: error.check, message: error.message, atEvent: world.scheduler.eventCount };
  }
  const { scheduler } = world;
  const { clients } = federation ?? world;
  return {
    seed: options.seed,
    events: scheduler.eventCount,
    simulatedMs: scheduler.nowMs,
    trace: scheduler.trace,
    committed: world.history.lastIndex - world.history.baseIndex,
    changes: clients.reduce((sum, { changes }) => sum + changes, 0),
    reads: clients.reduce((sum, { reads }) => sum + reads, 0),
    blocks: world.blockChecker.completedCount,
    workerReads: world.workerReads,
    blockReads: world.blockChecker.readCount,
    groups: world.groupChecker.completedCount,
    decodedBlocks: world.groupChecker.decodedCount,
    keptBlocks: world.history.blocks.keptCount,
    emptied: world.leaving.emptied,
    jumps: world.remote?.jumps ?? 0,
    leaders: leaders ?? world.raftChecker.leadersSeen,
    movedRanges: federation?.ledger.movedRanges ?? 0,
    coordinatedChanges: federation?.ledger.coordinatedChanges ?? 0,
    joinedScans: federation?.inspector.scans ?? 0,
    restoredBackups: backups ? backups.restored : 0,
    violation,
  };
}

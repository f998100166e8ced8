import { BackupChecker } from './checkers/backup-checker.js';
import { DataPathRun } from './data-path/run.js';
import { strikeModelledCluster } from './faults/modelled-world.js';
import { Nemesis } from './faults/nemesis.js';
import { SimFederation } from './federation/sim-federation.js';
import type { SimOptions, SimReport } from './options.js';
import { drawSimPlan, type SimPlan } from './plan.js';
import { runVolumeSimulation } from './volumes/volume-simulation.js';
import { SimCluster } from './world/cluster.js';
import { InvariantViolation } from './world/invariant.js';
import type { BugHooks } from './world/types.js';

type Print = (line: string) => void;

/** A world that is ready to run. */
interface Run {
  /** The groups of namenodes, the root group first. */
  readonly groups: readonly SimCluster[];
  readonly nemeses: readonly Nemesis[];
  /** Injects the faults, and lets the cluster recover. Throws InvariantViolation. */
  play(): void | Promise<void>;
  counts(): Record<string, number>;
}

/**
 * Runs the world that the options and their seed select. What the checks find is in the report, and only errors of the
 * simulator itself reject. Only one run may be active in a process.
 * @param print gets the faults, and the logs of real datanodes and clients
 */
export async function runSimulation(options: SimOptions, bugHooks: BugHooks = {}, print?: Print): Promise<SimReport> {
  const plan = drawSimPlan(options);
  if (plan.starts !== undefined) return runVolumeSimulation(plan, bugHooks);
  const isFederated = (plan.nameservices ?? 1) > 1;
  const { groups, nemeses, play, counts } = isFederated
    ? federationRun(plan, bugHooks)
    : clusterRun(options, bugHooks, print);
  const { scheduler, history, random, leaving, remote, raftChecker } = groups[0]!;
  for (const { listeners } of nemeses)
    listeners.push((kind) => print?.(`${(scheduler.nowMs / 1000).toFixed(4)} nemesis: ${kind}`));
  const backups = plan.backups ? new BackupChecker(groups, random.fork('backups')) : undefined;
  let violation: SimReport['violation'];
  try {
    await play();
  } catch (error) {
    if (!(error instanceof InvariantViolation)) throw error;
    violation = { check: error.check, message: error.message, atEvent: scheduler.eventCount };
  }
  return {
    seed: plan.seed,
    events: scheduler.eventCount,
    simulatedMs: scheduler.nowMs,
    trace: scheduler.trace,
    counts: {
      faults: nemeses.reduce((sum, { count }) => sum + count, 0),
      entries: history.lastIndex - history.baseIndex,
      leaders: raftChecker.leadersSeen,
      ...counts(),
      'reads by workers': groups[0]!.workerReads,
      'datanodes released': leaving.emptied,
      'jumps to a checkpoint': remote?.jumps ?? 0,
      'backups restored': backups?.restored ?? 0,
    },
    violation,
  };
}

function clusterRun(options: SimOptions, bugHooks: BugHooks, print: Print | undefined): Run {
  const cluster = new SimCluster(options, bugHooks);
  const { dataPath, faultMs, events } = cluster.plan;
  const nemesis = new Nemesis(cluster);
  const parts = { groups: [cluster], nemeses: [nemesis] };
  if (dataPath !== undefined) {
    const run = new DataPathRun(cluster, nemesis, print);
    return { ...parts, play: () => run.play(), counts: () => run.world.counts };
  }
  strikeModelledCluster(cluster, nemesis, faultMs);
  let leaders = 0;
  const play = (): void => {
    cluster.run(events);
    leaders = cluster.raftChecker.leadersSeen;
    cluster.converge();
  };
  // The end of a run may cost the leader its place.
  return { ...parts, play, counts: () => ({ leaders, ...modelledCountsOf(cluster, cluster.clients) }) };
}

function federationRun(plan: SimPlan, bugHooks: BugHooks): Run {
  const federation = new SimFederation(plan, bugHooks);
  const { groups, nemeses, root, clients, ledger, inspector } = federation;
  return {
    groups,
    nemeses,
    play: () => {
      federation.run(plan.events);
      federation.converge();
    },
    counts: () => ({
      ...modelledCountsOf(root, clients),
      'ranges moved': ledger.movedRanges,
      'changes in several groups': ledger.coordinatedChanges,
      'scans joined': inspector.scans,
    }),
  };
}

function modelledCountsOf(
  { blockChecker, groupChecker, history }: SimCluster,
  clients: readonly { readonly changes: number; readonly reads: number }[],
): Record<string, number> {
  return {
    changes: clients.reduce((sum, { changes }) => sum + changes, 0),
    reads: clients.reduce((sum, { reads }) => sum + reads, 0),
    'blocks written': blockChecker.completedCount,
    'blocks read': blockChecker.readCount,
    'blocks kept by snapshots': history.blocks.keptCount,
    'groups written': groupChecker.completedCount,
    'internal blocks decoded': groupChecker.decodedCount,
  };
}

import type { BlockId } from '@rfs/base/ids';
import { isStripedId } from '@rfs/protocol/erasure-coding';
import {
  COPY_OVERHEAD_BYTES,
  type FakeDatanode,
  type FakeDatanodeFleet,
  LINK_BYTES_PER_SECOND,
} from '../fake-datanodes/index.js';
import { cpuMs } from '../peers/index.js';
import { EC_POLICY_LAYOUT, REPLICAS } from '../scale/index.js';
import { NamenodeCluster } from './cluster.js';
import { createFakeDatanodeFleet, type FleetLayout } from './layout.js';
import {
  apacheReplicationStreamSettings,
  type FleetScenario,
  MB,
  type ScenarioRun,
  secondsUntil,
  sum,
} from './scenario.js';

const FIFTY: FleetLayout = { racks: 10, rackSize: 5, files: 4000, groups: 200, replicaBytes: 128 * MB };
const THOUSAND: FleetLayout = { racks: 25, rackSize: 40, files: 100_000, groups: 0, replicaBytes: 128 * MB };
/** The leader is killed when this fraction of the replicas has been copied. */
const FAILOVER_AT = 0.3;

export const rackLossScenario: FleetScenario = {
  play: (run) => loseRack(run, FIFTY),
  // By default, Apache repeats a failed copy only after five minutes.
  tuning: { ...apacheReplicationStreamSettings(8, 8), 'dfs.namenode.reconstruction.pending.timeout-sec': 20 },
  isConcurrent: true,
};
export const thousandNodeRackLossScenario: FleetScenario = {
  play: (run) => loseRack(run, THOUSAND),
  tuning: apacheReplicationStreamSettings(8, 8),
};
export const decommissionScenario: FleetScenario = {
  play: decommissionOne,
  tuning: apacheReplicationStreamSettings(100),
  isConcurrent: true,
};

/** The true locations of the blocks that some datanodes take with them, whatever the namenode believes. */
class AffectedBlocks {
  readonly remaining: readonly FakeDatanode[];
  /** One entry for each replica that must be replaced. */
  readonly lostIds: readonly number[];
  private readonly locations = new Map<number, Set<FakeDatanode>>();

  constructor(fleet: FakeDatanodeFleet, leaving: readonly FakeDatanode[]) {
    this.remaining = fleet.datanodes.filter((datanode) => !leaving.includes(datanode));
    this.lostIds = leaving.flatMap(({ store }) => store.blockIds());
    for (const id of this.lostIds) this.locations.set(id, new Set());
    for (const datanode of this.remaining) {
      datanode.onChange = (id, isPresent) => this.locations.get(id)?.[isPresent ? 'add' : 'delete'](datanode);
      for (const id of datanode.store.blockIds()) datanode.onChange(id, true);
    }
  }

  /** True when each internal block exists, and each other block has all replicas, on at least two racks. */
  isRepaired(): boolean {
    for (const [id, datanodes] of this.locations) {
      if (isStriped(id) ? datanodes.size === 0 : datanodes.size < REPLICAS || rackCount(datanodes) < 2) return false;
    }
    return true;
  }

  hasSingleReplicas(): boolean {
    for (const [id, { size }] of this.locations) if (size === 1 && !isStriped(id)) return true;
    return false;
  }

  /** The number of replicas that must cross racks, if the leaving datanodes cannot be read. */
  minCrossRackReplicas(): number {
    return sum(
      [...this.locations].map(([id, datanodes]) =>
        isStriped(id) ? EC_POLICY_LAYOUT.dataUnits : Number(rackCount(datanodes) < 2),
      ),
    );
  }

  /** The seconds that the remaining datanodes need to receive this many replicas. */
  minSeconds(replicas: number, replicaBytes: number): number {
    return (replicas * (replicaBytes + COPY_OVERHEAD_BYTES)) / (this.remaining.length * LINK_BYTES_PER_SECOND);
  }
}

/** Times count from when the namenode declares the datanodes dead. */
async function loseRack(run: ScenarioRun, layout: FleetLayout): Promise<void> {
  const { fleet, cluster } = await start(run, layout);
  const blocks = new AffectedBlocks(fleet, fleet.inRack(0));
  const reads = sum(blocks.lostIds.map((id) => (isStriped(id) ? EC_POLICY_LAYOUT.dataUnits : 1)));
  const minCrossRackBytes = blocks.minCrossRackReplicas() * layout.replicaBytes;
  const { leader } = cluster;
  await fleet.stopRack(0);
  await leader.until(async () => (await leader.bean()).NumDeadDataNodes! > 0);
  const cpuBeforeMs = cpuMs(leader.process!.pid!);
  const [seconds, urgentSeconds] = await Promise.all([
    watchRepair(run, cluster, fleet, blocks),
    secondsUntil(() => !blocks.hasSingleReplicas(), run.timeoutSeconds),
  ]);
  const sent = blocks.remaining.map(({ link }) => link.sentBytes);
  const size = `${fleet.datanodes.length.toLocaleString('en')} datanodes`;
  run.record(`${size}: repair after the loss of a rack, s`, seconds, blocks.minSeconds(reads, layout.replicaBytes));
  run.record(`${size}: until no block has a single replica, s`, urgentSeconds);
  run.record(`${size}: replicas copied`, fleet.copies, blocks.lostIds.length);
  run.record(`${size}: GB across racks`, fleet.network.crossRackBytes / 1e9, minCrossRackBytes / 1e9);
  run.record(
    `${size}: bytes of the busiest source, relative to the mean`,
    (Math.max(...sent) * sent.length) / sum(sent),
    1,
  );
  if (!run.failsOver)
    run.record(`${size}: the namenode's CPU time, s`, (cpuMs(leader.process!.pid!) - cpuBeforeMs) / 1000);
}

async function decommissionOne(run: ScenarioRun): Promise<void> {
  const { fleet, cluster } = await start(run, { ...FIFTY, replicaBytes: MB });
  const leaving = fleet.datanodes[0]!;
  const blocks = new AffectedBlocks(fleet, [leaving]);
  await cluster.decommission(leaving);
  const seconds = await watchRepair(run, cluster, fleet, blocks);
  const isDone = async (): Promise<boolean> => (await cluster.leader.bean()).NumDecomLiveDataNodes === 1;
  run.record('a datanode with 1 MB blocks is decommissioned: all are copied, s', seconds);
  run.record(
    '... until the namenode reports it as decommissioned, s',
    seconds + (await secondsUntil(isDone, run.timeoutSeconds - seconds)),
  );
}

async function start(
  run: ScenarioRun,
  layout: FleetLayout,
): Promise<{ fleet: FakeDatanodeFleet; cluster: NamenodeCluster }> {
  const fleet = createFakeDatanodeFleet(layout);
  // The first reports are not measured, so none needs to wait for a lease.
  const settings = { 'dfs.namenode.max.full.block.report.leases': fleet.datanodes.length };
  const cluster = await NamenodeCluster.start(run, { ...layout, fleet, settings, isReplicated: run.failsOver });
  await cluster.connect(fleet);
  return { fleet, cluster };
}

/** Resolves to the seconds until all blocks are repaired. */
async function watchRepair(
  run: ScenarioRun,
  cluster: NamenodeCluster,
  fleet: FakeDatanodeFleet,
  blocks: AffectedBlocks,
): Promise<number> {
  const repair = secondsUntil(() => blocks.isRepaired(), run.timeoutSeconds);
  if (run.failsOver) {
    await secondsUntil(() => fleet.copies >= FAILOVER_AT * blocks.lostIds.length, run.timeoutSeconds);
    await cluster.failOver();
  }
  return repair;
}

function isStriped(id: number): boolean {
  return isStripedId(id as BlockId);
}

function rackCount(datanodes: Iterable<FakeDatanode>): number {
  return new Set(Array.from(datanodes, ({ link }) => link.rack)).size;
}

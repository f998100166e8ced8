import { cpuMs, sleep } from '../peers/index.js';
import { NamenodeCluster } from './cluster.js';
import { createFakeDatanodeFleet, type FleetLayout } from './layout.js';
import { type FleetScenario, MB, type ScenarioRun, secondsUntil } from './scenario.js';

const LAYOUT: FleetLayout = { racks: 10, rackSize: 10, files: 1_000_000, groups: 0, replicaBytes: 128 * MB };
/** A namenode counts as idle when it uses less than this share of a core for a whole period. */
const IDLE = { share: 0.08, periodSeconds: 2, limitSeconds: 30 };

/** The namenode's CPU time for a planned restart, and for the periodic full reports. */
export const namenodeRestartScenario: FleetScenario = { play };

async function play(run: ScenarioRun): Promise<void> {
  const fleet = createFakeDatanodeFleet(LAYOUT);
  const cluster = await NamenodeCluster.start(run, { ...LAYOUT, fleet });
  const { leader } = cluster;
  const cpuSeconds = (): number => cpuMs(leader.process!.pid!) / 1000;
  // Apache's first start is like any other: it loads an image, and has no edits to replay.
  if (!run.system.isApache) {
    await cluster.connect(fleet);
    await leader.terminate();
    fleet.stop();
    await cluster.startNamenode(leader);
  }
  fleet.connect(leader.rpc);
  await leader.until(() => fleet.haveReported());
  const restartSeconds = cpuSeconds();
  await leader.checkLocations(LAYOUT.files);
  await cluster.leaveSafeMode();
  // Both systems scan all blocks after the safe mode.
  await secondsUntil(async () => {
    const startSeconds = cpuSeconds();
    await sleep(1000 * IDLE.periodSeconds);
    return cpuSeconds() - startSeconds < IDLE.share * IDLE.periodSeconds;
  }, IDLE.limitSeconds);

  const beforeSeconds = cpuSeconds();
  fleet.forgetReports();
  for (const datanode of fleet.datanodes) datanode.triggerBlockReport();
  await leader.until(() => fleet.haveReported());
  run.record('a million files: all datanodes report again, CPU s', cpuSeconds() - beforeSeconds);
  run.record('... from a planned restart until all locations are known, CPU s', restartSeconds);
}

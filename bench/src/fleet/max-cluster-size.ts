import { FakeDatanodeFleet } from '../fake-datanodes/index.js';
import { cpuMs, sleep } from '../peers/index.js';
import { NamenodeCluster } from './cluster.js';
import { type FleetScenario, type ScenarioRun, secondsUntil } from './scenario.js';

const DATANODES = 10_000;
const RACK_SIZE = 40;
const TIMEOUT_SECONDS = 600;
/** At the default of 3 s, the heartbeats of 600,000 disks saturate a core of the namenode, and one of this process. */
const HEARTBEAT_MS = 10_000;

/** A new namenode gets the largest supported cluster, without blocks. */
export const maxClusterSizeScenario: FleetScenario = { play };

async function play(run: ScenarioRun): Promise<void> {
  const fleet = new FakeDatanodeFleet(
    Array.from({ length: DATANODES }, (_, index) => {
      const rack = Math.floor(index / RACK_SIZE);
      return { rack, host: `127.1.${rack}.${1 + (index % RACK_SIZE)}`, disks: 60, heartbeatMs: HEARTBEAT_MS };
    }),
  );
  const settings = { 'dfs.heartbeat.interval': HEARTBEAT_MS / 1000 };
  const { leader } = await NamenodeCluster.start(run, { files: 0, fleet, settings });
  const pid = leader.process!.pid!;
  fleet.connect(leader.rpc);
  const seconds = await secondsUntil(() => fleet.haveReported(), TIMEOUT_SECONDS);
  run.record('10,000 new datanodes with 60 disks: all have reported, s', seconds);
  const beforeMs = cpuMs(pid);
  await sleep(HEARTBEAT_MS);
  run.record("... the namenode's load afterwards, % of a core", (100 * (cpuMs(pid) - beforeMs)) / HEARTBEAT_MS);
  run.record('... live datanodes', (await leader.bean()).NumLiveDataNodes!, DATANODES);
}

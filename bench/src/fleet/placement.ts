import { protocols } from '@rfs/protocol/rpc';
import { RpcLoadGenerator } from '../load/index.js';
import { makeFilesWithBlocks } from '../operations/index.js';
import { CURRENT_OS_USER, REPLICAS } from '../scale/index.js';
import { NamenodeCluster } from './cluster.js';
import { createFakeDatanodeFleet, type FleetLayout, TB } from './layout.js';
import { type FleetScenario, type ScenarioRun, sum } from './scenario.js';

const LAYOUT: FleetLayout = { racks: 5, rackSize: 20, files: 0, groups: 0, replicaBytes: 0 };
const BLOCKS = 3000;
/** Each rack has the same number of datanodes of each kind. */
const KINDS = [
  { terabytes: 96, percentUsed: 0 },
  { terabytes: 96, percentUsed: 60 },
  { terabytes: 24, percentUsed: 60 },
  { terabytes: 96, percentUsed: 97 },
];

/** Where the replicas of new blocks go, if the datanodes differ in size and in free space. */
export const placementScenario: FleetScenario = {
  play,
  tuning: {
    'dfs.block.replicator.classname':
      'org.apache.hadoop.hdfs.server.blockmanagement.AvailableSpaceBlockPlacementPolicy',
    'dfs.namenode.available-space-block-placement-policy.balanced-space-preference-fraction': 1,
  },
  isConcurrent: true,
};

async function play(run: ScenarioRun): Promise<void> {
  const kindOf = (index: number) => KINDS[index % KINDS.length]!;
  const fleet = createFakeDatanodeFleet(LAYOUT, (index) => {
    const { terabytes, percentUsed } = kindOf(index);
    return { capacityBytes: terabytes * TB, usedBytes: (terabytes * TB * percentUsed) / 100 };
  });
  const cluster = await NamenodeCluster.start(run, { ...LAYOUT, fleet });
  await cluster.connect(fleet);
  const load = await RpcLoadGenerator.open(cluster.leader.rpc, protocols.client, {
    connections: 4,
    clients: 32,
    user: CURRENT_OS_USER,
  });
  await makeFilesWithBlocks(load, fleet.datanodes, BLOCKS, (index) => `/new/${index}`).finally(() => load.close());
  for (const kind of KINDS) {
    const replicas = sum(
      fleet.datanodes.map(({ store }, index) => (kindOf(index) === kind ? store.finalizedCount : 0)),
    );
    const subject = kind === KINDS[0] ? 'new replicas, relative to the mean,' : '...';
    run.record(
      `${subject} on ${kind.terabytes} TB that are ${kind.percentUsed} % full`,
      (replicas * KINDS.length) / (REPLICAS * BLOCKS),
    );
  }
}

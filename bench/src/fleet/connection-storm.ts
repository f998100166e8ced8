import process from 'node:process';
import { isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { CURRENT_OS_USER } from '../scale/index.js';
import { NamenodeCluster } from './cluster.js';
import { createFakeDatanodeFleet, type FleetLayout } from './layout.js';
import { type FleetScenario, MB, type ScenarioRun } from './scenario.js';

const LAYOUT: FleetLayout = { racks: 2, rackSize: 3, files: 20_000, groups: 0, replicaBytes: 128 * MB };
const CLIENTS = 5000;
const random = systemRandom();

/** Many clients connect at once and make one call, while fsck runs repeatedly. */
export const connectionStormScenario: FleetScenario = { play, tuning: { 'ipc.server.listen.queue.size': 4096 } };

async function play(run: ScenarioRun): Promise<void> {
  const fleet = createFakeDatanodeFleet(LAYOUT);
  const cluster = await NamenodeCluster.start(run, { ...LAYOUT, fleet });
  await cluster.connect(fleet);
  const { leader } = cluster;
  let isOver = false;
  const fsck = (): Promise<Response> => fetch(`http://${leader.http}/fsck?ugi=${CURRENT_OS_USER}&path=%2F`);
  // This also opens the connection for the later runs, which therefore do not wait for the storm.
  await (await fsck()).text();
  const checking = (async () => {
    while (!isOver) await (await fsck()).text();
  })();
  const startMs = performance.now();
  const clients = Array.from({ length: CLIENTS }, (_, index) => clientOf(leader.rpc, index));
  const responses = await Promise.all(
    clients.map((client) => callAsync(client, protocols.client, 'getFileInfo', { src: '/' })),
  );
  const failures = responses.filter((response) => isFailure(response));
  if (failures.length > 0) process.stderr.write(`${run.system.name}: the first failure: ${failures[0]!.message}\n`);
  run.record('clients that fail, of 5,000 that connect during fsck', failures.length, 0);
  run.record('... until all are served or have failed, s', (performance.now() - startMs) / 1000);
  isOver = true;
  for (const client of clients) client.close();
  await checking;
}

/** A client with Hadoop's default timeouts, on one of about a thousand hosts. It connects at its first call. */
function clientOf(address: string, index: number): ReconnectingRpcClient {
  const { hostname, port } = new URL(`hdfs://${address}`);
  return new ReconnectingRpcClient({
    host: hostname,
    port: Number(port),
    bindAddress: `127.3.${index % 4}.${1 + (index % 249)}`,
    user: CURRENT_OS_USER,
    protocol: protocols.client,
    identity: new RpcClientIdentity(random),
    clock: systemClock,
  });
}

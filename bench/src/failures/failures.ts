import { resolve } from 'node:path';
import process from 'node:process';
import { Testbed } from '../disks/index.js';
import { oneOf, option, parseOptions } from '../options/index.js';
import { type BenchmarkedSystemName, parseSystemName, sleep, sparkPython } from '../peers/index.js';
import { Comparison } from '../report/index.js';
import { type ClientSettings, HostCluster } from './cluster.js';

const LOAD = resolve(import.meta.dirname, '../../java/FailureLoad.java');
const SPARK_JOB = resolve(import.meta.dirname, '../../python/failure_job.py');
/** The time for which the logs are written after each restart. */
const RESTART_INTERVAL_MS = 4000;

/** Figures by the title of their row. */
type Figures = Record<string, number>;

interface Scene {
  readonly datanodes: number;
  readonly namenodes: number;
  /** True if the scene only waits for timeouts, so that all systems can play it at the same time. */
  readonly isConcurrent?: true;
  play(cluster: HostCluster): Promise<Figures>;
}

const SCENES: Readonly<Record<string, Scene>> = {
  rolling: { datanodes: 5, namenodes: 1, play: (cluster) => restart(cluster, 5, 'five datanodes restart in turn') },
  three: { datanodes: 3, namenodes: 1, play: (cluster) => restart(cluster, 1, 'one of three datanodes restarts') },
  freeze: { datanodes: 5, namenodes: 1, isConcurrent: true, play: freezeDatanode },
  spark: { datanodes: 5, namenodes: 1, play: freezeDatanodeDuringJob },
  batch: { datanodes: 5, namenodes: 1, play: freezeDatanodeDuringBatchJob },
  namenode: { datanodes: 3, namenodes: 3, play: freezeNamenode },
};

/** What does a job notice when a machine restarts or freezes? docs/performance/failures.md describes the scenes. */
const options = parseOptions({
  peers: option.list('apache,rfs', parseSystemName),
  scenes: option.list('rolling,three,freeze,spark,batch,namenode', oneOf(Object.keys(SCENES))),
  rounds: option.number(3),
});
const { peers } = options;
const scenes = options.scenes.map((name) => SCENES[name]!);
// Only a regular exit removes the testbed.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const comparison = new Comparison(
  '',
  peers.map(({ name }) => name),
);
for (let round = 0; round < options.rounds; round++) {
  for (const scene of scenes) {
    // Apache's failover would need ZooKeeper.
    const players = peers.filter(({ name }) => name !== 'apache' || scene.namenodes === 1);
    if (scene.isConcurrent) await playTogether(scene, players);
    else for (const peer of players) await playTogether(scene, [peer]);
  }
}
process.stdout.write(comparison.toMarkdown());

/** Starts all clusters first, so that no start disturbs a measurement. */
async function playTogether(scene: Scene, players: readonly BenchmarkedSystemName[]): Promise<void> {
  const runs = players.map((peer) => {
    const testbed = new Testbed();
    return { name: peer.name, testbed, cluster: new HostCluster(testbed, peer, scene.datanodes, scene.namenodes) };
  });
  await Promise.all(runs.map(({ cluster }) => cluster.start()));
  const results = await Promise.all(runs.map(({ cluster }) => scene.play(cluster)));
  for (const [at, { name, testbed }] of runs.entries()) {
    testbed.close();
    process.stderr.write(`after ${Math.round(process.uptime())} s: ${name} ${JSON.stringify(results[at])}\n`);
    for (const [row, figure] of Object.entries(results[at]!)) comparison.record(row, name, [figure]);
  }
}

async function startLoad(cluster: HostCluster, settings: ClientSettings) {
  return cluster.startClient<Figures>(settings, await cluster.java(settings, LOAD));
}

async function startSpark(cluster: HostCluster, settings: ClientSettings = 'recommended') {
  return cluster.startClient(settings, [await sparkPython(), SPARK_JOB]);
}

async function secondsOf(work: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work;
  return (performance.now() - startMs) / 1000;
}

async function restart(cluster: HostCluster, count: number, title: string): Promise<Figures> {
  const loads = [await startLoad(cluster, 'default'), await startLoad(cluster, 'recommended')];
  await Promise.all(loads.map((load) => load('open-logs')));
  for (const datanode of cluster.datanodes.slice(0, count)) {
    await cluster.restartDatanode(datanode);
    await sleep(RESTART_INTERVAL_MS);
  }
  const [byDefault, recommended] = await Promise.all(loads.map((load) => load('close-logs')));
  return {
    [`${title}: failed logs of 16`]: recommended!.failed!,
    [`${title}: the same with a default client`]: byDefault!.failed!,
    [`${title}: longest \`hflush\`, s`]: recommended!.longest!,
  };
}

async function freezeDatanode(cluster: HostCluster): Promise<Figures> {
  const load = await startLoad(cluster, 'recommended');
  await load('prepare');
  const [seconds, shellSeconds] = await cluster.whileFrozen('dn1', () =>
    Promise.all([load('measure'), cluster.isApache ? undefined : secondsOf(cluster.runRfs('fs', '-cat', '/in/*'))]),
  );
  return {
    'a datanode freezes: total time of 40 new files, s': seconds.creates!,
    '... of 40 opens, s': seconds.opens!,
    "... `hflush`, if it is the pipeline's first, s": seconds.first!,
    '... `hflush`, if it is the second or the third, s': Math.max(seconds.second!, seconds.third!),
    '... lease recovery, s': seconds.lease!,
    ...(shellSeconds !== undefined && { "... rfs's shell reads 40 files in turn, s": shellSeconds }),
  };
}

/** The seconds of a Spark job in a healthy cluster, and of one during which a datanode freezes. */
async function timeSparkJobs(cluster: HostCluster, settings: ClientSettings) {
  const spark = await startSpark(cluster, settings);
  await spark('prepare');
  const healthy = await secondsOf(spark('job'));
  const job = secondsOf(spark('job'));
  await sleep((1000 * healthy) / 4);
  return { healthy, frozen: await cluster.whileFrozen('dn1', () => job) };
}

async function freezeDatanodeDuringJob(cluster: HostCluster): Promise<Figures> {
  const { healthy, frozen } = await timeSparkJobs(cluster, 'recommended');
  return { 'a Spark job, s': healthy, '... during which a datanode freezes, s': frozen };
}

async function freezeDatanodeDuringBatchJob(cluster: HostCluster): Promise<Figures> {
  const { frozen } = await timeSparkJobs(cluster, 'batch');
  return { 'a datanode freezes: a Spark job with a socket timeout of 10 s, s': frozen };
}

/** The first namenode has bootstrapped the group and leads it, and the client tries it first. */
async function freezeNamenode(cluster: HostCluster): Promise<Figures> {
  const spark = await startSpark(cluster);
  await spark('mkdir');
  const seconds = await cluster.whileFrozen('nn1', () => secondsOf(spark('mkdir')));
  return { "the leader of three namenodes freezes: Spark's next call, s": seconds };
}

import { type Config, clientOptions, datanodeOptions, loadConfig } from '@rfs/base/config';
import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import { SIM_SUPERUSER } from '../clients/calls.js';
import { SIM_DATANODE_HEARTBEAT_MS } from '../settings.js';
import type { SimDiskChange } from './machines/disk.js';

/** Faults after which all written bytes still exist. */
const OUTAGES = [
  'kill a datanode',
  'kill a worker',
  'stop a datanode',
  'pause a datanode',
  'pause the workers',
  'kill a client',
  'stop a client',
  'pause a client',
  'take a lease',
  'crash a namenode',
  'stop a namenode',
  'pause a namenode',
  'cut a link',
  'isolate a datanode',
  'lose packets',
  'slow disk',
  'hung disk',
  'full disk',
] as const;
const LOSSES = ['power cut', 'lose unsynced bytes', 'failed disk'] as const;
/**
 * Runs with a single kind of fault, in which more is promised. In the first two, no write may fail or wait for more than one
 * timeout. A silent datanode may follow any outages. Pauses that are shorter than the timeout must not disturb an idle writer.
 * Disks that stall for longer than the clients' timeout, but not the datanodes', must not disturb an open pipeline.
 * Nor must namenodes that pause for longer than all timeouts, with block tokens. Other runs mix their faults.
 */
const SCENARIOS = ['rolling restart', 'silent datanode', 'short pauses', 'stalled disks', 'paused namenodes'] as const;
/** How the datanode of the scenario 'silent datanode' fails. */
const SILENCES = ['pause a datanode', 'isolate a datanode', 'cut a datanode off the namenodes'] as const;
const JOBS = ['create', 'append', 'truncate', 'read', 'replicate', 'recover', 'delete'] as const;
const STEPS = ['write', 'hflush', 'hsync', 'idle'] as const;

export type DataPathFault = (typeof OUTAGES)[number] | (typeof LOSSES)[number] | (typeof SILENCES)[number];
export type ClientJob = (typeof JOBS)[number];
export type WriterStep = (typeof STEPS)[number];

/** What a seed has drawn (swarm testing). In the lists, an entry appears as often as its weight says, or not at all. */
export type DataPathPlan = Readonly<ReturnType<typeof drawPlan>>;

export function pick<T>(random: Random, choices: readonly T[]): T {
  return choices[random.below(choices.length)]!;
}

export function drawPlan(seed: number) {
  const random = seededRandom(`${seed} plan`);
  const one = <const T>(...choices: T[]): T => pick(random, choices);
  const weighted = <T>(all: readonly T[], ...weights: number[]): T[] =>
    all.flatMap((each) => Array<T>(one(...weights)).fill(each));
  const scenario = one(...SCENARIOS, ...Array<'mixed'>(10).fill('mixed'));
  const isStriped = scenario === 'mixed' && one(true, false, false, false);
  const pausesNamenodes = scenario === 'paused namenodes';
  const bytesPerChecksum = one(16, 64, 512);
  const faults: DataPathFault[] = [
    one(...OUTAGES),
    ...weighted(OUTAGES, 0, 0, 0, 1, 3),
    ...(scenario === 'mixed' ? weighted(LOSSES, 0, 0, 2, 6) : []),
  ];
  return {
    scenario,
    faults,
    /** Faults end after this time, or after this many events. */
    maxEvents: scenario === 'rolling restart' ? 100_000 : scenario === 'mixed' ? 30_000 : 50_000,
    durationMs: scenario === 'rolling restart' ? 200_000 : 80_000,
    /** The average time between two faults, and the longest that one lasts. */
    faultMs: one(500, 1000, 3000),
    outageMs: one(500, 3000, 10_000, 30_000),
    /** A fault may wait for a flush, or for one of the next changes on a disk, and strike a datanode that is involved. */
    aims: one<SimDiskChange | 'flush' | undefined>(undefined, 'content', 'directory', 'flush', 'flush'),
    /** When a datanode returns from a power cut, the files of dead writers are recovered at once, as HBase does with its logs. */
    recoversEagerly: one(true, true, false),
    /** How long outages precede the silent datanode. */
    preludeMs: one(0, 15_000, 15_000),
    /** How many faults may last at the same time. */
    maxFaults: one(1, 2, 3, 6),
    namenodes: one(1, 1, 1, 3),
    datanodes: isStriped || scenario !== 'mixed' ? one(5, 6, 7) : one(3, 3, 4, 5),
    disks: one(1, 2, 3),
    workers: one(1, 2),
    clients: one(2, 3, 4),
    jobs: ['create', 'create', 'read', ...weighted(JOBS, 0, 1, 3)] satisfies ClientJob[],
    steps: [
      'write',
      'write',
      ...(scenario === 'mixed' ? [] : (['hflush', 'idle'] as const)),
      ...weighted(STEPS, 0, 1, 2),
    ] satisfies WriterStep[],
    /** The percentage of writers that die instead of closing their file. */
    dyingPercent: scenario === 'mixed' ? one(0, 10, 50) : 0,
    /** The longest pause of a client between two steps, and the longest time for which a writer is idle. */
    thinkMs: scenario === 'mixed' ? one(100, 400, 1500) : 1500,
    idleMs: scenario === 'mixed' ? one(2000, 10_000, 50_000) : one(10_000, 100_000, 200_000),
    /** Half of all files are erasure-coded. */
    isStriped,
    replications: scenario === 'mixed' ? one([3], [3], [2, 3], [1, 2, 3]) : [3],
    bytesPerChecksum,
    blockBytes: 1024 * one(2, 8, 32),
    packetBytes: one(1024, 4096),
    packetsInFlight: one(1, 4, 80),
    writeBytes: one(40, 1500, 10_000),
    socketBufferBytes: one(700, 8192, 1 << 20),
    socketTimeoutMs:
      scenario === 'short pauses'
        ? 60_000
        : scenario === 'stalled disks' || pausesNamenodes
          ? 3000
          : one(3000, 10_000, 60_000),
    /** Half of all truncates follow a snapshot, so that the last block is copied. */
    takesSnapshots: one(true, false, false),
    hasBlockTokens: one(true, false, false) || pausesNamenodes,
    syncsOnClose: one(true, false, false, false),
    replacesDatanodes: scenario === 'mixed' ? one('DEFAULT', 'ALWAYS', 'NEVER') : 'DEFAULT',
    isBestEffort: scenario === 'mixed' && one(true, false),
    /** The datanodes wait for this long or for the clients' timeout, whichever is longer. */
    minDatanodeTimeoutMs: scenario === 'stalled disks' ? 60_000 : pausesNamenodes ? 3000 : one(3000, 3000, 60_000),
    silence: one(...SILENCES),
  };
}

/** The socket timeout of the datanodes, which is never shorter than that of the clients. */
export function longestTimeoutMs({ socketTimeoutMs, minDatanodeTimeoutMs }: DataPathPlan): number {
  return Math.max(socketTimeoutMs, minDatanodeTimeoutMs);
}

/** The configuration of the clients and datanodes. All other settings have their defaults. */
export function configOf(plan: DataPathPlan, namenodes: readonly string[], hostName: string): Config {
  const settings = {
    'fs.defaultFS': 'hdfs://sim',
    'dfs.nameservices': 'sim',
    'dfs.ha.namenodes.sim': namenodes.map((_, at) => `n${at}`).join(),
    ...Object.fromEntries(namenodes.map((address, at) => [`dfs.namenode.rpc-address.sim.n${at}`, address])),
    'hadoop.user.group.static.mapping.overrides': `${SIM_SUPERUSER}=supergroup`,
    'dfs.heartbeat.interval': `${SIM_DATANODE_HEARTBEAT_MS}ms`,
    'dfs.datanode.hostname': hostName,
    'dfs.datanode.data.dir': Array.from({ length: plan.disks }, (_, at) => `/data${at}`).join(),
    'dfs.datanode.failed.volumes.tolerated': -1,
    'dfs.datanode.disk.check.timeout': '60s',
    'dfs.datanode.synconclose': plan.syncsOnClose,
    'dfs.block.access.token.enable': plan.hasBlockTokens,
    'rfs.datanode.workers': plan.workers,
    'dfs.blocksize': plan.blockBytes,
    'dfs.bytes-per-checksum': plan.bytesPerChecksum,
    'dfs.client-write-packet-size': plan.packetBytes,
    'dfs.client.write.max-packets-in-flight': plan.packetsInFlight,
    'dfs.client.socket-timeout': plan.socketTimeoutMs,
    'rfs.datanode.socket-timeout.min': plan.minDatanodeTimeoutMs,
    'dfs.client.block.write.replace-datanode-on-failure.policy': plan.replacesDatanodes,
    'dfs.client.block.write.replace-datanode-on-failure.best-effort': plan.isBestEffort,
  };
  const properties = Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, String(value)]));
  return loadConfig({ ...clientOptions, ...datanodeOptions }, { properties, system: { 'user.name': SIM_SUPERUSER } });
}

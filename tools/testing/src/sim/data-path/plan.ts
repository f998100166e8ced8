import type { Random } from '@rfs/base/env';
import { pick } from '../clients/workload.js';
import type { SimDiskChange } from './machines/disk.js';

/** The product's clients renew their leases every 30 s. */
export const REAL_CLIENT_LEASES = { softMs: 60_000, hardMs: 70_000 };

/**
 * Runs with a single kind of fault, in which more is promised. In the first two, no write may fail or wait for more than one
 * timeout. A silent datanode may follow any outages. Pauses that are shorter than the timeout must not disturb an idle writer.
 * Disks that stall for longer than the clients' timeout, but not the datanodes', must not disturb an open pipeline.
 * Nor must namenodes that pause for longer than all timeouts, with block tokens. Other runs mix their faults.
 */
const SCENARIOS = ['rolling restart', 'silent datanode', 'short pauses', 'stalled disks', 'paused namenodes'] as const;
/** How the datanode of the scenario 'silent datanode' fails. */
const SILENCES = [
  'pause a datanode',
  "pause a datanode's workers",
  'isolate a datanode',
  'cut a datanode off the namenodes',
] as const;
const JOBS = [
  'create',
  'append',
  'truncate',
  'read',
  'replicate',
  'recover',
  'delete',
  'move',
  'snapshot',
  'forge',
] as const;
const STEPS = ['write', 'hflush', 'hsync', 'idle'] as const;

export type ClientJob = (typeof JOBS)[number];
export type WriterStep = (typeof STEPS)[number];

/** The part of a plan for real datanodes and clients. In the lists, an entry appears as often as its weight says, or not at all. */
export type DataPathPlan = Readonly<ReturnType<typeof drawDataPathPlan>>;

/** @param needsGroups true if there must be erasure-coded files */
export function drawDataPathPlan(random: Random, needsGroups: boolean) {
  const one = <const T>(...choices: T[]): T => pick(random, choices);
  const weighted = <T>(all: readonly T[], ...weights: number[]): T[] =>
    all.flatMap((each) => Array<T>(one(...weights)).fill(each));
  const scenario = needsGroups ? 'mixed' : one(...SCENARIOS, ...Array<'mixed'>(10).fill('mixed'));
  const isStriped = needsGroups || (scenario === 'mixed' && one(true, false, false, false));
  const pausesNamenodes = scenario === 'paused namenodes';
  const bytesPerChecksum = one(16, 64, 512);
  const hasBlockTokens = one(true, false, false) || pausesNamenodes;
  return {
    scenario,
    /** Faults end after this many events, or after this time. */
    events: scenario === 'rolling restart' ? 100_000 : scenario === 'mixed' ? 30_000 : 50_000,
    durationMs: scenario === 'rolling restart' ? 200_000 : 80_000,
    /** Faults strike only this many datanodes. With few, most writers must succeed. */
    victims: one(1, 2, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY),
    /** A fault may wait for a flush, or for one of the next changes on a disk, and strike a datanode that is involved. */
    aims: one<SimDiskChange | 'flush' | undefined>(undefined, 'content', 'directory', 'flush', 'flush'),
    /** When a datanode returns from a power cut, the files of dead writers are recovered at once, as HBase does with its logs. */
    recoversEagerly: one(true, true, false),
    /** How long outages precede the silent datanode. */
    preludeMs: one(0, 15_000, 15_000),
    datanodes: isStriped || scenario !== 'mixed' ? one(5, 6, 7) : one(3, 4, 4, 5, 6),
    disks: one(1, 2, 3),
    workers: one(1, 2),
    jobs: [
      'create',
      'create',
      'read',
      ...weighted(
        JOBS.filter((job) => job !== 'forge' || hasBlockTokens),
        0,
        1,
        3,
      ),
    ] satisfies ClientJob[],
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
    hasBlockTokens,
    /** True leaves dfs.datanode.synconclose at its default. */
    syncsOnClose: one(true, false),
    replacesDatanodes: scenario === 'mixed' ? one('DEFAULT', 'ALWAYS', 'NEVER') : 'DEFAULT',
    isBestEffort: scenario === 'mixed' && one(true, false),
    /** The datanodes wait for this long or for the clients' timeout, whichever is longer. */
    minDatanodeTimeoutMs: scenario === 'stalled disks' ? 60_000 : pausesNamenodes ? 3000 : one(3000, 3000, 60_000),
    silence: one(...SILENCES),
    /** A power failure also strikes these percentages of the members and of the other victims, and kills that of the rest. */
    powerFailures: {
      membersPercent: one(0, 0, 50, 100),
      losingPercent: one(0, 0, 50, 100),
      killedPercent: one(0, 50, 100),
    },
    /** Shorter replicas go through the write-ahead log, whose segments are so small that they fill. */
    loggedBelowBytes: one(0, 3000, 1 << 20, 1 << 20),
    logSegmentBytes: 4096 * one(3, 8, 32),
  };
}

/** The socket timeout of the datanodes, which is never shorter than that of the clients. */
export function longestTimeoutMs({ socketTimeoutMs, minDatanodeTimeoutMs }: DataPathPlan): number {
  return Math.max(socketTimeoutMs, minDatanodeTimeoutMs);
}

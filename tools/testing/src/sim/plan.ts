import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import { type JobKind, jobWeightsFor, pick, type WorkloadLimits } from './clients/workload.js';
import { FAULT_WEIGHTS, type FaultGroup, type FaultKind } from './faults/kinds.js';
import type { SimOptions } from './options.js';
import { drawSettings } from './settings.js';
import { drawMix, type Mix } from './world/swarm.js';

/** A heavy fault happens this many times as often as an ordinary one. */
const HEAVY_FAULT_FACTOR = 20;
/** A heavy job has this weight. The weights of all ordinary jobs add up to about three times as much. */
const HEAVY_JOB_WEIGHT = 250;

/** The world of a run: the options that were given, and what the seed has drawn for all others. */
export type SimPlan = Readonly<ReturnType<typeof drawSimPlan>>;

/** A cheap and pure function, so that a search can skip seeds without running them. */
export function drawSimPlan(options: SimOptions) {
  const random = seededRandom(options.seed);
  const one = <const T>(name: string, ...choices: T[]): T => pick(random.fork(name), choices);
  const oneIn = (name: string, count: number): boolean => random.fork(name).below(count) === 0;
  const { groups = false, policies = false, remote = false, namenodes } = options;
  const isFederated = (options.nameservices ?? 1) > 1;
  const drawnVoters = options.voters ?? (isFederated ? 3 : one('voters', 1, 3, 3, 3, 3, 5));
  const [voters, journalNodes] =
    namenodes === undefined
      ? [drawnVoters, options.journalNodes ?? random.fork('journal nodes').below((drawnVoters + 1) / 2)]
      : [2 * namenodes + 1, namenodes + 1];
  const losesDisks = options.losesDisks ?? (voters > 1 && oneIn('loses disks', 2));
  const datanodes =
    options.datanodes ?? (groups ? one('datanodes', 5, 6, 7, 8, 12) : one('datanodes', 0, 0, 3, 3, 4, 5, 6, 7, 12));
  const bounds: WorkloadLimits = {
    writes: datanodes > 0,
    snapshots: options.snapshots ?? (datanodes === 0 || oneIn('snapshots', 2)),
    zones: !isFederated && (options.zones ?? oneIn('zones', 3)),
    retains: !policies && (options.retains ?? oneIn('retention', 3)),
    caches: !isFederated && (options.caches ?? (!groups && oneIn('caches', 3))),
    groups,
    // If disks may be lost, every block needs two replicas in addition to the one that is lost.
    replication: losesDisks ? [3, 4] : [1, 3],
    unsatisfiable: oneIn('unsatisfiable', 4),
  };
  const faultMs = options.faultMs ?? one('fault rate', 0, 500, 500, 1000, 1000, 1500, 1500, 3000, 3000, 6000);
  // In a federation and with a remote store, workers relay every call.
  const workers = options.workers ?? (isFederated || remote ? 0 : one('workers', 0, 0, 0, 1, 2));
  const hasSpareState = losesDisks && voters - journalNodes > 1;
  const allowed: Record<FaultGroup, boolean> = {
    anyWorld: true,
    severalVoters: voters > 1,
    oneNameservice: !isFederated,
    losesDisks,
    damagesJournals: hasSpareState,
    fillsGaps: voters > 1 && !isFederated,
    journalMajority: journalNodes > voters / 2,
    damagesRows: hasSpareState && !remote && !isFederated,
    remote,
    workers: workers > 0,
    datanodes: datanodes > 0,
    losesReplicas: datanodes > 0 && losesDisks,
    damagesReplicas: datanodes > 0 && !isFederated,
  };
  return {
    ...options,
    voters,
    journalNodes,
    beginsAlone: options.beginsAlone ?? oneIn('begins alone', 5),
    losesDisks,
    datanodes,
    workers,
    bounds,
    capturesOpenFiles: oneIn('open files', 4),
    /** True if rfs.namenode.snapshot.xattrs.max-bytes is 0. Otherwise no run reaches that limit. */
    forbidsKeptXAttrs: oneIn('kept xattrs', 4),
    settings: options.settings ?? drawSettings(random.fork('settings')),
    faultMs,
    faults: drawFaults(random.fork('faults'), (group) => faultMs > 0 && allowed[group]),
    /** The longest outage of a datanode or of the remote store. */
    outageMs: one('outages', 5000, 30_000, 30_000),
    clients: options.clients ?? one('clients', 3, 4, 6, 12, 12, 24),
    thinkMs: options.thinkMs ?? one('pace', 30, 100, 100, 300, 300, 600),
    jobs: drawMix<JobKind>(random.fork('jobs'), jobWeightsFor(bounds), () => HEAVY_JOB_WEIGHT, NEEDED_JOBS),
    /** How long clients wait for an answer. Each uses one of these times. */
    clientTimeoutsMs: one('client timeouts', [2500, 8000, 20_000], [1000, 2500], [20_000]),
    /** One in this many writers dies before a packet. */
    diesOneIn: one('writers die', 4, 12, 50),
    /** One in this many changes is held up in the network, and arrives after its client has retried it. */
    heldUpOneIn: one('held up', 8, 25, 100),
  };
}

/** Without the first, there is nothing to work on. A world has the others only if it has drawn their feature. */
const NEEDED_JOBS: readonly JobKind[] = ['write', 'snapshots', 'zones', 'retention', 'caching'];

function drawFaults(random: Random, isAllowed: (group: FaultGroup) => boolean): Mix<FaultKind> {
  const groups = (Object.keys(FAULT_WEIGHTS) as FaultGroup[]).filter(isAllowed);
  const weights = groups.flatMap((group) => Object.entries(FAULT_WEIGHTS[group]) as [FaultKind, number][]);
  return drawMix(random, weights, (weight) => weight * HEAVY_FAULT_FACTOR);
}

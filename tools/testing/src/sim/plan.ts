import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import { type JobKind, jobWeightsFor, pick, type WorkloadLimits } from './clients/workload.js';
import { drawDataPathPlan, REAL_CLIENT_LEASES } from './data-path/plan.js';
import { DATANODE_FAULT_GROUPS, FAULT_WEIGHTS, type FaultGroup, type FaultKind } from './faults/kinds.js';
import type { SimOptions } from './options.js';
import { drawSettings } from './settings.js';
import { drawMix, type Mix } from './world/swarm.js';

/** The events of an ordinary run with modelled datanodes. */
const MODELLED_EVENTS = 60_000;
/** Enough for a block group, and for the scenarios. */
const MIN_REAL_DATANODES = 5;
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
  const isReal = drawsRealDatanodes(options, oneIn('real', 2));
  const dataPath = isReal ? drawDataPathPlan(random.fork('data path'), groups) : undefined;
  // A scenario promises more, so it has only faults that leave all data as it is.
  const isMixed = dataPath === undefined || dataPath.scenario === 'mixed';
  const drawnVoters =
    options.voters ?? (isFederated ? 3 : isReal ? one('voters', 1, 1, 1, 1, 3, 3) : one('voters', 1, 3, 3, 3, 3, 5));
  const [voters, journalNodes] =
    namenodes === undefined
      ? [drawnVoters, options.journalNodes ?? random.fork('journal nodes').below((drawnVoters + 1) / 2)]
      : [2 * namenodes + 1, namenodes + 1];
  const losesDisks = options.losesDisks ?? (isMixed && voters > 1 && oneIn('loses disks', 2));
  const datanodes =
    options.datanodes ??
    dataPath?.datanodes ??
    (groups ? one('datanodes', 5, 6, 7, 8, 12) : one('datanodes', 0, 0, 3, 3, 4, 5, 6, 7, 12));
  const bounds: WorkloadLimits = {
    writes: datanodes > 0,
    snapshots: options.snapshots ?? (datanodes === 0 || oneIn('snapshots', 2)),
    zones: !isFederated && !isReal && (options.zones ?? oneIn('zones', 3)),
    retains: !policies && !isReal && (options.retains ?? oneIn('retention', 3)),
    caches: !isFederated && !isReal && (options.caches ?? (!groups && oneIn('caches', 3))),
    groups: dataPath?.isStriped ?? groups,
    // If disks may be lost, every block needs two replicas in addition to the one that is lost.
    replication: losesDisks && !isReal ? [3, 4] : [1, 3],
    unsatisfiable: oneIn('unsatisfiable', 4),
  };
  const faultMs =
    options.faultMs ??
    (isReal
      ? one('fault rate', 500, 1000, 3000)
      : one('fault rate', 0, 500, 500, 1000, 1000, 1500, 1500, 3000, 3000, 6000));
  // In a federation and with a remote store, workers relay every call.
  const workers = options.workers ?? (isFederated || remote ? 0 : one('workers', 0, 0, 0, 1, 2));
  const hasSpareState = losesDisks && voters - journalNodes > 1;
  const allowed: Record<FaultGroup, boolean> = {
    anyWorld: true,
    severalVoters: voters > 1,
    oneNameservice: isMixed && !isFederated,
    modelledClients: !isReal,
    modelledClientsOfOneNameservice: !isReal && !isFederated,
    losesDisks,
    damagesJournals: hasSpareState,
    fillsGaps: isMixed && voters > 1 && !isFederated,
    journalMajority: isMixed && journalNodes > voters / 2,
    damagesRows: hasSpareState && !remote && !isFederated,
    remote,
    workers: workers > 0,
    datanodes: datanodes > 0,
    changesReplicas: isMixed && datanodes > 0,
    losesReplicas: isReal ? isMixed : datanodes > 0 && losesDisks,
    damagesReplicas: isMixed && datanodes > 0 && !isFederated,
    real: isReal,
    changesRealReplicas: isReal && isMixed,
    directories: false,
  };
  // Real datanodes are expensive, so most faults in their worlds strike them.
  const datanodeFactor = isReal ? one('datanode faults', 2, 6, 20) : 1;
  const settings = drawSettings(random.fork('settings'));
  return {
    ...options,
    /** Undefined in a world with modelled datanodes and clients. */
    dataPath,
    events: options.events ?? dataPath?.events ?? MODELLED_EVENTS,
    voters,
    journalNodes,
    beginsAlone: options.beginsAlone ?? oneIn('begins alone', 5),
    losesDisks,
    datanodes,
    workers,
    bounds,
    capturesOpenFiles: isReal || oneIn('open files', 4),
    /** True if rfs.namenode.snapshot.xattrs.max-bytes is 0. Otherwise no run reaches that limit. */
    forbidsKeptXAttrs: oneIn('kept xattrs', 4),
    settings: isReal ? { ...settings, services: { ...settings.services, leases: REAL_CLIENT_LEASES } } : settings,
    faultMs,
    faults: drawFaults(
      random.fork('faults'),
      (group) => (options.starts === undefined ? faultMs > 0 && allowed[group] : group === 'directories'),
      datanodeFactor,
    ),
    /** How many faults may last at the same time. */
    maxFaults: isReal ? one('concurrent faults', 1, 2, 3, 6) : Number.POSITIVE_INFINITY,
    /** The longest outage of a datanode or of the remote store. */
    outageMs: isReal ? one('outages', 500, 3000, 10_000, 30_000) : one('outages', 5000, 30_000, 30_000),
    clients: options.clients ?? (isReal ? one('clients', 2, 3, 4) : one('clients', 3, 4, 6, 12, 12, 24)),
    thinkMs: options.thinkMs ?? dataPath?.thinkMs ?? one('pace', 30, 100, 100, 300, 300, 600),
    // The rest is for modelled clients.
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

/** Throws if real datanodes are requested together with something that only the models do. */
function drawsRealDatanodes(options: SimOptions, isDrawn: boolean): boolean {
  const { real, starts, nameservices = 1, datanodes, policies, zones, caches, retains } = options;
  const needsModels =
    starts !== undefined ||
    nameservices > 1 ||
    (datanodes ?? MIN_REAL_DATANODES) < MIN_REAL_DATANODES ||
    policies ||
    zones ||
    caches ||
    retains;
  if (real && needsModels)
    throw new Error(
      `--real needs at least ${MIN_REAL_DATANODES} datanodes, and excludes --starts, --nameservices, --policies, --zones, --caches and --retains`,
    );
  return real ?? (isDrawn && !needsModels);
}

function drawFaults(random: Random, isAllowed: (group: FaultGroup) => boolean, datanodeFactor: number): Mix<FaultKind> {
  const groups = (Object.keys(FAULT_WEIGHTS) as FaultGroup[]).filter(isAllowed);
  const weights = groups.flatMap((group) => {
    const factor = (DATANODE_FAULT_GROUPS as readonly FaultGroup[]).includes(group) ? datanodeFactor : 1;
    return Object.entries(FAULT_WEIGHTS[group]).map(([kind, weight]) => [kind as FaultKind, weight * factor] as const);
  });
  return drawMix(random, weights, (weight) => weight * HEAVY_FAULT_FACTOR);
}

import type {
  ClusterOverview,
  DatanodeStatus,
  MetricName,
  MetricsHistory,
  MetricsSample,
  NamenodeStatus,
} from '../../page/api/index.js';
import { createSeededRandom, DAY_MS, HOUR_MS } from './numbers.js';

const FILES_OF_A_NODE = 708_101;
const BLOCKS_OF_A_FILE = 1.21;

/** What the overview says of these datanodes. */
export function mockOverview(nodes: readonly DatanodeStatus[], nowMs: number): ClusterOverview {
  const sum = (of: 'capacityBytes' | 'usedBytes' | 'remainingBytes') =>
    nodes.reduce((total, node) => total + node[of], 0);
  const dead = nodes.find(({ state }) => state === 'dead');
  const files = nodes.length * FILES_OF_A_NODE;
  const toCopy = dead === undefined ? 0 : 1204;
  return {
    atMs: nowMs,
    clusterId: 'CID-5e3b6f0c-7f7c-4f0e-9a53-0d8a1c2b6e11',
    version: '3.4.1',
    release: '1.0.0',
    startedMs: nowMs - 41 * DAY_MS,
    answeredBy: 'namenode1',
    leader: 'namenode1',
    nameservice: nodes.length > 100 ? 'ns1' : null,
    state: stateOf(nodes, dead, toCopy),
    blocksKnown: true,
    tolerance: {
      namenodes: 1,
      datanodes: 1,
      racks: 1,
      text: 'Failures that the cluster can tolerate now: 1 namenode, 1 datanode, 1 rack.',
    },
    healing:
      toCopy === 0 ? null : { remainingBytes: toCopy * 2 ** 27, bytesPerSecond: 5 * 2 ** 27, remainingMs: 240_000 },
    namenodes: ['namenode1', 'namenode2', 'namenode3'].map((name, index) => member(name, index, nowMs)),
    capacity: {
      totalBytes: sum('capacityBytes'),
      usedBytes: sum('usedBytes'),
      remainingBytes: 0.95 * sum('remainingBytes'),
      otherBytes: 0.05 * sum('remainingBytes'),
    },
    deleted: { retentionMs: DAY_MS, spaceBytes: Math.round(0.04 * sum('usedBytes')), isSpaceLow: false },
    forecast: { bytesPerDay: sum('usedBytes') / 300, basisMs: 7 * DAY_MS, fullInMs: 152 * DAY_MS },
    saved: { compressionBytes: Math.round(0.4 * sum('usedBytes')), dedupBytes: Math.round(0.1 * sum('usedBytes')) },
    store: null,
    backups: null,
    policies: null,
    counts: {
      files,
      directories: Math.round(files / 61),
      blocks: Math.round(files * BLOCKS_OF_A_FILE),
      openFiles: 6 * nodes.length,
      writers: 2 * nodes.length,
      datanodes: {
        live: nodes.filter(({ state }) => state === 'live').length,
        stale: 0,
        dead: dead === undefined ? 0 : 1,
        decommissioning: nodes.filter(({ leavingServiceStatus: leaving }) => leaving !== null).length,
        maintenance: nodes.filter(({ admin }) => admin === 'in-maintenance').length,
      },
      blocksUnderReplicated: toCopy,
      blocksMissing: 0,
      blocksCorrupt: 0,
      blocksPendingReconstruction: Math.min(toCopy, 64),
      deletionsPending: 0,
      failedVolumes: nodes.reduce((total, node) => total + node.failedVolumes, 0),
    },
    safeMode: null,
  };
}

function stateOf(
  nodes: readonly DatanodeStatus[],
  dead: DatanodeStatus | undefined,
  toCopy: number,
): ClusterOverview['state'] {
  if (nodes.length === 0) {
    const text = 'No datanode has registered yet. At least one is required to store blocks.';
    const next = { text: 'See how to start a datanode', page: 'datanodes', request: null } as const;
    return {
      level: 'warning',
      text,
      sentences: [{ kind: 'none', level: 'warning', text, sinceMs: null, advice: null }],
      next,
    };
  }
  const safe = { kind: 'safe', level: 'ok', text: 'All data is safe.', sinceMs: null, advice: null } as const;
  if (dead === undefined) return { level: 'ok', text: safe.text, sentences: [safe], next: null };
  const missing = `The datanode ${dead.hostName}:9866 has been dead since {since}.`;
  const advice = {
    text: 'Start the datanode with its original data directories.',
    commands: ['rfs datanode'],
  };
  const healing = `Re-replication has ${(toCopy / 8).toFixed(1)} GiB left to copy, which will take about 4 minutes.`;
  return {
    level: 'warning',
    text: `${safe.text} ${missing} ${healing}`,
    sentences: [
      safe,
      { kind: 'datanode-dead', level: 'warning', text: missing, sinceMs: dead.lastContactAtMs, advice },
      { kind: 'healing', level: 'healing', text: healing, sinceMs: null, advice: null },
    ],
    next: { text: 'See the datanodes', page: 'datanodes', request: null },
  };
}

function member(name: string, index: number, nowMs: number): NamenodeStatus {
  return {
    id: index + 1,
    name,
    role: 'namenode',
    state: index === 0 ? 'active' : 'standby',
    votes: true,
    self: index === 0,
    rpc: `10.0.0.${index + 1}:8020`,
    url: `http://10.0.0.${index + 1}:9870`,
    lag: index === 2 ? 12 : 0,
    fetchedPercent: null,
    condition: 'healthy',
    verifiedMs: nowMs - (3 + 5 * index) * HOUR_MS,
  };
}

/** Mock metrics history, oldest first. */
export function mockMetricsHistory(range: string, points: number, now: ClusterOverview): MetricsHistory {
  const lengthMs = { day: DAY_MS, month: 30 * DAY_MS }[range] ?? HOUR_MS;
  const stepMs = lengthMs / points;
  const startMs = now.atMs - lengthMs;
  const moments = Array.from({ length: points }, (_value, index) =>
    mockMetricsSampleAt(startMs + (index + 1) * stepMs, now),
  );
  const column = (name: MetricName) => moments.map((moment) => moment[name]);
  return {
    stepMs,
    startMs,
    series: {
      operations: column('operations'),
      bytesRead: column('bytesRead'),
      bytesWritten: column('bytesWritten'),
      latencyP50Ms: column('latencyP50Ms'),
      latencyP99Ms: column('latencyP99Ms'),
      usedBytes: column('usedBytes'),
      capacityBytes: column('capacityBytes'),
      underReplicated: column('underReplicated'),
      missing: column('missing'),
      files: column('files'),
    },
  };
}

/** A moment of a day with busy hours, in which a datanode goes missing 74 minutes before the end. */
export function mockMetricsSampleAt(atMs: number, { atMs: nowMs, counts, capacity }: ClusterOverview): MetricsSample {
  const next = createSeededRandom(Math.round(atMs / 1000));
  next();
  const agoMs = nowMs - atMs;
  const busy = 0.55 + 0.3 * Math.sin(atMs / 9.1e6) + 0.1 * Math.sin(atMs / 4.3e5) + 0.08 * next();
  const nodes = counts.datanodes.live;
  const gone = Math.max(0, 1 - agoMs / (74 * 60_000));
  return {
    atMs,
    operations: 140 * nodes * busy,
    bytesRead: 190e6 * nodes * busy * (0.9 + 0.2 * next()),
    bytesWritten: 60e6 * nodes * busy * (0.8 + 0.4 * next()),
    latencyP50Ms: nodes === 0 ? null : 0.4 + 0.3 * busy,
    latencyP99Ms: nodes === 0 ? null : 2.1 + 3 * busy * (0.8 + 0.5 * next()),
    usedBytes: capacity.usedBytes * (1 - agoMs / (300 * DAY_MS)),
    capacityBytes: capacity.totalBytes,
    underReplicated: gone === 0 ? 0 : Math.round(counts.blocksUnderReplicated * (1 + 18 * (1 - gone))),
    missing: 0,
    files: Math.round(counts.files * (1 - agoMs / (400 * DAY_MS))),
  };
}

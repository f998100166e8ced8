import type {
  ClusterOverview,
  DatanodeStatus,
  MetricsHistory,
  NodeDetails,
  ProblemReport,
  TimelineEvent,
} from '../../page/api/index.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './numbers.js';
import { mockMetricsHistory } from './overview.js';

/** Mock timeline events, newest first. */
export function mockTimelineEvents(nodes: readonly DatanodeStatus[], nowMs: number): TimelineEvent[] {
  const event = (agoMs: number, text: string, more: Partial<TimelineEvent>): TimelineEvent => ({
    atMs: nowMs - agoMs,
    kind: 'namenode',
    level: 'ok',
    text,
    node: null,
    user: null,
    subject: null,
    state: null,
    ...more,
  });
  const deaths = nodes
    .filter(({ state }) => state === 'dead')
    .map(({ name, hostName }) =>
      event(64 * MINUTE_MS, `The datanode ${hostName}:9866 is dead.`, {
        kind: 'datanode',
        level: 'danger',
        node: name,
      }),
    );
  return [
    ...deaths,
    event(3 * HOUR_MS, 'Started the balancer.', { kind: 'action', user: 'alice' }),
    event(2 * DAY_MS, 'namenode1 was elected leader in term 7.', { node: 'namenode1' }),
  ];
}

/** The problems that follow from the sentences of the overview. */
export function mockProblemReport({
  counts: { blocksUnderReplicated: blocks },
  state,
}: ClusterOverview): ProblemReport {
  const causes = state.sentences
    .filter(({ advice }) => advice !== null)
    .map((sentence) => ({ ...sentence, blocks, files: Math.round(blocks / 1.2), unreadableFiles: 0 }));
  const problems = Array.from({ length: blocks === 0 ? 0 : 12 }, (_value, index) => ({
    kind: 'under-replicated' as const,
    cause: 'datanode-dead',
    level: 'healing' as const,
    path: `/warehouse/orders/day=2026-12-${String(index + 1).padStart(2, '0')}/part-00017.snappy.parquet`,
    happened: '2 of 3 replicas are known.',
    block: `blk_${2 ** 30 + index}`,
    next: 'A new replica is being made.',
  }));
  return { causes, causesComplete: true, problems };
}

/** Mock details of a datanode or, without one, of a Raft member. */
export function mockNodeDetails(datanode: DatanodeStatus | undefined, nowMs: number): NodeDetails {
  return {
    atMs: nowMs,
    failure: null,
    release: '1.0.0',
    startedMs: nowMs - 41 * DAY_MS,
    memoryBytes: 2.1e9,
    openFiles: 612,
    term: datanode ? null : 7,
    restarts: datanode ? null : 2,
    readsServed: datanode ? null : 21_408_331_907,
    disks: datanode?.volumes?.map((volume, index) => ({ ...volume, path: `/data/${index + 1}/rfs` })) ?? [],
  };
}

/** The charts of one node. */
export function mockNodeHistory(isDatanode: boolean, range: string, now: ClusterOverview): MetricsHistory {
  const all = mockMetricsHistory(range, 180, now);
  const names = isDatanode
    ? ['bytesRead', 'bytesWritten', 'usedBytes']
    : ['operations', 'latencyP50Ms', 'latencyP99Ms'];
  const share = isDatanode ? 1 / now.counts.datanodes.live : 1;
  const series = names.map((name) => [name, all.series[name]?.map((value) => value && value * share)]);
  return { ...all, series: Object.fromEntries(series) };
}

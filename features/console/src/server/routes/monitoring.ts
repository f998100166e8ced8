import { isFailure } from '@rfs/base/failure';
import type { ActivityRecorder } from '@rfs/namenode/admin';
import type { AdminApi, ClusterStateWatcher, PeerHttpClient } from '@rfs/namenode/endpoints';
import {
  API_PATH_PREFIX,
  type ApiRoute,
  consoleLiveUpdatesSchema,
  defineGetRoute,
  enumSchema,
  metricsHistorySchema,
} from '@rfs/namenode/endpoints';
import { failure, superuserRefusal } from '@rfs/protocol/exceptions';
import { Type } from '@sinclair/typebox';
import { nodeDetailsSchema, nodeMetricsHistorySchema } from '../contract/node.js';
import { monitoringHistorySchema, timelineSchema } from '../contract/timeline.js';
import { fetchDaemonDetails, fetchDaemonDiagnostics, type MonitoredDaemon } from '../monitoring/daemons.js';
import type { ClusterMonitor } from '../monitoring/monitor.js';

export interface MonitoringRouteOptions extends Pick<AdminApi, 'slowCollector'> {
  readonly watcher: ClusterStateWatcher;
  readonly activity: ActivityRecorder;
  readonly monitor: ClusterMonitor;
  readonly others: PeerHttpClient;
}

/** A support bundle has the metrics and settings of all members, and of this many datanodes. */
const BUNDLE_DATANODES = 10;
const BUNDLE_POINTS = 360;
const MAX_POINTS = 1800;
const NO_HISTORY = { stepMs: 0, startMs: 0, series: {} };

const name = Type.String({ description: 'The name of a member, or ip:port of a datanode.' });

/** Routes for the timeline and for individual nodes. */
export function monitoringRoutes({
  watcher,
  activity,
  monitor,
  others,
  slowCollector,
}: MonitoringRouteOptions): readonly ApiRoute[] {
  return [
    defineGetRoute('/updates', {
      summary: 'The content of /events, for clients that cannot receive events.',
      by: 'leader if any',
      query: {},
      reply: consoleLiveUpdatesSchema,
      run: () => watcher.updates(),
    }),
    defineGetRoute('/history', {
      summary: 'Cluster metrics for the last hour, day or month.',
      by: 'leader if any',
      query: {
        range: enumSchema(['hour', 'day', 'month'], {
          default: 'hour',
          description: 'Values for every 2 s, minute or hour.',
        }),
        points: Type.Integer({
          minimum: 1,
          default: MAX_POINTS,
          description: 'Maximum number of points; adjacent values are merged.',
        }),
      },
      reply: metricsHistorySchema,
      run: ({ query: { range, points } }) => activity.history.columns(range, watcher.nowMs, points),
    }),
    defineGetRoute('/timeline', {
      summary: 'Elections, failures and operator actions, newest first.',
      by: 'leader if any',
      query: {
        node: Type.String({ default: '', description: 'Only the events of this node.' }),
        limit: Type.Integer({ minimum: 0, default: 1000, description: 'Maximum number of events.' }),
      },
      reply: timelineSchema,
      run: ({ query }) => ({
        events: activity.timeline.events
          .filter((event) => query.node === '' || event.node === query.node)
          .slice(0, query.limit),
      }),
    }),
    defineGetRoute('/monitoring', {
      summary: 'The timeline and charts of this namenode, for synchronization between namenodes.',
      by: 'here',
      query: {
        sinceMs: Type.Integer({ minimum: 0, default: 0, description: 'Samples older than this time are omitted.' }),
        mark: Type.String({ default: '', description: 'The checksum of the events that the caller has.' }),
      },
      reply: monitoringHistorySchema,
      run: ({ query: { sinceMs, mark } }) => monitor.archive.export(sinceMs, mark),
    }),
    defineGetRoute('/node', {
      summary: "A daemon's release, start time, memory, Raft term, restarts, reads served and disks.",
      by: 'leader if any',
      query: { name },
      reply: nodeDetailsSchema,
      run: async ({ query }) => {
        const daemon = daemons().find((each) => each.name === query.name);
        if (daemon === undefined) return unknown(query.name);
        return { ...(await fetchDaemonDetails(others, daemon)), atMs: watcher.nowMs };
      },
    }),
    defineGetRoute('/node/history', {
      summary:
        'Metrics of a namenode or datanode for the last hour or day. The series are omitted if no samples exist.',
      by: 'here',
      query: { name, range: enumSchema(['hour', 'day'], { default: 'hour' }) },
      reply: nodeMetricsHistorySchema,
      run: async ({ query: { name, range }, isForwarded }) => {
        const daemon = daemons().find((each) => each.name === name);
        if (daemon === undefined) return unknown(name);
        if (daemon.role !== 'namenode') return monitor.charts.ofDatanode(name, range, watcher.nowMs) ?? NO_HISTORY;
        if (name === watcher.overview().answeredBy) return monitor.charts.ofNamenode(range, watcher.nowMs);
        const path = `${API_PATH_PREFIX}/node/history?${new URLSearchParams({ name, range })}`;
        const response = isForwarded ? undefined : await others.read(daemon.http, path);
        return response?.status === 200 ? JSON.parse(response.body) : NO_HISTORY;
      },
    }),
    defineGetRoute('/support-bundle', {
      summary:
        'For superusers: the state, timeline, charts and slow operations of the cluster, with the metrics and settings of all members ' +
        `and of ${BUNDLE_DATANODES} datanodes, unhealthy ones first. It has no secrets, logs or names of files.`,
      by: 'here',
      query: { node: Type.String({ default: '', description: 'A datanode to include in the bundle.' }) },
      reply: Type.Object({}, { additionalProperties: Type.Unknown() }),
      run: async ({ caller, identity, query }) => {
        if (!caller.superuserByRight) return superuserRefusal(caller.user);
        const { datanodes } = watcher.datanodes();
        const unhealthy = datanodes.filter((each) => each.state !== 'live' || each.failedVolumes > 0 || each.slow);
        const names = new Set([query.node, ...[...unhealthy, ...datanodes].map((each) => each.name)]);
        names.delete('');
        const chosen = [...names].slice(0, BUNDLE_DATANODES);
        const targets = daemons().filter((each) => each.role !== 'datanode' || chosen.includes(each.name));
        const chart = (range: 'hour' | 'day' | 'month') =>
          activity.history.columns(range, watcher.nowMs, BUNDLE_POINTS);
        const everything = { sinceMs: 0, untilMs: Number.MAX_SAFE_INTEGER, path: '', user: '' };
        const slow = await slowCollector.collect({ caller, identity }, everything);
        if (isFailure(slow)) return slow;
        // A job's caller context may contain the name of a file.
        const operations = slow.operations.map(({ path: _path, clientName: _name, ...rest }) => rest);
        return {
          overview: (await others.updates())?.overview ?? watcher.overview(),
          timeline: activity.timeline.events,
          slowOperations: { ...slow, operations },
          datanodes,
          history: { hour: chart('hour'), day: chart('day'), month: chart('month') },
          daemons: await Promise.all(targets.map((daemon) => fetchDaemonDiagnostics(others, daemon))),
        };
      },
    }),
  ];

  function daemons(): MonitoredDaemon[] {
    const datanodes = watcher.datanodes().datanodes.map(({ name, url }) => ({ name, url, role: 'datanode' as const }));
    return [...watcher.overview().namenodes, ...datanodes].map(({ name, role, url }) => ({
      name,
      role,
      http: url.replace(/^https?:\/\//, ''),
    }));
  }
}

function unknown(name: string) {
  return failure('IllegalArgumentException', `There is no namenode, journal node or datanode ${name}`);
}

import { type Failure, isFailure } from '@rfs/base/failure';
import type { HttpLogin } from '@rfs/protocol/http';
import { type Static, Type } from '@sinclair/typebox';
import { type ActivityRecorder, mergeTopCallsReports, type TopCallsReport } from '../../../admin/index.js';
import type { Caller } from '../../../namespace/index.js';
import type { PeerHttpClient } from '../peer-http-client.js';
import { API_PATH_PREFIX, type ApiRoute, defineGetRoute } from '../route.js';
import { topCallsSchema } from '../schemas/health.js';

/** The longest period that `TopCalls` records. */
const MAX_MINUTES = 25;
const SHOWN = 10;
/** The timeout for the reports of other namenodes. It is short, because JMX requests wait for the reports too. */
const TIMEOUT_MS = 1000;

export interface TopCallsRouteOptions {
  readonly activity: ActivityRecorder;
  readonly others: PeerHttpClient;
  /** host:port of the HTTP ports of the namenodes in the other nameservices. */
  readonly otherNameservices: () => readonly string[];
  /** Filters paths to those that are visible to a caller. */
  readonly findKnown: (
    caller: Caller,
    paths: readonly string[],
    done: (known: ReadonlySet<string> | Failure) => void,
  ) => void;
  /** The calls per second of the throttled users. */
  readonly throttles: () => ReadonlyMap<string, number>;
}

/**
 * Adds the reports of all other namenodes to `own`.
 * @param login on whose behalf they are queried; by default for this namenode
 */
export async function mergePeerTopCalls(
  { others, otherNameservices }: Pick<TopCallsRouteOptions, 'others' | 'otherNameservices'>,
  own: TopCallsReport,
  minutes: number,
  login?: HttpLogin,
): Promise<{ readonly report: TopCallsReport; readonly unreachable: readonly string[] }> {
  const reports = [own];
  const unreachable: string[] = [];
  const request = async (address: string): Promise<void> => {
    const response = await others.read(address, `${API_PATH_PREFIX}/busiest?minutes=${minutes}`, login, TIMEOUT_MS);
    if (response?.status !== 200) return void unreachable.push(address);
    const part = JSON.parse(response.body) as Static<typeof topCallsSchema>;
    reports.push({ ...part, directories: part.directories.map(({ path, count }) => ({ name: path, count })) });
  };
  await Promise.all([...others.namenodes, ...otherNameservices()].map(request));
  return { report: mergeTopCallsReports(reports), unreachable };
}

/** The route that reports the busiest users, operations, jobs and directories. */
export function topCallsRoute(options: TopCallsRouteOptions): ApiRoute {
  const { activity, findKnown, throttles } = options;
  return defineGetRoute('/busiest', {
    summary:
      'The busiest operations, users, jobs and directories of the last minutes on all namenodes. Directories that ' +
      'the caller cannot see are omitted.',
    by: 'here',
    query: {
      minutes: Type.Integer({
        minimum: 1,
        maximum: MAX_MINUTES,
        default: 5,
        description: 'Length of the time window.',
      }),
    },
    reply: topCallsSchema,
    run: async ({ caller, identity, isForwarded, query: { minutes } }) => {
      const counted = activity.calls.of(minutes);
      const paths = counted.directories.map(({ name }) => name);
      const known = await new Promise<ReadonlySet<string> | Failure>((done) => findKnown(caller, paths, done));
      if (isFailure(known)) return known;
      const own = { ...counted, directories: counted.directories.filter(({ name }) => known.has(name)) };
      const { report, unreachable } = isForwarded
        ? { report: own, unreachable: [] }
        : await mergePeerTopCalls(options, own, minutes, { identity, token: undefined });
      const shown = <T>(all: readonly T[]): readonly T[] => (isForwarded ? all : all.slice(0, SHOWN));
      return {
        minutes,
        operations: shown(report.operations),
        users: shown(report.users).map((user) => ({ ...user, operations: shown(user.operations) })),
        jobs: shown(report.jobs),
        directories: shown(report.directories).map(({ name, count }) => ({ path: name, count })),
        throttles: [...throttles()].map(([user, callsPerSecond]) => ({ user, callsPerSecond })),
        unreachable,
      };
    },
  });
}

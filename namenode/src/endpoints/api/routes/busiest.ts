import { type Failure, isFailure } from '@rfs/base/failure';
import type { Login } from '@rfs/protocol/http';
import { type Static, Type } from '@sinclair/typebox';
import { type Activity, joinTopReports, type TopReport } from '../../../admin/index.js';
import type { Caller } from '../../../namespace/index.js';
import { busiest } from '../contract/health.js';
import type { PeerEndpoints } from '../peer-endpoints.js';
import { API, get, type Route } from '../route.js';

/** The longest period that `TopCalls` records. */
const MAX_MINUTES = 25;
const SHOWN = 10;
/** The timeout for the reports of other namenodes. It is short, because JMX requests wait for the reports too. */
const TIMEOUT_MS = 1000;

export interface BusiestOptions {
  readonly activity: Activity;
  readonly others: PeerEndpoints;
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
export async function withOtherNamenodes(
  { others, otherNameservices }: Pick<BusiestOptions, 'others' | 'otherNameservices'>,
  own: TopReport,
  minutes: number,
  login?: Login,
): Promise<{ readonly report: TopReport; readonly unreachable: readonly string[] }> {
  const reports = [own];
  const unreachable: string[] = [];
  const request = async (address: string): Promise<void> => {
    const response = await others.read(address, `${API}/busiest?minutes=${minutes}`, login, TIMEOUT_MS);
    if (response?.status !== 200) return void unreachable.push(address);
    const part = JSON.parse(response.body) as Static<typeof busiest>;
    reports.push({ ...part, directories: part.directories.map(({ path, count }) => ({ name: path, count })) });
  };
  await Promise.all([...others.namenodes, ...otherNameservices()].map(request));
  return { report: joinTopReports(reports), unreachable };
}

/** The route that reports the busiest users, operations, jobs and directories. */
export function busiestRoute(options: BusiestOptions): Route {
  const { activity, findKnown, throttles } = options;
  return get('/busiest', {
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
    reply: busiest,
    run: async ({ caller, identity, isForwarded, query: { minutes } }) => {
      const counted = activity.calls.of(minutes);
      const paths = counted.directories.map(({ name }) => name);
      const known = await new Promise<ReadonlySet<string> | Failure>((done) => findKnown(caller, paths, done));
      if (isFailure(known)) return known;
      const own = { ...counted, directories: counted.directories.filter(({ name }) => known.has(name)) };
      const { report, unreachable } = isForwarded
        ? { report: own, unreachable: [] }
        : await withOtherNamenodes(options, own, minutes, { identity, token: undefined });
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

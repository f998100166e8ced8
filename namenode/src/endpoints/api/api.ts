// The JSON API below /api/v1, for the commands of operators and for the console.

import type { HttpPlugin } from '@rfs/protocol/http';
import type { FastifyInstance } from 'fastify';
import { type DescribeGroupResponseProto, MemberRole } from '../../generated/raft.js';
import { COMMON_HEADERS } from '../http/index.js';
import type { ReadTopReport } from '../http/top-users.js';
import type { NamenodeView } from '../http/view.js';
import type { ChangesOptions } from './changes/endpoint.js';
import { ChangeStreams } from './changes/endpoint.js';
import { addApi } from './endpoint.js';
import { describePaths } from './openapi.js';
import { Watcher } from './overview/watcher.js';
import type { Peers, RequestPeer } from './peer-endpoints.js';
import { PeerEndpoints } from './peer-endpoints.js';
import type { Route } from './route.js';
import type { ReadAccess } from './routes/access.js';
import { accessRoute } from './routes/access.js';
import type { AdminOptions } from './routes/admin.js';
import { adminRoutes } from './routes/admin.js';
import type { BusiestOptions } from './routes/busiest.js';
import { busiestRoute, withOtherNamenodes } from './routes/busiest.js';
import type { DatanodeAdmin } from './routes/datanodes.js';
import { datanodeRoutes } from './routes/datanodes.js';
import type { FederationOptions } from './routes/federation.js';
import { federationRoutes } from './routes/federation.js';
import { overviewRoutes } from './routes/overview.js';
import type { StopOptions } from './routes/stopping.js';
import { stopRoute } from './routes/stopping.js';

export interface AdminApiOptions
  extends Omit<BusiestOptions, 'others'>,
    Omit<AdminOptions, 'watcher'>,
    FederationOptions,
    StopOptions,
    ChangesOptions {
  readonly view: NamenodeView;
  readonly watchGroup: (listener: () => void) => () => void;
  readonly datanodes: DatanodeAdmin;
  readonly readAccess: ReadAccess;
  readonly requestPeer: RequestPeer;
  /** dfs.replication */
  readonly replication: number;
  /** dfs.user.home.dir.prefix */
  readonly homePrefix: string;
}

/** What the API shares with the routes of optional features. */
export interface AdminApi
  extends Pick<AdminApiOptions, 'view' | 'group' | 'watchGroup' | 'activity' | 'callers' | 'nameservices'> {
  readonly watcher: Watcher;
  /** The HTTP ports of the other namenodes. */
  readonly others: PeerEndpoints;
}

/** What an optional feature adds to the HTTP port. */
export interface ApiExtension {
  /** JSON routes below /api/v1, declared with `get` and `post`. */
  readonly routes?: readonly Route[];
  /** Adds other endpoints, such as downloads. */
  readonly plugin?: (scope: FastifyInstance) => void;
  /** Describes the endpoints of `plugin` in OpenAPI's format. */
  readonly paths?: Readonly<Record<string, object>>;
  /** True if `plugin` serves `/`. The plain overview is then at `/plain`. */
  readonly hasHomePage?: boolean;
}

/** Builds the API. `complete` returns its plugin and its description, with those of the extensions. */
export function openAdminApi(options: AdminApiOptions) {
  const { group, activity, callers, nameservices, clock } = options;
  const others = new PeerEndpoints(() => neighboursOf(group()), options.requestPeer);
  const isResponsive = async (address: string) => (await others.read(address, '/health')) !== undefined;
  const watcher = new Watcher({ ...options, isResponsive });
  const api: AdminApi = { ...options, watcher, others };
  const readTopReport: ReadTopReport = async (minutes) =>
    (await withOtherNamenodes({ ...options, others }, activity.calls.of(minutes), minutes)).report;
  const complete = (extensions: readonly ApiExtension[]) => {
    const routes = [
      ...overviewRoutes(watcher, options.homePrefix),
      ...datanodeRoutes(watcher, options.datanodes, options.replication),
      ...federationRoutes(options),
      ...adminRoutes({ ...options, watcher }),
      accessRoute(options.readAccess),
      busiestRoute({ ...options, others }),
      stopRoute(options, others),
      ...extensions.flatMap((each) => each.routes ?? []),
    ];
    const plugin: HttpPlugin = (scope) => {
      scope.addHook('onRequest', (_request, reply, done) => {
        void reply.headers(COMMON_HEADERS);
        done();
      });
      const recordAction = (user: string, text: string): void =>
        activity.timeline.recordAction(clock.nowMs(), user, text);
      addApi(scope, routes, { callers, others, nameservices, checkState: options.checkState, recordAction });
      new ChangeStreams(options).addTo(scope);
      for (const each of extensions) each.plugin?.(scope);
    };
    const paths = { ...describePaths(routes) };
    for (const each of extensions) Object.assign(paths, each.paths);
    return { plugin, paths, overviewAt: extensions.some((each) => each.hasHomePage) ? '/plain' : '/' } as const;
  };
  return { api, readTopReport, complete };
}

/** A journal node has no API. */
function neighboursOf({ self, leader, leading, members }: DescribeGroupResponseProto): Peers {
  const others = members.filter(({ member }) => member.id !== self && member.role !== MemberRole.JOURNAL);
  return {
    leads: leading,
    leader: leading ? undefined : others.find(({ member }) => member.id === leader)?.member.http,
    others: others.map(({ member }) => member.http),
  };
}

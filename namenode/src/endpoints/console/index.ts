import { parseAddress } from '@rfs/base/address';
import type { SettingFacts } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { MissScope } from '@rfs/base/store';
import type { HttpPlugin } from '@rfs/protocol/http';
import { Queries, type QuerySettings } from '../../admin/index.js';
import type { FederationView } from '../../federation/index.js';
import { type DescribeGroupResponseProto, MemberRole } from '../../generated/raft.js';
import { COMMON_HEADERS, type NamenodeView, type ReadTopReport } from '../http/index.js';
import { addBackup, type BackupEndpointOptions } from './backup.js';
import { Balancing, type RunBalancer } from './balancing.js';
import type { CallerOptions } from './callers.js';
import { type ChangeFeed, ChangeStreams } from './changes/endpoint.js';
import { addApi } from './endpoint.js';
import { Events } from './events.js';
import { ExportEndpoint } from './exports.js';
import { addImage, type ImageEndpointOptions } from './image.js';
import type { ArchiveFile } from './monitoring/archive.js';
import { Monitor } from './monitoring/monitor.js';
import { describePaths } from './openapi.js';
import { Watcher } from './overview/watcher.js';
import { Pages } from './pages/pages.js';
import { addPages } from './pages/routes.js';
import { type AskPeer, PeerEndpoints, type Peers } from './peer-endpoints.js';
import type { Route } from './route.js';
import { adminRoutes, type GroupAdmin, type Refreshing } from './routes/admin.js';
import { balanceRoutes } from './routes/balance.js';
import { type BusiestOptions, busiestRoute, withOtherNamenodes } from './routes/busiest.js';
import { type DatanodeAdmin, datanodeRoutes } from './routes/datanodes.js';
import { deletedRoutes } from './routes/deleted.js';
import { diagnosticRoutes, type FindProblems } from './routes/diagnostics.js';
import { federationRoutes } from './routes/federation.js';
import { type FileOptions, fileRoutes } from './routes/files.js';
import { monitoringRoutes } from './routes/monitoring.js';
import { overviewRoutes } from './routes/overview.js';
import { queryRoutes } from './routes/query.js';
import { s3KeyRoutes } from './routes/s3-keys.js';
import { type FindQuotas, type ReadUsage, spaceRoutes } from './routes/space.js';
import { type StopOptions, stopRoute } from './routes/stopping.js';
import { type WholeTreeExportOptions, wholeTreeExports } from './whole-tree/export.js';

export { type AskPeer, Pages, type RunBalancer };

export interface ConsoleOptions
  extends Omit<BusiestOptions, 'others'>,
    FileOptions,
    StopOptions,
    BackupEndpointOptions,
    ImageEndpointOptions,
    WholeTreeExportOptions {
  readonly clock: Clock;
  readonly view: NamenodeView;
  readonly group: () => DescribeGroupResponseProto;
  readonly watchGroup: (listener: () => void) => () => void;
  readonly orders: GroupAdmin;
  readonly federation: Pick<FederationView, keyof FederationView>;
  readonly datanodes: DatanodeAdmin;
  readonly readUsage: ReadUsage;
  readonly findQuotas: FindQuotas;
  readonly findProblems: FindProblems;
  readonly settings: () => readonly SettingFacts[];
  readonly refresh: Refreshing;
  readonly runBalancer: RunBalancer;
  readonly querySettings: QuerySettings;
  readonly callers: CallerOptions;
  readonly askPeer: AskPeer;
  /** The scheme of the addresses that the members and datanodes have announced. */
  readonly scheme: 'http' | 'https';
  readonly feed: ChangeFeed;
  readonly misses: MissScope;
  readonly logger: Pick<Logger, 'error' | 'warn'>;
  readonly monitoringFile: ArchiveFile;
  readonly defer: (action: () => void) => void;
  /** The files of the web page; undefined when there are none. */
  readonly pages: Pages | undefined;
  /** dfs.replication */
  readonly replication: number;
  /** dfs.user.home.dir.prefix */
  readonly homePrefix: string;
}

/** The dependencies that the console adds to the HTTP port. */
export interface Console {
  readonly plugin: HttpPlugin;
  /** The description of its API in OpenAPI's format. */
  readonly paths: Readonly<Record<string, object>>;
  readonly readTopReport: ReadTopReport;
}

/** Opens the console: its API, its live events, and its files. */
export function openConsole(options: ConsoleOptions): Console {
  const { group, view } = options;
  const others = new PeerEndpoints(() => neighboursOf(group()), options.askPeer);
  const answers = async (address: string) => (await others.read(address, '/health')) !== undefined;
  const watcher = new Watcher({ ...options, answers });
  const monitor = new Monitor(options, watcher, others);
  const events = new Events({
    clock: options.clock,
    watchGroup: options.watchGroup,
    updates: async () => (others.leadsHere ? watcher.updates() : ((await others.updates()) ?? watcher.updates())),
  });
  const changes = new ChangeStreams(options);
  const ports = (): ReadonlySet<number> => {
    const members = group().members.flatMap(({ member }) => parseAddress(member.http)?.port ?? []);
    const datanodes = view.snapshot().datanodes.flatMap(({ infoPort, infoSecurePort }) => [infoPort, infoSecurePort]);
    return new Set([...members, ...datanodes].filter((port) => port > 0));
  };
  const balancing = new Balancing(options.runBalancer, options.clock);
  const routes = [
    ...routesOf(options, watcher),
    busiestRoute({ ...options, others }),
    stopRoute(options, others),
    ...balanceRoutes(balancing, watcher),
    ...monitoringRoutes({ ...options, watcher, monitor, others }),
  ];
  const plugin: HttpPlugin = (scope) => {
    scope.addHook('onRequest', (_request, reply, done) => {
      void reply.headers(COMMON_HEADERS);
      done();
    });
    const recordAction = (user: string, text: string): void =>
      options.activity.timeline.recordAction(options.clock.nowMs(), user, text);
    addApi(scope, routes, { callers: options.callers, others, nameservices: options.nameservices, recordAction });
    scope.addHook('onReady', () => monitor.start());
    scope.addHook('preClose', () => monitor.close());
    events.addTo(scope);
    new ExportEndpoint(options).addTo(scope);
    addBackup(scope, options);
    addImage(scope, options);
    changes.addTo(scope);
    // The next leader reports only its own balancer, and that one could not start while this one is still running.
    const unwatch = options.watchGroup(() => {
      if (!others.leadsHere) balancing.stop();
    });
    scope.addHook('preClose', (done) => {
      unwatch();
      balancing.stop();
      done();
    });
    if (options.pages !== undefined) addPages(scope, options.pages, ports);
  };
  const readTopReport: ReadTopReport = async (minutes) =>
    (await withOtherNamenodes({ ...options, others }, options.activity.calls.of(minutes), minutes)).report;
  return { plugin, paths: describePaths(routes), readTopReport };
}

function routesOf(options: ConsoleOptions, watcher: Watcher): Route[] {
  const { group, activity, replication } = options;
  const name = (): string => {
    const { self, members } = group();
    return members.find(({ member }) => member.id === self)?.member.name ?? '';
  };
  return [
    ...overviewRoutes(watcher, activity, options.homePrefix),
    ...datanodeRoutes(watcher, options.datanodes, replication),
    ...diagnosticRoutes({ ...options, watcher, name }),
    ...spaceRoutes(options.readUsage, options.findQuotas),
    ...fileRoutes(options),
    ...queryRoutes(new Queries({ ...options, startExport: wholeTreeExports(options) }), options.service),
    ...s3KeyRoutes(options.service),
    ...deletedRoutes(options.service),
    ...federationRoutes(options),
    ...adminRoutes({ ...options, watcher }),
  ];
}

/** A journal node has no console. */
function neighboursOf({ self, leader, leading, members }: DescribeGroupResponseProto): Peers {
  const others = members.filter(({ member }) => member.id !== self && member.role !== MemberRole.JOURNAL);
  return {
    leads: leading,
    leader: leading ? undefined : others.find(({ member }) => member.id === leader)?.member.http,
    others: others.map(({ member }) => member.http),
  };
}

import { parseAddress } from '@rfs/base/address';
import type { AdminApi, ApiExtension } from '@rfs/namenode/endpoints';
import { API_PATH_PREFIX } from '@rfs/namenode/endpoints';
import type { BalancerLauncher } from './balancer-runner.js';
import { BalancerRunner } from './balancer-runner.js';
import { LIVE_UPDATES_OPENAPI_OPERATION, LiveUpdateBroadcaster } from './live-updates.js';
import type { ClusterMonitorOptions } from './monitoring/monitor.js';
import { ClusterMonitor } from './monitoring/monitor.js';
import { balanceRoutes } from './routes/balance.js';
import type { DiagnosticRouteOptions } from './routes/diagnostics.js';
import { diagnosticRoutes } from './routes/diagnostics.js';
import type { FileRouteOptions } from './routes/files.js';
import { fileInfoRoutes } from './routes/files.js';
import { monitoringRoutes } from './routes/monitoring.js';
import { s3KeyRoutes } from './routes/s3-keys.js';
import type { QuotaDirectoryFinder, SpaceUsageReader } from './routes/space.js';
import { spaceRoutes } from './routes/space.js';
import { addStaticAssetRoutes } from './routes/static-assets.js';
import { undeleteRoutes } from './routes/undelete.js';
import type { StaticAssets } from './static-assets.js';

export interface ConsoleOptions
  extends FileRouteOptions,
    Pick<DiagnosticRouteOptions, 'findProblems' | 'settings'>,
    Pick<ClusterMonitorOptions, 'clock' | 'misses' | 'logger' | 'monitoringFile'> {
  readonly readUsage: SpaceUsageReader;
  readonly findQuotas: QuotaDirectoryFinder;
  readonly runBalancer: BalancerLauncher;
  /** The files of the web page; undefined when there are none. */
  readonly pages: StaticAssets | undefined;
}

/** Builds the console's routes, its live events, and the endpoint for its files. */
export function createConsoleEndpoints(api: AdminApi, options: ConsoleOptions): ApiExtension {
  const { group, view, watchGroup, activity, watcher, others } = api;
  const { clock, service, pages } = options;
  const monitor = new ClusterMonitor({ ...api, ...options }, watcher, others);
  const balancing = new BalancerRunner(options.runBalancer, clock);
  const updates = async () => (others.leadsHere ? watcher.updates() : ((await others.updates()) ?? watcher.updates()));
  const name = (): string => {
    const { self, members } = group();
    return members.find(({ member }) => member.id === self)?.member.name ?? '';
  };
  const ports = (): ReadonlySet<number> => {
    const members = group().members.flatMap(({ member }) => parseAddress(member.http)?.port ?? []);
    const datanodes = view.snapshot().datanodes.flatMap(({ infoPort, infoSecurePort }) => [infoPort, infoSecurePort]);
    return new Set([...members, ...datanodes].filter((port) => port > 0));
  };
  return {
    routes: [
      ...diagnosticRoutes({ ...options, watcher, name }),
      ...spaceRoutes(options.readUsage, options.findQuotas),
      ...fileInfoRoutes(options),
      ...s3KeyRoutes(service),
      ...undeleteRoutes(service),
      ...balanceRoutes(balancing, watcher),
      ...monitoringRoutes({ watcher, activity, monitor, others, slowCollector: api.slowCollector }),
    ],
    plugin(scope) {
      scope.addHook('onReady', () => monitor.start());
      scope.addHook('preClose', () => monitor.close());
      new LiveUpdateBroadcaster({ clock, watchGroup, updates }).addTo(scope);
      // Stop the balancer when leadership is lost: the next leader reports only its own balancer, which could not start
      // while this one runs.
      const unwatch = watchGroup(() => {
        if (!others.leadsHere) balancing.stop();
      });
      scope.addHook('preClose', (done) => {
        unwatch();
        balancing.stop();
        done();
      });
      if (pages !== undefined) addStaticAssetRoutes(scope, pages, ports);
    },
    paths: { [`${API_PATH_PREFIX}/events`]: { get: LIVE_UPDATES_OPENAPI_OPERATION } },
    hasHomePage: pages !== undefined,
  };
}

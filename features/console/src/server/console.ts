import { parseAddress } from '@rfs/base/address';
import type { AdminApi, ApiExtension } from '@rfs/namenode/endpoints';
import { API } from '@rfs/namenode/endpoints';
import type { RunBalancer } from './balancing.js';
import { Balancing } from './balancing.js';
import { EVENTS_OPERATION, Events } from './events.js';
import type { MonitorOptions } from './monitoring/monitor.js';
import { Monitor } from './monitoring/monitor.js';
import type { Pages } from './pages.js';
import { balanceRoutes } from './routes/balance.js';
import { deletedRoutes } from './routes/deleted.js';
import type { DiagnosticOptions } from './routes/diagnostics.js';
import { diagnosticRoutes } from './routes/diagnostics.js';
import type { FileOptions } from './routes/files.js';
import { fileRoutes } from './routes/files.js';
import { monitoringRoutes } from './routes/monitoring.js';
import { addPages } from './routes/pages.js';
import { s3KeyRoutes } from './routes/s3-keys.js';
import type { FindQuotas, ReadUsage } from './routes/space.js';
import { spaceRoutes } from './routes/space.js';

export interface ConsoleOptions
  extends FileOptions,
    Pick<DiagnosticOptions, 'findProblems' | 'settings'>,
    Pick<MonitorOptions, 'clock' | 'misses' | 'logger' | 'monitoringFile'> {
  readonly readUsage: ReadUsage;
  readonly findQuotas: FindQuotas;
  readonly runBalancer: RunBalancer;
  /** The files of the web page; undefined when there are none. */
  readonly pages: Pages | undefined;
}

/** Builds the console's routes, its live events, and the endpoint for its files. */
export function openConsole(api: AdminApi, options: ConsoleOptions): ApiExtension {
  const { group, view, watchGroup, activity, watcher, others } = api;
  const { clock, service, pages } = options;
  const monitor = new Monitor({ ...api, ...options }, watcher, others);
  const balancing = new Balancing(options.runBalancer, clock);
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
      ...fileRoutes(options),
      ...s3KeyRoutes(service),
      ...deletedRoutes(service),
      ...balanceRoutes(balancing, watcher),
      ...monitoringRoutes({ watcher, activity, monitor, others }),
    ],
    plugin(scope) {
      scope.addHook('onReady', () => monitor.start());
      scope.addHook('preClose', () => monitor.close());
      new Events({ clock, watchGroup, updates }).addTo(scope);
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
      if (pages !== undefined) addPages(scope, pages, ports);
    },
    paths: { [`${API}/events`]: { get: EVENTS_OPERATION } },
    hasHomePage: pages !== undefined,
  };
}

import { type Address, type Config, datanodeOptions as options } from '@rfs/base/config';
import { Lifecycle } from '@rfs/base/lifecycle';
import { logInDaemon } from '@rfs/protocol/rpc';
import type { DatanodeIdentity } from '../namenodes/index.js';
import { type DatanodeBaseServices, hostNameOf, openBaseServices } from './base-services.js';
import { DataLayer } from './data-layer.js';
import type { DatanodeEnv } from './env.js';
import { type NamenodeConnections, startNamenodeReporting } from './namenodes/namenodes.js';
import { openHttpPorts, openMainHttpServices } from './ports/http-ports.js';
import { openIpcServer } from './ports/ipc-server.js';
import { drainPipelinesForShutdown } from './shutdown.js';
import { openDisks } from './storage/disks.js';

export interface RunningDatanode {
  readonly addresses: { readonly data: Address; readonly ipc: Address; readonly http: Address };
  readonly datanodeUuid: string;
  close(): Promise<void>;
}

/** The timeouts for closing all services, and for releasing the disks. */
const CLOSE_TIMEOUT_MS = 3000;
const RELEASE_TIMEOUT_MS = 1000;
/** The replica maps must be saved this long after a stop has begun. The process is terminated after 8 s. */
const SAVE_DEADLINE_MS = 6000;

/**
 * Builds a datanode from its configuration. Its components are opened in order and closed in reverse order. Resolves
 * when its ports are open.
 */
export async function startDatanode(config: Config, env: DatanodeEnv): Promise<RunningDatanode> {
  const lifecycle = new Lifecycle(env.clock, env.log, CLOSE_TIMEOUT_MS);
  const storageLifecycle = new Lifecycle(env.clock, env.log, RELEASE_TIMEOUT_MS);
  try {
    const login = logInDaemon(config, 'datanode', hostNameOf(config), env, lifecycle);
    return await build(openBaseServices(config, { ...env, ...login }, lifecycle, storageLifecycle));
  } catch (error) {
    await lifecycle.close();
    await storageLifecycle.close();
    throw error;
  }
}

async function build(base: DatanodeBaseServices): Promise<RunningDatanode> {
  const { config, env, lifecycle, storageLifecycle } = base;
  const disks = await openDisks(base);
  const { datanodeUuid } = disks.directories;
  const dataLayer = new DataLayer(base, disks, () => address);
  const { namenodes, counters } = dataLayer;
  const data = await dataLayer.listen(await openMainHttpServices(base, disks, dataLayer, () => address));
  let connections: NamenodeConnections | undefined;
  let shouldRestart = false;
  const ipc = await openIpcServer(base, dataLayer, datanodeUuid, {
    refreshNamenodes: async () => connections?.refresh(env.reread()),
    shutDown: (forUpgrade) => {
      shouldRestart = forUpgrade;
      env.defer(() => env.shutDown?.());
    },
  });
  const http = await openHttpPorts(base, dataLayer.threads);
  const address: DatanodeIdentity = {
    // Namenodes replace this with the address that they see.
    ipAddress: data.host,
    hostName: hostNameOf(config),
    hostNameConfigured: config.get(options.hostname) !== undefined,
    datanodeUuid,
    transferPort: data.port,
    infoPort: http.httpPort,
    infoSecurePort: http.httpsPort,
    ipcPort: ipc.port,
  };
  connections = await lifecycle.open(
    'namenodes',
    () => startNamenodeReporting(base, dataLayer, disks.failedDirectories),
    (opened) => opened.stop(),
  );
  env.log.info('datanode serves', { uuid: datanodeUuid, data: data.port, ipc: ipc.port, http: http.port });
  return {
    addresses: { data, ipc, http: { host: http.host, port: http.port } },
    datanodeUuid,
    close: async () => {
      const deadlineMs = env.clock.monotonicMs() + SAVE_DEADLINE_MS;
      await drainPipelinesForShutdown(namenodes, counters, env.clock, () => dataLayer.announceRestart(shouldRestart));
      if (await lifecycle.close()) await dataLayer.saveReplicaMaps(deadlineMs - env.clock.monotonicMs());
      await storageLifecycle.close();
    },
  };
}

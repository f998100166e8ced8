import { namenodeOptions as options } from '@rfs/base/config';
import { NamenodeConnector } from '@rfs/client/data-movement';
import { clientSettings } from '@rfs/client/settings';
import { trashSettings } from '@rfs/namenode/active';
import type { FeatureStartContext, NamenodeFeature, StartedFeature } from '@rfs/namenode/node';
import { openDataProcess } from '@rfs/namenode/node';
import { tieringOptions } from '../settings.js';
import { TieringService } from './tiering.js';

export const tieringNamenodeFeature: NamenodeFeature = {
  name: 'tiering',
  open: async () => ({ hasTiering: true }),
  start: startTiering,
};

/** Starts the background moves of data. They call this namenode at `rpcAddress`, as its own user. */
function startTiering({
  config,
  env,
  machine,
  blocks,
  group,
  metrics,
  service,
  rpcAddress,
  lifecycle,
}: FeatureStartContext): StartedFeature {
  const { clock, defer, random, log, user, credentials } = env;
  const dataProcess = openDataProcess(config, env, rpcAddress, lifecycle);
  const bytesPerSecond = config.get(tieringOptions.tieringBytesPerSecond);
  const tieringRandom = random.fork('tiering');
  const tiering = new TieringService(
    {
      machine,
      service,
      clock,
      defer,
      trash: trashSettings(config),
      superuser: user,
      umask: clientSettings(config).umask,
      log,
      metrics,
      isActive: () => group.leading && !blocks.safeMode.startup && !machine.state.safeMode,
      connect: () => new NamenodeConnector(rpcAddress, { config, user, credentials }, clock, tieringRandom),
      convert: (file, policy, stop) => dataProcess.run({ kind: 'convert', file, policy, bytesPerSecond }, stop),
    },
    {
      intervalMs: config.get(tieringOptions.tieringIntervalMs),
      storageIntervalMs: config.get(tieringOptions.storageIntervalMs),
      replication: config.get(options.replication),
    },
  );
  lifecycle.add('TieringService', () => tiering.close());
  tiering.start();
  return {};
}

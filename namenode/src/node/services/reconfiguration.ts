import { type Config, KEY_PORT_PLACEHOLDER, namenodeOptions as options } from '@rfs/base/config';
import { Reconfiguration } from '@rfs/protocol/reconfiguration';
import type { NamenodeEnv } from '../../environment/index.js';
import { namespaceLimitsFromConfig } from '../config.js';
import { callQueueSettings, configKeyWithRpcPort } from './call-queue-config.js';
import type { Services } from './services.js';

/** Implements `dfsadmin -reconfig namenode`. */
export function createReconfiguration(
  config: Config,
  { reread, clock, log }: NamenodeEnv,
  services: Services,
): Reconfiguration {
  const active = services.active.services;
  // All members take the protected directories from the log. A new leader writes its own setting to the log.
  const protect = async (newer: Config): Promise<boolean> => {
    const { protectedDirectories } = namespaceLimitsFromConfig(newer);
    if (protectedDirectories === active.limits.protectedDirectories) return false;
    await new Promise<void>((done) => active.setLimits({ ...active.limits, protectedDirectories }, done));
    return true;
  };
  const steps = { [options.protectedDirectories.key]: protect };
  // HDFS can reconfigure only backoff.enable. rfs reapplies all settings of the call queue together.
  for (const option of Object.values(options).filter(({ key }) => key.includes(KEY_PORT_PLACEHOLDER))) {
    const key = configKeyWithRpcPort(config, option);
    steps[key] = async (newer) => {
      if (newer.raw(key) !== config.raw(key)) services.routing.callQueue.configure(callQueueSettings(newer));
      return false;
    };
  }
  // Keys that contain a port are not validated when the files are read. An invalid one must also fail the whole
  // reconfiguration.
  const checked = (): Config => {
    const newer = reread();
    callQueueSettings(newer);
    return newer;
  };
  return new Reconfiguration({ config, options, reread: checked, clock, log, steps });
}

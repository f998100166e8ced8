import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { Reconfiguration } from '@rfs/protocol/reconfiguration';
import type { ActiveServices } from '../active/index.js';
import { limitsFrom } from './config.js';
import type { NamenodeEnv } from './env.js';

/** Carries out `dfsadmin -reconfig namenode`. */
export function reconfigurationOf(
  config: Config,
  { reread, clock, log }: NamenodeEnv,
  active: ActiveServices,
): Reconfiguration {
  // All replicas take the protected directories from the log. A new leader puts its own setting there.
  const protect = async (newer: Config): Promise<boolean> => {
    const { protectedDirectories } = limitsFrom(newer);
    if (protectedDirectories === active.limits.protectedDirectories) return false;
    await new Promise<void>((done) => active.setLimits({ ...active.limits, protectedDirectories }, done));
    return true;
  };
  const steps = { [options.protectedDirectories.key]: protect };
  return new Reconfiguration({ config, options, reread, clock, log, steps });
}

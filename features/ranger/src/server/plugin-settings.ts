import type { Config } from '@rfs/base/config';
import { rangerOptions as options } from '../settings.js';
import type { PollerSettings } from './poller.js';

/** The settings that affect the evaluation of policies. */
export function pluginSettingsOf(config: Config): PollerSettings['plugin'] {
  const ofAmbari = (what: string): string => config.raw(`ranger.plugin.hdfs.ambari.cluster.${what}`) ?? '';
  const rangerGroups = config.get(options.usesOnlyRangerGroups) ? 'only' : 'added';
  return {
    fallsBack: config.get(options.rangerFallback) ?? config.get(options.policyFile) !== undefined,
    isStrict: config.get(options.policyFile) !== undefined,
    clusterName: config.get(options.rangerClusterName) || ofAmbari('name'),
    clusterType: config.get(options.rangerClusterType) || ofAmbari('type'),
    superUsers: config.get(options.rangerSuperUsers),
    superGroups: config.get(options.rangerSuperGroups),
    rangerGroups: config.get(options.usesRangerGroups) ? rangerGroups : 'none',
    convertsNames: config.get(options.convertsNames),
  };
}

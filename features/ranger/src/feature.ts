import type { Feature } from '@rfs/cli/contract';
import { rangerConfigRules, rangerOptions } from './settings.js';

/** Downloads Apache Ranger's policies, and writes its audit log. */
export const rangerFeature: Feature = {
  settings: rangerOptions,
  rules: rangerConfigRules,
  namenode: async () => (await import('./server/namenode.js')).rangerNamenodeFeature,
};

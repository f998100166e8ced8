import type { Feature } from '@rfs/cli/contract';
import { rangerOptions, rangerRules } from './settings.js';

/** Downloads Apache Ranger's policies, and writes its audit log. */
export const ranger: Feature = {
  settings: rangerOptions,
  rules: rangerRules,
  namenode: async () => (await import('./server/namenode.js')).namenode,
};

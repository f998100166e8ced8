import type { Feature } from '@rfs/cli/contract';
import { controllerOptions } from './settings.js';

/** The federation's controller. */
export const controller: Feature = {
  settings: controllerOptions,
  namenode: async () => (await import('./namenode.js')).namenode,
};

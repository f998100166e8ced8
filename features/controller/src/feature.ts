import type { Feature } from '@rfs/cli/contract';
import { controllerOptions } from './settings.js';

/** The federation's controller. */
export const controllerFeature: Feature = {
  settings: controllerOptions,
  namenode: async () => (await import('./namenode.js')).controllerNamenodeFeature,
};

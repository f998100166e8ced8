import type { NamenodeFeature } from '@rfs/namenode/node';
import { Controller } from './controller.js';
import { controllerOptions as options } from './settings.js';

export const controllerNamenodeFeature: NamenodeFeature = {
  name: 'controller',
  async open({ config, env: { clock, log: logger } }) {
    const settings = config.getAll(options);
    if (settings.acts === 'always') {
      logger.warn('automatic splitting is experimental: the load of any user can move or spread a directory', {
        setting: options.acts.key,
      });
    }
    return {
      createController: (coordinator, survey) => new Controller({ settings, coordinator, survey, clock, logger }),
    };
  },
};

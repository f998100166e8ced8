import type { NamenodeFeature } from '@rfs/namenode/node';
import { Controller } from './controller.js';
import { controllerOptions as options } from './settings.js';

export const controllerNamenodeFeature: NamenodeFeature = {
  name: 'controller',
  async open({ config, env: { clock, log: logger } }) {
    const acts = config.get(options.controllerActs);
    if (acts === 'always') {
      logger.warn('automatic splitting is experimental: the load of any user can move or spread a directory', {
        setting: options.controllerActs.key,
      });
    }
    const settings = {
      acts,
      maxCalls: config.get(options.controllerMaxCalls),
      maxEntries: config.get(options.controllerMaxEntries),
      stabilizationWindowMs: config.get(options.stabilizationWindowMs),
      deadMemberMs: config.get(options.deadMemberMs),
    };
    return {
      createController: (coordinator, survey) => new Controller({ settings, coordinator, survey, clock, logger }),
    };
  },
};

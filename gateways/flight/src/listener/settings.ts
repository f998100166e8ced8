import { type Config, clientOptions, flightOptions, loadConfig, namenodeOptions, webOptions } from '@rfs/base/config';
import { type Logger, openLog } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import type { CallerRules } from '../callers/index.js';

/** The settings that the Flight proxy and its workers read. */
const TABLE = {
  ...clientOptions,
  ...flightOptions,
  ...webOptions,
  logLevel: namenodeOptions.logLevel,
};

/** What both kinds of process make of the daemon's settings. */
export function readSettings(properties: Readonly<Record<string, string>>): {
  readonly config: Config;
  readonly log: Logger;
  readonly callers: CallerRules;
} {
  const config = loadConfig(TABLE, { properties });
  return {
    config,
    log: openLog({ level: config.get(TABLE.logLevel), clock: systemClock }).logger,
    callers: { staticUser: config.get(TABLE.staticWebUser), userPattern: config.get(TABLE.webUserPattern).whole },
  };
}

import type { OptionTable } from '@rfs/base/config';
import { type Config, findUnusedSettings } from '@rfs/base/config';
import type { Logger } from '@rfs/base/log';

/**
 * Logs once, at the start, which settings do not have the expected effect. Only keys are logged, because values may be
 * secret.
 */
export function warnAboutSettings(config: Config, additional: OptionTable, log: Logger): void {
  const { missing, needless, misspelt } = findUnusedSettings(config, additional);
  for (const [setting, meant] of misspelt) log.warn('unknown setting', { setting, meant });
  for (const [reason, settings] of missing) log.warn('settings without effect', { settings, reason });
  if (needless.length > 0) log.info('settings that are not needed', { settings: needless });
}

import type { ConfigRule, OptionTable } from '@rfs/base/config';
import { type ClientConfig, findClientConfig } from '@rfs/client/environment';
import type { CommandContext } from '../contract/index.js';
import type { GenericOptions } from '../generic-options.js';

/** `findClientConfig` for a command, with its generic options such as `-D`, `-fs` and `--conf`. */
export function clientConfig(
  { confDirectory, confFiles, properties, fs }: GenericOptions,
  { environment, workingDirectory }: Pick<CommandContext, 'environment' | 'workingDirectory'>,
  more?: OptionTable,
  rules?: readonly ConfigRule[],
): ClientConfig {
  return findClientConfig({ environment, workingDirectory, confDirectory, confFiles, properties, fs }, more, rules);
}

import { hdfsAuthority } from '@rfs/base/address';
import { ConfigError, clientOptions } from '@rfs/base/config';
import { internalNameservices, isNameservice, nameserviceOf, ownNameservice } from '@rfs/client/namenodes';
import { refusalError } from '@rfs/protocol/exceptions';
import type { ClientConfig } from '../../hadoop/index.js';

/**
 * The nameservice, or the address of a namenode, that `rfs haadmin` administers. As in Hadoop, dfs.nameservices counts
 * for more than fs.defaultFS, which may be another cluster (NNHAServiceTarget). Throws FailureError.
 * @param given the argument of `-ns`
 * @param hasFsOption whether `-fs` has replaced fs.defaultFS
 */
export function chooseNameservice(
  { config, defaultFs }: ClientConfig,
  given: string | undefined,
  hasFsOption: boolean,
): string {
  const { nameservices } = clientOptions;
  if (given !== undefined) {
    if (isNameservice(given, config)) return given;
    throw refusalError('IllegalArgumentException', `${given} is not in ${nameservices.key}`);
  }
  const unknown = 'Unable to determine the name service ID.';
  try {
    const inDefaultFs = hdfsAuthority(defaultFs);
    const isOwn = internalNameservices(config).includes(nameserviceOf(inDefaultFs ?? '', config) ?? '');
    const found = hasFsOption || isOwn ? inDefaultFs : (ownNameservice(config) ?? inDefaultFs);
    if (found !== undefined) return found;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw refusalError(
      'IllegalArgumentException',
      `${unknown} This is an HA configuration with multiple name services configured. ${nameservices.key} is set to ` +
        `[${config.get(nameservices)?.join(', ')}]. Please re-run with the -ns option.`,
    );
  }
  throw refusalError('IllegalArgumentException', unknown);
}

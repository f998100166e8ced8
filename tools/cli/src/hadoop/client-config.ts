import { userInfo } from 'node:os';
import { resolve } from 'node:path';
import {
  type Config,
  type ConfigRule,
  clientOptions,
  clientRules,
  loadConfig,
  type OptionTable,
  readConfigDirectory,
  readConfigFile,
} from '@rfs/base/config';
import { Credentials } from '@rfs/protocol/rpc';
import type { GenericOptions } from '../generic/index.js';
import { DEFAULT_NAMENODE } from '../options/index.js';
import type { CommandContext } from '../terminal/index.js';

/** The configuration of a client command. */
export interface ClientConfig {
  readonly config: Config;
  /** The user in whose name calls are made. */
  readonly user: string;
  readonly credentials: Credentials;
  /** The filesystem for paths that do not name one. */
  readonly defaultFs: string;
}

/**
 * Reads the configuration of a client: `-D`, the environment, and the directory and files that the user has named.
 * @param more options to read in addition to those of every client
 * @param rules conditions on several of these options together
 */
export function clientConfig(
  generic: GenericOptions,
  { environment, workingDirectory }: Pick<CommandContext, 'environment' | 'workingDirectory'>,
  more: OptionTable = {},
  rules: readonly ConfigRule[] = clientRules,
): ClientConfig {
  const directory = generic.confDirectory ?? environment.HADOOP_CONF_DIR;
  const inDirectory = directory ? readConfigDirectory(resolve(workingDirectory, directory)) : [];
  const inFiles = generic.confFiles.flatMap((file) => readConfigFile(resolve(workingDirectory, file)));
  const { username, homedir } = userInfo();
  const user = environment.HADOOP_USER_NAME || username;
  const config = loadConfig(
    { ...clientOptions, ...more },
    {
      properties: generic.properties,
      environment,
      xml: [...inDirectory, ...inFiles],
      system: { 'user.name': user, 'user.home': homedir },
    },
    rules,
  );
  const isSet = config.sourceOf(clientOptions.defaultFs) !== 'default';
  const named = generic.fs ?? (isSet ? config.get(clientOptions.defaultFs) : `hdfs://${DEFAULT_NAMENODE}`);
  const credentials = Credentials.ofClient(config);
  // A member of the cluster may name any user.
  const proven = credentials.certificate === undefined ? credentials.user : undefined;
  return { config, user: proven ?? user, credentials, defaultFs: named.includes('://') ? named : `hdfs://${named}` };
}

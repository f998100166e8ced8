import { homedir, userInfo } from 'node:os';
import { resolve } from 'node:path';
import {
  type Config,
  type ConfigRule,
  clientConfigRules,
  clientOptions,
  javaSystemProperties,
  loadConfig,
  type OptionTable,
  readConfigDirectory,
  readConfigFile,
} from '@rfs/base/config';
import { Credentials } from '@rfs/protocol/rpc';

/** The namenode of a client that has no configuration. */
export const DEFAULT_NAMENODE = 'localhost:8020';

/** The configuration and the login of a client. */
export interface ClientConfig {
  readonly config: Config;
  /** The user in whose name calls are made. */
  readonly user: string;
  readonly credentials: Credentials;
  /** The URI of the file system for paths that do not name one. */
  readonly defaultFs: string;
}

/** Where a client finds its configuration and its login. */
export interface ClientConfigSources {
  /** For HADOOP_CONF_DIR, HADOOP_USER_NAME, and the variables of options, such as HADOOP_TOKEN_FILE_LOCATION. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The base of relative `confDirectory` and `confFiles`. The default is the working directory of the process. */
  readonly workingDirectory?: string;
  /** Replaces HADOOP_CONF_DIR. */
  readonly confDirectory?: string | undefined;
  /** XML files that override those of the directory. */
  readonly confFiles?: readonly string[];
  /** Values that override all files and variables. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Replaces fs.defaultFS: a URI, or only its authority. */
  readonly fs?: string | undefined;
  /** Replaces tokens, the cluster's certificate and the ticket cache. */
  readonly keytab?: { readonly principal: string; readonly path: string } | undefined;
}

/**
 * Finds the configuration and the login as Hadoop's clients do. It calls no server. Throws ConfigError and StartRefused.
 * @param more options to read in addition to those of every client
 * @param rules conditions on several of these options together
 */
export function findClientConfig(
  sources: ClientConfigSources,
  more: OptionTable = {},
  rules: readonly ConfigRule[] = clientConfigRules,
): ClientConfig {
  const { environment, workingDirectory = '.', confFiles = [], properties = {}, keytab } = sources;
  const given = sources.confDirectory ?? environment.HADOOP_CONF_DIR;
  const directory = given ? resolve(workingDirectory, given) : undefined;
  const inDirectory = directory ? readConfigDirectory(directory) : [];
  const inFiles = confFiles.flatMap((file) => readConfigFile(resolve(workingDirectory, file), directory));
  const user = environment.HADOOP_USER_NAME || ownUserName();
  const config = loadConfig(
    { ...clientOptions, ...more },
    {
      properties,
      environment,
      xml: [...inDirectory, ...inFiles],
      system: javaSystemProperties({ username: ownUserName(), homedir: ownHome() }, environment),
    },
    rules,
  );
  const isSet = config.sourceOf(clientOptions.defaultFs) !== 'default';
  const named = sources.fs ?? (isSet ? config.get(clientOptions.defaultFs) : DEFAULT_NAMENODE);
  const credentials = keytab
    ? Credentials.ofKeytab(config, keytab.principal, keytab.path)
    : Credentials.ofClient(config);
  // A client with the cluster's certificate may act as any user.
  const proven = credentials.certificate === undefined ? credentials.user : undefined;
  return { config, user: proven ?? user, credentials, defaultFs: named.includes('://') ? named : `hdfs://${named}` };
}

/** A container often runs under a uid that has no name. The numeric uid is then used, as in `ls -l`. */
function ownUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.());
  }
}

/** Without HOME, a uid that has no name has no home directory either. Container runtimes give it the root. */
function ownHome(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}

import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ConfigError } from './errors.js';
import { parseHadoopXml, type XmlProperty } from './hadoop-xml.js';
import { credentialProviderOptions } from './options/security/credential-providers.js';

const { credentialProviders, sslClientProviders, sslServerProviders } = credentialProviderOptions;

/** The deepest allowed nesting of files that include each other. Deeper nesting is surely a mistake. */
const DEEPEST_INCLUDE = 8;

/**
 * The properties of hadoop-policy.xml, ssl-client.xml, core-site.xml and hdfs-site.xml in `directory`, in that order. Each file may be
 * missing. Throws ConfigError when there is no such directory: with the defaults, a daemon would use other data, and a
 * client another cluster.
 * @param isDaemon daemons read ssl-server.xml and Ranger's files too. These have passwords, so clients often cannot
 */
export function readConfigDirectory(directory: string, isDaemon = false): readonly XmlProperty[] {
  const found = statSync(directory, { throwIfNoEntry: false });
  if (found === undefined) throw ConfigError.ofSource(directory, 'the configuration directory does not exist');
  if (!found.isDirectory())
    throw ConfigError.ofSource(directory, 'expected the directory that contains this file, not the file itself');
  const read = (...names: string[]): XmlProperty[] =>
    names
      .map((name) => join(directory, name))
      .filter((path) => existsSync(path))
      .flatMap((path) => readConfigFile(path));
  // Hadoop loads each SSL file as a configuration of its own, so it has its own credential providers.
  const readSsl = (name: string, providersKey: string): XmlProperty[] =>
    read(name).map((each) => (each.name === credentialProviders.key ? { ...each, name: providersKey } : each));
  const policy = read('hadoop-policy.xml');
  const site = [...readSsl('ssl-client.xml', sslClientProviders.key), ...read('core-site.xml', 'hdfs-site.xml')];
  if (!isDaemon) return [...policy, ...site];
  // Ranger's plugin reads three general files, and then three for its service (RangerPluginConfig).
  const readRanger = (prefix: string) =>
    read(`${prefix}-audit.xml`, `${prefix}-security.xml`, `${prefix}-policymgr-ssl.xml`);
  const ranger = readRanger('ranger-hdfs');
  const service = [...ranger, ...site].findLast(({ name }) => name === 'ranger.plugin.hdfs.service.name');
  const ofService = service === undefined ? [] : readRanger(`ranger-hdfs-${service.value.trim()}`);
  return [...policy, ...readSsl('ssl-server.xml', sslServerProviders.key), ...ranger, ...ofService, ...site];
}

/**
 * The properties of one Hadoop configuration file and of the files that it includes. Throws ConfigError when one cannot
 * be read.
 */
export function readConfigFile(path: string): readonly XmlProperty[] {
  return readNested(resolve(path), 0);
}

function readNested(path: string, depth: number): readonly XmlProperty[] {
  if (depth > DEEPEST_INCLUDE) throw ConfigError.ofSource(path, 'the files include each other in a cycle');
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    throw ConfigError.ofSource(path, `this file cannot be read: ${(error as Error).message}`);
  }
  return parseHadoopXml(text, path, (href) => readNested(resolve(dirname(path), href), depth + 1));
}

import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { currentKey } from './deprecated.js';
import { ConfigError } from './errors.js';
import { hadoopDefault } from './hadoop/hadoop-default.js';
import { parseHadoopXml, type XmlProperty } from './hadoop-xml.js';
import { credentialProviderOptions } from './options/security/credential-providers.js';
import { decodeXmlFile } from './xml-document.js';

const { credentialProviders, sslClientProviders, sslServerProviders } = credentialProviderOptions;

/** The deepest allowed nesting of files that include each other. Deeper nesting is surely a mistake. */
const DEEPEST_INCLUDE = 8;

/** The source of a value that core-site.xml has tried to change; see `withHdfsDefaults`. */
export const HDFS_DEFAULT_OVER_CORE_SITE = 'hdfs-default.xml, which overrides core-site.xml';

/**
 * The properties of ssl-client.xml, core-site.xml, hdfs-site.xml and hadoop-policy.xml in `directory`, in that order. Each file may be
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
  // Only service ACLs come from this file, and it overrides the others (ServiceAuthorizationManager.refresh).
  const policy = read('hadoop-policy.xml').filter(({ name }) => name.startsWith('security.'));
  const site = [
    ...readSsl('ssl-client.xml', sslClientProviders.key),
    ...withHdfsDefaults(read('core-site.xml')),
    ...read('hdfs-site.xml'),
    ...policy,
  ];
  if (!isDaemon) return site;
  // Ranger's plugin reads three general files, and then three for its service (RangerPluginConfig).
  const readRanger = (prefix: string) =>
    read(`${prefix}-audit.xml`, `${prefix}-security.xml`, `${prefix}-policymgr-ssl.xml`);
  const ranger = readRanger('ranger-hdfs');
  const service = [...ranger, ...site].findLast(
    ({ name, value }) => name === 'ranger.plugin.hdfs.service.name' && value,
  )?.value;
  const ofService = service === undefined ? [] : readRanger(`ranger-hdfs-${service.trim()}`);
  return [...readSsl('ssl-server.xml', sslServerProviders.key), ...ranger, ...ofService, ...site];
}

/**
 * Hadoop reads hdfs-default.xml after core-site.xml. So a key that has a default there keeps it, unless core-site.xml
 * marks the key as final.
 */
function withHdfsDefaults(coreSite: readonly XmlProperty[]): XmlProperty[] {
  const defaults = coreSite.flatMap(({ name, value: given }) => {
    // The other keys, including those for fencing, are in core-default.xml.
    const value = /^dfs\.(?!ha\.fencing\.)/.test(currentKey(name)) ? hadoopDefault(name) : undefined;
    const isChanged = value && given !== undefined && given !== value;
    return isChanged ? [{ name, value, final: false, source: HDFS_DEFAULT_OVER_CORE_SITE }] : [];
  });
  return [...coreSite, ...defaults];
}

/**
 * The properties of one Hadoop configuration file and of the files that it includes. Throws ConfigError when one cannot
 * be read.
 * @param confDirectory where included files are looked for first, as Hadoop looks on its class path
 */
export function readConfigFile(path: string, confDirectory = dirname(path)): readonly XmlProperty[] {
  // In Hadoop, an include in an included file is also relative to the outermost file.
  return readNested(resolve(path), [confDirectory, dirname(path)], 0);
}

function readNested(path: string, directories: readonly string[], depth: number): readonly XmlProperty[] {
  if (depth > DEEPEST_INCLUDE) throw ConfigError.ofSource(path, 'the files include each other in a cycle');
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw ConfigError.ofSource(path, `this file cannot be read: ${(error as Error).message}`);
  }
  return parseHadoopXml(decodeXmlFile(bytes, path), path, (href) => {
    const file = includedPath(href, path);
    const found = directories.map((directory) => resolve(directory, file)).find((each) => existsSync(each));
    return found === undefined ? undefined : readNested(found, directories, depth + 1);
  });
}

/** The path in the href of an include. Throws ConfigError for a URL that names no local file. */
function includedPath(href: string, source: string): string {
  if (!/^(file|https?|ftp|jar):/i.test(href)) return href;
  try {
    return /^file:[^/]/i.test(href) ? href.slice('file:'.length) : fileURLToPath(href);
  } catch {
    throw ConfigError.ofSource(source, `${href} cannot be included; copy it to a local file, and include that`);
  }
}

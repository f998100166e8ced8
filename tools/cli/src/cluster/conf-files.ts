import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { findSecretSettings, formatHadoopXml } from '@rfs/base/config';
import { writeDurableFile, writePrivateFile } from '@rfs/base/disk';

type Properties = Readonly<Record<string, string>>;

const fileOf = (name: string): string =>
  /^(fs|hadoop)\./.test(name) ? 'core-site.xml' : name.startsWith('ssl.client.') ? 'ssl-client.xml' : 'hdfs-site.xml';

/** Writes a configuration directory. Only its owner can read a file that has a secret. */
export function writeConfigDirectory(directory: string, properties: Properties): void {
  mkdirSync(directory, { recursive: true });
  const secrets = findSecretSettings(properties);
  for (const file of ['core-site.xml', 'hdfs-site.xml', 'ssl-client.xml']) {
    const own = Object.entries(properties).filter(([name]) => fileOf(name) === file);
    if (own.length === 0) continue;
    const path = join(directory, file);
    const write = secrets.some((name) => fileOf(name) === file) ? writePrivateFile : writeDurableFile;
    write(path, formatHadoopXml(Object.fromEntries(own)));
  }
}

/** The clients' configuration is for all users, so it keeps only those secrets that clients use. */
export function withoutDaemonSecrets(properties: Properties): Properties {
  const ofDaemons = findSecretSettings(properties).filter((name) => !/^(fs|ssl\.client)\./.test(name));
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !ofDaemons.includes(name)));
}

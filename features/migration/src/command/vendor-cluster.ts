// What the check can see of "A cluster of HDP or CDH" in docs/migrate/from-hdfs.md.
import { type Config, datanodeOptions, namenodeOptions as options } from '@rfs/base/config';
import type { Disk } from '@rfs/base/env';
import { usesKerberos } from '@rfs/protocol/kerberos';
import { OLDEST_LAYOUT_VERSION as HADOOP_2_LAYOUT } from '@rfs/protocol/layout-versions';
import type { SettingFinding } from './report.js';

const MANAGERS = { '/etc/ambari-agent': 'Ambari', '/etc/cloudera-scm-agent': 'Cloudera Manager' };

/** The defaults that Hadoop 3 has changed (HDFS-9427). */
const HADOOP_2_PORTS = {
  'dfs.namenode.http-address': 50070,
  'dfs.namenode.https-address': 50470,
  'dfs.datanode.address': 50010,
  'dfs.datanode.ipc.address': 50020,
  'dfs.datanode.http.address': 50075,
  'dfs.datanode.https.address': 50475,
};

const SASL_CONVERSION: SettingFinding = {
  fate: 'refused',
  keys: [options.dataTransferProtection.key, options.httpPolicy.key, datanodeOptions.dataAddress.key],
  why:
    'Do not change these settings only for rfs. First convert the whole Apache cluster: (1) give each host a keystore and a ' +
    `truststore; (2) set ${options.dataTransferProtection.key} for all clients, and restart them; (3) set it for all daemons ` +
    'too, with HTTPS_ONLY and a data port above 1023; (4) unset HDFS_DATANODE_SECURE_USER and HADOOP_SECURE_DN_USER, and ' +
    'restart HDFS. See "Privileged ports" in docs/migrate/from-hdfs.md.',
};

/** The steps that convert a Kerberos cluster to SASL and HTTPS, if one of these refused settings calls for them. */
export function saslConversionFor(config: Config, refusedKeys: ReadonlySet<string>): SettingFinding[] {
  return usesKerberos(config) && SASL_CONVERSION.keys.some((key) => refusedKeys.has(key)) ? [SASL_CONVERSION] : [];
}

/**
 * What would surprise the operator after the cutover, but does not prevent it.
 * @param layoutVersion that of Apache's image
 */
export function findVendorWarnings(config: Config, disk: Pick<Disk, 'exists'>, layoutVersion: number): string[] {
  const warnings = Object.entries(MANAGERS)
    .filter(([path]) => disk.exists(path))
    .map(
      ([path, name]) =>
        `${name} (${path}) may restart Apache's daemons. Turn its automatic restart off before the cutover.`,
    );
  if ([...config.withPrefix('dfs.ha.automatic-failover.enabled').values()].some((value) => /^true$/i.test(value)))
    warnings.push(
      'Stop the ZKFCs before the cutover. After a rollback or an abort, no namenode is active until you start them.',
    );
  const ports = Object.entries(HADOOP_2_PORTS)
    .filter(([key]) => layoutVersion === HADOOP_2_LAYOUT && config.sourceOf({ key }) === 'default')
    .map(([key, port]) => `${key}=0.0.0.0:${port}`);
  if (ports.length > 0)
    warnings.push(`rfs has the default ports of Hadoop 3. To keep those of Hadoop 2, set ${ports.join(', ')}.`);
  if (config.get(options.auditFile) === undefined)
    warnings.push(
      `rfs does not read log4j.properties, and writes no audit log unless ${options.auditFile.key} is set.`,
    );
  if (usesKerberos(config) && config.raw('hadoop.http.authentication.type') !== 'kerberos')
    warnings.push('Apache serves /jmx without a login, but rfs does not. Monitoring must use SPNEGO.');
  return warnings;
}

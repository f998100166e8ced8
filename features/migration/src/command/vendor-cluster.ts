// What the check can see of "A cluster of HDP or CDH" in docs/guides/clusters/migration.md.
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
    'restart HDFS. See "Privileged ports" in docs/guides/clusters/migration.md.',
};

/**
 * What the operator must do outside rfs.
 * @param layoutVersion that of Apache's image
 * @param found the findings about single settings
 */
export function findVendorIssues(
  config: Config,
  disk: Pick<Disk, 'exists'>,
  layoutVersion: number,
  found: readonly SettingFinding[],
): SettingFinding[] {
  const isKerberos = usesKerberos(config);
  const refusedKeys = found.flatMap(({ fate, keys }) => (fate === 'refused' ? keys : []));
  const issues = isKerberos && SASL_CONVERSION.keys.some((key) => refusedKeys.includes(key)) ? [SASL_CONVERSION] : [];
  const warn = (keys: string[], why: string) => keys.length > 0 && issues.push({ fate: 'warning', keys, why });

  for (const [path, manager] of Object.entries(MANAGERS)) {
    if (disk.exists(path))
      warn(
        [path],
        `${manager} may restart Apache's daemons. Turn off its automatic restart for HDFS before the cutover.`,
      );
  }
  warn(
    config
      .explicitKeys()
      .filter((key) => key.startsWith('dfs.ha.automatic-failover.enabled') && /^true$/i.test(config.raw(key) ?? '')),
    'Stop the ZKFCs before the cutover. After a rollback or an abort, no namenode is active until you start them again.',
  );
  if (layoutVersion === HADOOP_2_LAYOUT) {
    const unset = Object.entries(HADOOP_2_PORTS).filter(([key]) => config.sourceOf({ key }) === 'default');
    warn(
      unset.map(([key]) => key),
      `rfs has the default ports of Hadoop 3. To keep those of Hadoop 2, set them: ${unset.map(([, port]) => port).join(', ')}.`,
    );
  }
  if (config.get(options.auditFile) === undefined)
    warn([options.auditFile.key], 'rfs does not read log4j.properties, and writes no audit log unless this is set.');
  const httpAuthentication = 'hadoop.http.authentication.type';
  if (isKerberos && config.raw(httpAuthentication) !== 'kerberos')
    warn([httpAuthentication], 'Apache serves /jmx without a login, but rfs does not. Monitoring must use SPNEGO.');
  return issues;
}

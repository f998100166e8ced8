// Needs the features: backup controller metadata ranger tiering
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  balancerOptions,
  clientOptions,
  datanodeOptions,
  kmsOptions,
  namenodeOptions,
  renderConfigDocs,
  renderUnusedSettingsPage,
  s3Options,
} from '@rfs/base/config';
import { settingsOfFeatures } from '@rfs/cli/contract';
import { FEATURES } from './program/index.js';

const PAGE = new URL('../../../docs/reference/configuration.md', import.meta.url);

const HEAD = `# Configuration

This page is generated from the option tables in \`common/base/src/config/options\` and \`features/*/src/settings.ts\`. After changing them, run
\`UPDATE=1 node --test tools/rfs/dist/configuration-page.test.js\`.

A value can be set in several places. The first of these that has it wins: a flag, \`-D key=value\`, an environment
variable, \`hdfs-site.xml\`, \`core-site.xml\` (both in the directory given by \`--conf\` or \`HADOOP_CONF_DIR\`), the default.
The files are [read as Hadoop reads them](compatibility.md#site-files).
Where HDFS has a key for a setting, rfs uses the same key, and its old names work too. When a value is bad or contradicts
another one, the process does not start. The error names the key, the value, where it was set, and what is expected. The
end of this page explains how rfs treats the other keys of HDFS.

Each setting is listed once, under the processes that read it. A journal node reads the settings of a namenode, and the client is
\`rfs fs\` or any other command. The balancer and the S3 gateway also read the settings of the client. The KMS and the S3 gateway
read those for TLS, and the KMS those for logins and groups.

`;

/** The settings that most operators need. */
const ESSENTIAL = [
  'fs.defaultFS',
  'dfs.nameservices',
  'dfs.ha.namenodes',
  'dfs.namenode.rpc-address',
  'dfs.namenode.http-address',
  'dfs.namenode.name.dir',
  'dfs.datanode.data.dir',
  'dfs.replication',
  'dfs.blocksize',
  'dfs.datanode.du.reserved',
  'dfs.datanode.failed.volumes.tolerated',
  'dfs.datanode.synconclose',
  'net.topology.script.file.name',
  'dfs.hosts.exclude',
  'fs.trash.interval',
  'rfs.delete.retention',
  'rfs.backup.dir',
  'hadoop.security.authentication',
  'dfs.permissions.superusergroup',
  'rfs.audit.file',
];

function essentialSettings(): string {
  const options = [namenodeOptions, settingsOfFeatures(FEATURES), datanodeOptions].flatMap((table) =>
    Object.values(table),
  );
  const known = new Set(options.map(({ key }) => key));
  for (const key of ESSENTIAL) assert.ok(known.has(key), `${key} is not a setting`);
  return `## Essential settings\n\nMost clusters need only these: ${ESSENTIAL.map((key) => `\`${key}\``).join(', ')}.\n\n`;
}

test('docs/reference/configuration.md is up to date with the tables', () => {
  const page =
    HEAD +
    essentialSettings() +
    renderConfigDocs([
      { name: 'namenode', table: { ...namenodeOptions, ...settingsOfFeatures(FEATURES) } },
      { name: 'datanode', table: datanodeOptions },
      { name: 'client', table: clientOptions },
      { name: 'balancer', table: balancerOptions },
      { name: 'KMS', table: kmsOptions },
      { name: 'S3 gateway', table: s3Options },
    ]) +
    `\n${renderUnusedSettingsPage()}`;
  if (process.env.UPDATE === '1') writeFileSync(PAGE, page);
  assert.equal(readFileSync(PAGE, 'utf8'), page, 'run this test again with UPDATE=1 and commit the page');
});

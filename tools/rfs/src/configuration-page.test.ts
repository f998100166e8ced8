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
The files are [read as Hadoop reads them](site-files.md).
Where HDFS has a key for a setting, rfs uses the same key, and its old names work too. When a value is bad or contradicts
another one, the process does not start. The error names the key, the value, where it was set, and what is expected. The
end of this page explains how rfs treats the other keys of HDFS.

`;

/** The settings that most operators need, by their purpose. */
const ESSENTIAL = {
  'Default file system': 'fs.defaultFS',
  'Nameservice name': 'dfs.nameservices',
  'Namenodes of the nameservice': 'dfs.ha.namenodes',
  'Namenode RPC address': 'dfs.namenode.rpc-address',
  'Console and WebHDFS address': 'dfs.namenode.http-address',
  'Namenode directories': 'dfs.namenode.name.dir',
  'Datanode directories': 'dfs.datanode.data.dir',
  'Replication factor of new files': 'dfs.replication',
  'Block size of new files': 'dfs.blocksize',
  'Space reserved on each datanode disk': 'dfs.datanode.du.reserved',
  'Disk failures that a datanode tolerates': 'dfs.datanode.failed.volumes.tolerated',
  'Sync files when they are closed': 'dfs.datanode.synconclose',
  'Rack mapping script': 'net.topology.script.file.name',
  'Datanodes to decommission': 'dfs.hosts.exclude',
  'Trash retention, in minutes': 'fs.trash.interval',
  'Undelete retention': 'rfs.delete.retention',
  'Directory for scheduled backups': 'rfs.backup.dir',
  'Authentication method': 'hadoop.security.authentication',
  'Group of superusers': 'dfs.permissions.superusergroup',
  'Audit log file': 'rfs.audit.file',
};

function essentialSettings(): string {
  const options = [namenodeOptions, settingsOfFeatures(FEATURES), datanodeOptions].flatMap((table) =>
    Object.values(table),
  );
  const rows = Object.entries(ESSENTIAL).map(([purpose, key]) => {
    const { defaultText } = options.find((option) => option.key === key) ?? assert.fail(`${key} is not a setting`);
    return `| ${purpose} | \`${key}\` | ${defaultText ? `\`${defaultText}\`` : ''} |\n`;
  });
  return `## Essential settings\n\nMost clusters need only these settings. The later sections describe all settings.\n\n| purpose | key | default |\n|---|---|---|\n${rows.join('')}\n`;
}

test('docs/reference/configuration.md is up to date with the tables', () => {
  const page =
    HEAD +
    essentialSettings() +
    renderConfigDocs([
      {
        title: 'Namenode and journal node',
        intro: 'Read by `rfs namenode`.',
        table: { ...namenodeOptions, ...settingsOfFeatures(FEATURES) },
      },
      { title: 'Datanode', intro: 'Read by `rfs datanode`.', table: datanodeOptions },
      { title: 'Client', intro: 'Read by `rfs fs` and the other commands.', table: clientOptions },
      { title: 'Balancer', intro: 'Read by `rfs balancer`, besides the keys of a client.', table: balancerOptions },
      { title: 'KMS', intro: 'Read by `rfs kms`, besides the keys for logins, TLS and groups.', table: kmsOptions },
      {
        title: 'S3 gateway',
        intro: 'Read by `rfs s3`, besides the keys of a client and those for TLS.',
        table: s3Options,
      },
    ]) +
    `\n${renderUnusedSettingsPage()}`;
  if (process.env.UPDATE === '1') writeFileSync(PAGE, page);
  assert.equal(readFileSync(PAGE, 'utf8'), page, 'run this test again with UPDATE=1 and commit the page');
});

// Needs the features: backup metadata migration mirror tiering
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { COMMANDS, summaryWithStability } from './program/index.js';

const PAGE = new URL('../../../docs/reference/commands.md', import.meta.url);

const HEAD = `# Commands

\`rfs COMMAND --help\` describes the options of a command, and so does \`man rfs-COMMAND\` after an installation. Commands that
\`hdfs\` has too have its options, output and exit codes. Those for operators also have \`--json\`. All find the cluster by
\`HADOOP_CONF_DIR\`, or by \`rfs --config DIR COMMAND\`. \`rfs --loglevel LEVEL COMMAND\` sets the log level of a daemon. The other
options that \`hdfs\` takes before a command, such as \`--daemon\` and \`--workers\`, are refused. A name below links to its guide.

| command | what it does |
|---|---|
`;

const FOOT = `
This page is generated from \`tools/cli/src/commands/index.ts\`. After changing that, run
\`UPDATE=1 node --test tools/rfs/dist/commands-page.test.js\`.
`;

/** Pages below docs, each with the commands that it explains. */
const GUIDES: Readonly<Record<string, readonly string[]>> = {
  'start/first-cluster.md': ['up'],
  'use/shell.md': ['fs', 'dfs'],
  'use/mount.md': ['mount'],
  'use/s3.md': ['s3'],
  'data/caching.md': ['cacheadmin'],
  'data/compression.md': ['storage'],
  'data/deletion.md#lifecycle-rules': ['lifecycle'],
  'data/erasure-coding.md': ['ec', 'mover', 'storagepolicies'],
  'data/events.md': ['events'],
  'data/metadata.md': ['meta'],
  'data/placement.md': ['placement'],
  'operate/start-and-stop.md': ['namenode', 'datanode'],
  'operate/start-and-stop.md#check-that-a-daemon-is-safe-to-stop': ['ok-to-stop'],
  'operate/namenodes.md': ['journalnode', 'haadmin'],
  'operate/datanodes.md#run-the-balancer': ['balancer'],
  'operate/monitoring.md#check-the-health-of-a-cluster': ['doctor'],
  'operate/slow-operations.md': ['top', 'throttle', 'bench'],
  'operate/federation.md': ['federation'],
  'secure/authentication.md': ['token', 'cert'],
  'secure/encryption.md': ['kms', 'crypto', 'key'],
  'secure/http.md#openid-connect': ['login'],
  'secure/ranger.md': ['access'],
  'migrate/from-hdfs.md': ['adopt'],
  'recover/checklist.md': ['fsck'],
  'recover/disaster-recovery.md': ['backup', 'restore'],
  'recover/mirror.md': ['mirror'],
  'reference/dfsadmin.md': ['dfsadmin', 'getconf', 'groups', 'debug'],
};

test('docs/reference/commands.md lists every command', () => {
  const rows = Object.entries(COMMANDS).map(([name, entry]) => {
    const guide = Object.entries(GUIDES).find(([, names]) => names.includes(name))?.[0];
    const command = `\`rfs ${name}\``;
    return `| ${guide === undefined ? command : `[${command}](../${guide})`} | ${summaryWithStability(entry)} |\n`;
  });
  const page = HEAD + rows.join('') + FOOT;
  if (process.env.UPDATE === '1') writeFileSync(PAGE, page);
  assert.equal(readFileSync(PAGE, 'utf8'), page, 'run this test again with UPDATE=1 and commit the page');
});

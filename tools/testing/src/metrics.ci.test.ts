// Needs the features: backup ranger tiering
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { ProcessCluster } from './cluster/index.js';

const PAGE = new URL('../../../docs/reference/metrics.md', import.meta.url);
const INTRO = `# Metrics

Each daemon serves its metrics at \`/metrics\` on its HTTP port, in Prometheus's format. Dashboards and alerts are in
\`docker/grafana\` and \`docker/prometheus\`. HDFS's own beans are at \`/jmx\`. A remote store adds [its own](../operate/stores.md#monitor-the-store),
and so do [backups](../recover/disaster-recovery.md#scheduled-backups) and [access policies](../secure/ranger.md#when-policies-cannot-be-loaded).

This page is generated from a running cluster: \`UPDATE=1 node --test tools/testing/dist/metrics.ci.test.js\`.
`;

/** One row of the page for each metric of these daemons. */
async function rowsOf(daemons: readonly { readonly http: string }[]): Promise<Set<string>> {
  const texts = await Promise.all(daemons.map(async ({ http }) => (await fetch(`http://${http}/metrics`)).text()));
  const found = [...texts.join('\n').matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\w+)$/gm)];
  return new Set(found.map(([, name, help, type]) => `| \`${name}\` | ${type} | ${help} |\n`));
}

function section(title: string, rows: Iterable<string>): string {
  return `\n## ${title}\n\n| name | type | meaning |\n|---|---|---|\n${[...rows].sort().join('')}`;
}

test('docs/reference/metrics.md lists every metric of the daemons', async (t) => {
  const cluster = await ProcessCluster.start(
    '--namenodes',
    '3',
    '--datanodes',
    '1',
    '--s3',
    '-D',
    'rfs.audit.file=/dev/null',
    '-D',
    'rfs.namenode.rpc.workers=1',
  );
  t.after(() => cluster.stop());
  const { namenodes, datanodes, s3 = assert.fail('there is no gateway') } = cluster.description;
  const [namenode, datanode] = [await rowsOf(namenodes), await rowsOf(datanodes)];
  const page =
    INTRO +
    section(
      'Namenodes and datanodes',
      [...namenode].filter((row) => datanode.has(row)),
    ) +
    section(
      'Namenodes',
      [...namenode].filter((row) => !datanode.has(row)),
    ) +
    section(
      'Datanodes',
      [...datanode].filter((row) => !namenode.has(row)),
    ) +
    section(
      'S3 gateways',
      [...(await rowsOf([s3]))].filter((row) => !namenode.has(row)),
    );
  if (process.env.UPDATE === '1') writeFileSync(PAGE, page);
  assert.equal(readFileSync(PAGE, 'utf8'), page, 'run this test again with UPDATE=1 and commit the page');
});

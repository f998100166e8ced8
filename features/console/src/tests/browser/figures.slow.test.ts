import assert from 'node:assert/strict';
import { runRfsInProcess } from '@rfs/testing/cluster';
import { openDetailsSection } from './details.suite.js';
import { fileContentTests } from './file-content.suite.js';
import type { BrowserTests } from './files.suite.js';
import { runBrowserTests } from './run.fixture.js';

const figureTests: BrowserTests = [
  [
    "sizes and quotas include what snapshots retain, as the shell's do",
    async (harness) => {
      const { page } = harness;
      await harness.put('/sized/data/kept', 'x'.repeat(100));
      await harness.put('/sized/data/deleted', 'x'.repeat(870));
      await harness.hdfs('PUT', '/sized/data', 'ALLOWSNAPSHOT');
      await harness.hdfs('PUT', '/sized/data', 'CREATESNAPSHOT');
      await harness.hdfs('DELETE', '/sized/data/deleted', 'DELETE');
      await harness.hdfs('PUT', '/sized/data', 'SETQUOTA&namespacequota=4&storagespacequota=1000');
      assert.match(await harness.rfs('fs', '-du', '/sized'), /^970 +970 /);
      assert.match(await harness.rfs('fs', '-count', '-q', '/sized/data'), /^ +4 +1 +1000 +30 /);
      await harness.open('/space/sized');
      await page.getByText('970 B consumed, 970 B before replication').waitFor();
      await page.getByRole('row', { name: 'data 970 B 100 %' }).waitFor();
      await page.getByRole('row', { name: /^\/sized\/data 97 % 970 B of .* 75 % 3 of 4$/ }).waitFor();
      await page.getByTitle('/sized/data, only in snapshots: 870 B').waitFor();
      await harness.open('/query?path=/sized');
      await page.getByRole('link', { name: 'largest' }).click();
      await page.getByRole('row', { name: '/sized/data 1 970 B 970 B' }).waitFor();

      await harness.hdfs('PUT', '/sized', 'SETQUOTA&storagespacequota=0');
      await harness.open('/files/sized');
      await page.getByRole('row', { name: /data 970 B/ }).waitFor();
      await page.getByRole('button', { name: 'Details' }).click();
      await (await openDetailsSection(page, 'Quotas')).getByText('970 B, 100 %').waitFor();
    },
  ],
  [
    'the numbers of a query get a unit only if they are bytes',
    async (harness) => {
      const sql = 'select sum(length), sum(length)//10 as size_mb, 2027 as year from files';
      await harness.open(`/query?${new URLSearchParams({ path: '/sized', sql })}`);
      await harness.page.getByRole('row', { name: '100 B 10 2027', exact: true }).waitFor();
    },
  ],
  [
    'the status and the doctor say that a decommissioning is complete',
    async (harness) => {
      const { page, cluster } = harness;
      // The only datanode can leave service when no block needs it.
      await harness.rfs(
        'fs',
        '-deleteSnapshot',
        '/sized/data',
        (await harness.names('/sized/data/.snapshot'))[0] as string,
      );
      await harness.rfs('fs', '-rm', '-r', '-skipTrash', '/*');
      await harness.open('/datanodes');
      await page.getByRole('checkbox', { name: /^Select 127/ }).check();
      await page.getByRole('button', { name: 'Decommission' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Decommission' }).click();
      await page.getByRole('link', { name: 'Overview' }).click();
      await page.getByText('One datanode is decommissioned.').waitFor();
      assert.equal(await page.getByText('is decommissioning').count(), 0);
      const { out } = await runRfsInProcess(['doctor'], { HADOOP_CONF_DIR: cluster.description.conf });
      assert.match(out, /One datanode is decommissioned\./);
      assert.doesNotMatch(out, /is decommissioning/);
    },
  ],
];

// In this order: the last test takes the datanode out of service.
runBrowserTests([...fileContentTests, ...figureTests], ['--datanodes', '1']);

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { until } from '@rfs/testing/cluster';
import { checkAccessibility } from './accessibility.fixture.js';
import type { BrowserTests } from './files.suite.js';

export const operatorBrowserTests: BrowserTests = [
  [
    'the overview shows the cluster status and charts',
    async (harness) => {
      const { page } = harness;
      await harness.open('/');
      await page.getByRole('heading', { name: 'All data is safe.' }).waitFor();
      await page.getByRole('heading', { name: 'Operations' }).waitFor();
      await page.getByRole('button', { name: 'Last day' }).click();
      await page.getByRole('link', { name: /^Namenodes 3 leader namenode\d$/ }).waitFor();
      await checkAccessibility(harness.page);
    },
  ],
  [
    'the space treemap navigates into directories',
    async (harness) => {
      const { page } = harness;
      await harness.open('/space/');
      await page.getByRole('link', { name: 'in', exact: true }).click();
      await page.waitForURL('**/space/in');
      await page.getByRole('link', { name: 'whole', exact: true }).waitFor();
      await page.getByRole('button', { name: 'Number of files' }).click();
      await page.getByRole('button', { name: 'Age' }).click();
      await checkAccessibility(harness.page);
    },
  ],
  [
    'a datanode enters and leaves maintenance',
    async (harness) => {
      const { page } = harness;
      await harness.open('/datanodes');
      await page.getByText('3 datanodes').waitFor();
      await page
        .getByRole('checkbox', { name: /^Select 127/ })
        .first()
        .check();
      await page.getByRole('button', { name: 'Maintenance' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Maintenance' }).click();
      await page.getByText('in maintenance until').waitFor();
      assert.equal(await page.getByText('left to re-replicate').count(), 0);
      await checkAccessibility(harness.page);
      await page
        .getByRole('checkbox', { name: /^Select 127/ })
        .first()
        .check();
      await page.getByRole('button', { name: 'Recommission' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Recommission' }).click();
      await page.getByText('in maintenance until').waitFor({ state: 'detached' });
    },
  ],
  [
    'the balancer is run from the console',
    async (harness) => {
      await harness.open('/datanodes');
      await harness.page.getByRole('button', { name: 'Start balancing' }).click();
      await harness.page.getByText('The datanodes are balanced.').waitFor();
    },
  ],
  [
    'the Problems page shows the cause, the affected files and the remedy, and the listing marks those files',
    async (harness) => {
      const { page } = harness;
      const content = new TextEncoder().encode('five replicas need five datanodes');
      await harness.hdfs('PUT', '/about/five', 'CREATE&replication=5', content);
      await harness.open('/problems');
      await page.getByRole('link', { name: '/about/five' }).waitFor();
      await page
        .getByRole('heading', { name: 'Some files have a replication factor above the number of datanodes.' })
        .waitFor();
      await page.getByRole('button', { name: 'Copy the command' }).first().click();
      await page.getByRole('button', { name: 'Copied' }).waitFor();
      await checkAccessibility(harness.page);
      await harness.open('/files/about');
      await page.getByRole('row').filter({ hasText: 'five' }).getByText('at risk').waitFor();
    },
  ],
  [
    'operators toggle safe mode, refresh nodes, view settings and top users, and transfer leadership',
    async (harness) => {
      const { page } = harness;
      const confirm = (name: string) => page.getByRole('dialog').getByRole('button', { name }).click();
      await harness.open('/admin');
      await page.getByRole('button', { name: 'Enter safe mode' }).click();
      await confirm('Enter safe mode');
      await page.getByRole('button', { name: 'Leave safe mode' }).click();
      await confirm('Leave safe mode');
      await page.getByRole('button', { name: 'Enter safe mode' }).waitFor();

      await page.getByRole('button', { name: 'Group mappings' }).click();
      await page.getByText('Group mappings: refreshed.').waitFor();
      await page.getByPlaceholder('Filter by name, value or description').fill('dfs.blocksize');
      await page.getByText('dfs.blocksize', { exact: true }).waitFor();
      await page
        .getByRole('listitem')
        .filter({ hasText: /^(root|dr.who)/ })
        .first()
        .waitFor();
      await checkAccessibility(harness.page);

      await harness.open('/namenodes');
      const leads = () => page.getByRole('article').filter({ hasText: '(leader)' }).getByRole('heading').textContent();
      const before = await leads();
      await page.getByRole('button', { name: 'Make leader' }).first().click();
      await confirm('Transfer leadership');
      await until('another one leads', async () => (await leads()) !== before);
      assert.notEqual(await leads(), before);
    },
  ],
  [
    'the timeline keeps administrative actions after a failover, and links to the node pages',
    async (harness) => {
      const { page } = harness;
      await harness.open('/timeline');
      const event = (text: string | RegExp) => page.getByRole('listitem').filter({ hasText: text }).first();
      await event('Turned safe mode on.').getByText(/^by /).waitFor();
      await checkAccessibility(page);
      await event('was elected leader').getByRole('link').click();
      await page.getByRole('heading', { name: 'Latency' }).waitFor();
      await page
        .getByRole('definition')
        .filter({ hasText: /^\d+\.\d+\.\d+$/ })
        .waitFor();

      await harness.open('/datanodes');
      await page.getByRole('rowheader').getByRole('link').first().click();
      await page
        .getByRole('listitem')
        .filter({ hasText: /datanode\d.*free/ })
        .waitFor();
      await checkAccessibility(page);
      const saving = page.waitForEvent('download');
      await page.getByRole('button', { name: 'Save a support bundle' }).click();
      const { daemons } = JSON.parse(readFileSync(await (await saving).path(), 'utf8'));
      assert.equal(daemons.filter(({ metrics }: { metrics: unknown }) => Array.isArray(metrics)).length, 6);
    },
  ],
];

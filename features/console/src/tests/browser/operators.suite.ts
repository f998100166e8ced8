import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { until } from '@rfs/testing/cluster';
import { lookForBarriers } from './barriers.fixture.js';
import type { BrowserTests } from './files.suite.js';

export const operatorTests: BrowserTests = [
  [
    'the overview says how things are, with numbers over time',
    async (stage) => {
      const { page } = stage;
      await stage.open('/');
      await page.getByRole('heading', { name: 'All data is safe.' }).waitFor();
      await page.getByRole('heading', { name: 'Operations' }).waitFor();
      await page.getByRole('button', { name: 'Last day' }).click();
      await page.getByRole('link', { name: /^Namenodes 3 leader namenode\d$/ }).waitFor();
      await lookForBarriers(stage.page);
    },
  ],
  [
    'the map of the space leads into directories',
    async (stage) => {
      const { page } = stage;
      await stage.open('/space/');
      await page.getByRole('link', { name: 'in', exact: true }).click();
      await page.waitForURL('**/space/in');
      await page.getByRole('link', { name: 'whole', exact: true }).waitFor();
      await page.getByRole('button', { name: 'Number of files' }).click();
      await page.getByRole('button', { name: 'Age' }).click();
      await lookForBarriers(stage.page);
    },
  ],
  [
    'a datanode goes into maintenance and comes back',
    async (stage) => {
      const { page } = stage;
      await stage.open('/datanodes');
      await page.getByText('3 datanodes').waitFor();
      await page
        .getByRole('checkbox', { name: /^Select 127/ })
        .first()
        .check();
      await page.getByRole('button', { name: 'Maintenance' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Maintenance' }).click();
      await page.getByText('in maintenance until').waitFor();
      assert.equal(await page.getByText('left to re-replicate').count(), 0);
      await lookForBarriers(stage.page);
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
    'datanodes are evened out from here',
    async (stage) => {
      await stage.open('/datanodes');
      await stage.page.getByRole('button', { name: 'Start balancing' }).click();
      await stage.page.getByText('The datanodes are balanced.').waitFor();
    },
  ],
  [
    'the page of problems names the cause, its files and the next step, and their directory marks them',
    async (stage) => {
      const { page } = stage;
      const content = new TextEncoder().encode('five replicas need five datanodes');
      await stage.hdfs('PUT', '/about/five', 'CREATE&replication=5', content);
      await stage.open('/problems');
      await page.getByRole('link', { name: '/about/five' }).waitFor();
      await page
        .getByRole('heading', { name: 'Some files have a replication factor above the number of datanodes.' })
        .waitFor();
      await page.getByRole('button', { name: 'Copy the command' }).first().click();
      await page.getByRole('button', { name: 'Copied' }).waitFor();
      await lookForBarriers(stage.page);
      await stage.open('/files/about');
      await page.getByRole('row').filter({ hasText: 'five' }).getByText('at risk').waitFor();
    },
  ],
  [
    'operators turn safe mode on and off, read lists again, find settings and busy users, and hand the lead over',
    async (stage) => {
      const { page } = stage;
      const confirm = (name: string) => page.getByRole('dialog').getByRole('button', { name }).click();
      await stage.open('/admin');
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
      await lookForBarriers(stage.page);

      await stage.open('/namenodes');
      const leads = () => page.getByRole('article').filter({ hasText: '(leader)' }).getByRole('heading').textContent();
      const before = await leads();
      await page.getByRole('button', { name: 'Make leader' }).first().click();
      await confirm('Transfer leadership');
      await until('another one leads', async () => (await leads()) !== before);
      assert.notEqual(await leads(), before);
    },
  ],
  [
    'the timeline of the new leader says who did what under the old one, and leads to the pages of the nodes',
    async (stage) => {
      const { page } = stage;
      await stage.open('/timeline');
      const event = (text: string | RegExp) => page.getByRole('listitem').filter({ hasText: text }).first();
      await event('Turned safe mode on.').getByText(/^by /).waitFor();
      await lookForBarriers(page);
      await event('was elected leader').getByRole('link').click();
      await page.getByRole('heading', { name: 'Latency' }).waitFor();
      await page
        .getByRole('definition')
        .filter({ hasText: /^\d+\.\d+\.\d+$/ })
        .waitFor();

      await stage.open('/datanodes');
      await page.getByRole('rowheader').getByRole('link').first().click();
      await page
        .getByRole('listitem')
        .filter({ hasText: /datanode\d.*free/ })
        .waitFor();
      await lookForBarriers(page);
      const saving = page.waitForEvent('download');
      await page.getByRole('button', { name: 'Save a support bundle' }).click();
      const { daemons } = JSON.parse(readFileSync(await (await saving).path(), 'utf8'));
      assert.equal(daemons.filter(({ metrics }: { metrics: unknown }) => Array.isArray(metrics)).length, 6);
    },
  ],
];

import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { checkAccessibility } from './accessibility.fixture.js';
import { openDetailsSection } from './details.suite.js';
import type { BrowserTests } from './files.suite.js';

export const analystBrowserTests: BrowserTests = [
  [
    'predefined queries and SQL return results, and a name search covers subdirectories',
    async (harness) => {
      const { page } = harness;
      await harness.put('/ask/deep/first_report.csv', 'x'.repeat(2048));
      await harness.hdfs('PUT', '/ask', 'ALLOWSNAPSHOT');
      await harness.hdfs('PUT', '/ask', 'CREATESNAPSHOT&snapshotname=monday');
      await harness.put('/ask/deep/second', 'x'.repeat(1024));
      await harness.open('/query?path=/ask');
      await page.getByRole('link', { name: 'growth' }).click();
      await page.getByLabel('Since the snapshot').fill('monday');
      await page.getByRole('button', { name: 'Run' }).click();
      await page.getByRole('row', { name: '/ask/deep 1 1.0 KiB 3.0 KiB' }).waitFor();
      await checkAccessibility(page);

      await harness.open('/files/ask');
      await page.getByRole('row', { name: /deep 3.0 KiB/ }).waitFor();
      await page.getByRole('searchbox').fill('t_rep');
      await page.getByRole('button', { name: 'Search subdirectories' }).click();
      await page.getByRole('link', { name: '/ask/deep/first_report.csv' }).waitFor();
    },
  ],
  [
    'changes and open files are shown as they happen',
    async (harness) => {
      const { page } = harness;
      await harness.open('/changes?path=/ask');
      await page.getByText('Live: 0 changes').waitFor();
      await page.getByText('No files are open for writing.').waitFor();
      await harness.put('/ask/arrived', 'abc');
      await page.getByRole('row', { name: /close \/ask\/arrived length 3 B/ }).waitFor();
      await checkAccessibility(page);
    },
  ],
  [
    'a compressed log is shown and searched',
    async (harness) => {
      const { page } = harness;
      await harness.put('/ask/app.log.gz', gzipSync(`${'INFO all is well\n'.repeat(30_000)}ERROR disk is full\n`));
      await harness.open('/files/ask/app.log.gz');
      await page.getByText('The first 256 KiB, decompressed').waitFor();
      await page.getByLabel('Search in the file').fill('error');
      await page.keyboard.press('Enter');
      await page.getByText('30,001 ERROR disk is full').waitFor();
    },
  ],
  [
    'attributes, compression and erasure coding are set and inherited',
    async (harness) => {
      const { page } = harness;
      await harness.hdfs('PUT', '/ask/cold/inner', 'MKDIRS');
      await harness.open('/files/ask/cold');
      await page.getByRole('button', { name: 'Details' }).click();
      const attributes = await openDetailsSection(page, 'Extended attributes');
      await attributes.getByLabel('Name').fill('user.origin');
      await attributes.getByLabel('Value').fill('0x is "text"');
      await attributes.getByRole('button', { name: 'Set' }).click();
      await attributes.getByText('user.origin=0x is "text"').waitFor();
      const compression = await openDetailsSection(page, 'Compression');
      await compression.getByLabel('Codec').selectOption('lz4');
      await compression.getByRole('button', { name: 'Save' }).click();
      await attributes.getByText('user.rfs.storage={"compression":"lz4"}').waitFor();
      const coding = await openDetailsSection(page, 'Erasure coding');
      await coding.getByLabel('Policy for new files').selectOption('XOR-2-1-1024k');
      await coding.getByRole('button', { name: 'Enable and save' }).click();
      await coding.locator('summary').getByText('XOR-2-1-1024k').waitFor();
      await page.getByRole('checkbox', { name: 'Select inner' }).click();
      await page.getByRole('heading', { name: 'inner' }).waitFor();
      await compression.locator('summary').getByText('lz4').waitFor();
    },
  ],
  [
    'a user manages S3 keys, and sees which actions are not permitted',
    async (harness) => {
      const { page, cluster } = harness;
      await page.goto(`${cluster.description.webhdfs}/s3-keys?user.name=ann`);
      await page.getByLabel('Lifetime in days').fill('30');
      await page.getByRole('button', { name: 'Create a key' }).click();
      await page.getByText(/AWS_SECRET_ACCESS_KEY=\S+/).waitFor();
      await page.getByRole('row', { name: /( \d{4}-\d\d-\d\d \d\d:\d\d){2}/ }).waitFor();
      await page.getByRole('button', { name: /^Revoke RFS/ }).click();
      await page.getByRole('button', { name: 'Revoke permanently' }).click();
      await page.getByText('There is no key yet.').waitFor();

      await page.goto(`${cluster.description.webhdfs}/files/ask`);
      const button = page.getByRole('button', { name: 'New directory', disabled: true });
      assert.equal(await button.getAttribute('title'), 'You do not have write permission on /ask. You are ann.');
      await page.getByRole('link', { name: 'Administration' }).click();
      await page.getByRole('button', { name: 'Enter safe mode', disabled: true }).waitFor();
    },
  ],
];

import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { lookForBarriers } from './barriers.fixture.js';
import type { BrowserTests } from './files.suite.js';
import type { Stage } from './stage.fixture.js';

async function statusOf(stage: Stage, path: string): Promise<Readonly<Record<string, unknown>>> {
  type Answer = { FileStatus: Record<string, unknown> };
  return ((await (await stage.hdfs('GET', path, 'GETFILESTATUS')).json()) as Answer).FileStatus;
}

/** A part of the details, opened. */
export async function section(page: Page, title: string) {
  const found = page.locator('details', { has: page.getByRole('heading', { name: title }) });
  if (!(await found.evaluate((element) => (element as HTMLDetailsElement).open)))
    await found.locator('summary').click();
  return found;
}

export const detailTests: BrowserTests = [
  [
    'owner, permissions, access list and replication are changed',
    async (stage) => {
      const { page } = stage;
      await stage.put('/about/file', 'x');
      await stage.open('/files/about/file');
      await page.getByRole('button', { name: 'Details' }).click();
      const rights = await section(page, 'Owner and permissions');
      await rights.getByLabel('Owner', { exact: true }).fill('alice');
      await rights.getByLabel('Others: Read').uncheck();
      await rights.getByRole('button', { name: 'Save' }).click();
      await rights.getByText('alice rw-r-----').waitFor();

      const list = await section(page, 'ACL');
      await list.getByPlaceholder('Name').fill('bob');
      await list.getByRole('button', { name: 'Add' }).click();
      await list.getByText('user:bob:r-x').waitFor();
      await lookForBarriers(stage.page);
      await list.getByRole('button', { name: 'Remove user:bob:r-x' }).click();
      await list.getByText('user:bob:r-x').waitFor({ state: 'detached' });

      const storage = await section(page, 'Storage');
      await storage.getByLabel('Replication').fill('2');
      await storage.getByRole('button', { name: 'Save' }).click();
      await storage.getByText('2 replicas').waitFor();
      const { owner, replication } = await statusOf(stage, '/about/file');
      assert.deepEqual([owner, replication], ['alice', 2]);
    },
  ],
  [
    'the details say what a user may do, and why',
    async (stage) => {
      const { page } = stage;
      await stage.put('/access/file', 'x');
      await stage.open('/files/access/file');
      await page.getByRole('button', { name: 'Details' }).click();
      const access = await section(page, 'Effective permissions');
      await access.getByLabel('Check for').fill('bob');
      await access.getByRole('button', { name: 'Check access' }).click();
      await access.getByText(/bob may not write.*the mode of \/access\/file/).waitFor();
      await lookForBarriers(page);
    },
  ],
  [
    'the details are those of the chosen entry, or else of the directory',
    async (stage) => {
      const { page } = stage;
      await stage.open('/files/about');
      const title = page.getByRole('complementary', { name: 'Details' }).getByRole('heading', { level: 2 });
      const entry = page.getByRole('checkbox', { name: 'Select file' });
      await entry.click();
      await page.getByRole('button', { name: 'Details' }).click();
      await title.getByText('file', { exact: true }).waitFor();
      await entry.click();
      await title.getByText('about', { exact: true }).waitFor();
    },
  ],
  [
    'the root directory has no limit of names, and gets one of space',
    async (stage) => {
      const { page } = stage;
      await stage.open('/files/');
      await page.getByRole('button', { name: 'Details' }).click();
      const quotas = await section(page, 'Quotas');
      await quotas.getByText('none', { exact: true }).waitFor();
      await quotas.getByLabel('Space quota').fill('10 TiB');
      await quotas.getByRole('button', { name: 'Save' }).click();
      await quotas.locator('summary').getByText('10.0 TiB').waitFor();
      await quotas.getByLabel('Space quota').fill('');
      await quotas.getByRole('button', { name: 'Save' }).click();
      await quotas.getByText('none', { exact: true }).waitFor();
    },
  ],
  [
    'a directory gets quotas and snapshots, from which files come back',
    async (stage) => {
      const { page } = stage;
      await stage.put('/about/kept/file', 'as it was');
      await stage.open('/files/about/kept');
      await page.getByRole('button', { name: 'Details' }).click();
      const quotas = await section(page, 'Quotas');
      await quotas.getByLabel('Name quota (files and directories)').fill('50');
      await quotas.getByLabel('Space quota').fill('10 GiB');
      await quotas.getByRole('button', { name: 'Save' }).click();
      await quotas.getByText('50 names, 10.0 GiB').waitFor();

      await (await section(page, 'Snapshots')).getByRole('button', { name: 'Allow snapshots' }).click();
      const snapshots = await section(page, 'Snapshots');
      await snapshots.getByLabel('Name of the snapshot').fill('monday');
      await snapshots.getByRole('button', { name: 'Take a snapshot' }).click();
      await snapshots.getByRole('link', { name: 'monday' }).click();
      await page.waitForURL('**/files/about/kept/.snapshot/monday');
      await page.getByRole('link', { name: 'file', exact: true }).waitFor();
      await page.goBack();
      await snapshots.getByRole('button', { name: 'Delete monday' }).click();
      await page.getByRole('button', { name: 'Delete permanently' }).click();
      await snapshots.getByRole('link', { name: 'monday' }).waitFor({ state: 'detached' });
    },
  ],
];

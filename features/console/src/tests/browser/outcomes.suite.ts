import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import type { BrowserTests } from './files.suite.js';

/** Submits the dialog of an item of the menu More. */
async function submit(page: Page, item: string, value: string): Promise<void> {
  await page.getByRole('button', { name: 'More' }).click();
  await page.getByRole('menuitem', { name: item }).click();
  await page.getByRole('dialog').getByRole('textbox').fill(value);
  await page.keyboard.press('Enter');
}

/** Runs `begin`, and presses Cancel while the first matching request is under way. */
async function cancelAt(page: Page, request: RegExp, begin: () => Promise<void>): Promise<void> {
  const cancelled = Promise.withResolvers<void>();
  await page.route(request, (route) => cancelled.promise.then(() => route.continue()));
  await Promise.all([page.waitForRequest(request), begin()]);
  await Promise.all([
    page.waitForResponse(request),
    page.getByRole('button', { name: 'Cancel' }).click().then(cancelled.resolve),
  ]);
  await page.unroute(request);
}

export const outcomeTests: BrowserTests = [
  [
    'Cancel stops a deletion and a copy, and the page says how far they came',
    async (harness) => {
      const { page } = harness;
      for (const name of ['a', 'b', 'c/d', 'c/e']) await harness.hdfs('PUT', `/cancel/${name}`, 'MKDIRS');
      await harness.open('/files/cancel');
      await harness.select('a', 'b', 'c');
      await page.getByRole('button', { name: 'Delete' }).click();
      await page.getByLabel('Delete permanently (skip the trash)').check();
      await cancelAt(page, /cancel\/b\?op=DELETE/, () =>
        page.getByRole('button', { name: 'Delete permanently' }).click(),
      );
      await page.getByText('Deleted 2 of 3 entries. The rest was cancelled.').waitFor();
      await page.getByText('1 of 1 selected').waitFor();
      assert.deepEqual(await harness.names('/cancel'), ['c']);

      await cancelAt(page, /copy\/d\?op=MKDIRS/, () => submit(page, 'Copy…', 'copy'));
      await page.getByText('0 transfers done, 1 stopped').waitFor();
      assert.deepEqual(await harness.names('/cancel/copy'), ['d']);

      await cancelAt(page, /op=RENAME/, () => submit(page, 'Rename…', 'late'));
      await page.getByText('It was too late to cancel. "Rename" has been carried out.').waitFor();
    },
  ],
  [
    'a rename or a move never lands in another directory, and a partial move is reported',
    async (harness) => {
      const { page } = harness;
      for (const path of ['from/a', 'from/b', 'from/proj/x', 'to/proj/y']) await harness.put(`/move/${path}`, path);
      await harness.open('/files/move/from');
      await harness.select('a');
      await submit(page, 'Rename…', 'proj');
      await page.getByRole('dialog').getByText('/move/from/proj already exists').waitFor();
      await page.getByRole('button', { name: 'Cancel' }).click();
      await harness.select('b', 'proj');
      await submit(page, 'Move…', '/move/to/');
      await page.getByText(/^Moved 2 of 3 entries to \/move\/to\. .*\/move\/to\/proj already exists/).waitFor();
      await page.getByText('1 of 1 selected').waitFor();
      assert.deepEqual(await harness.names('/move/to'), ['a', 'b', 'proj']);
      assert.deepEqual([await harness.names('/move/from/proj'), await harness.names('/move/to/proj')], [['x'], ['y']]);
    },
  ],
  [
    'a change that has no effect is not reported as a success',
    async (harness) => {
      const { page } = harness;
      await harness.put('/stale/b.dat', 'b');
      await harness.open('/files/stale');
      await harness.select('b.dat');
      await page.getByRole('button', { name: 'Delete' }).click();
      await page.getByText('1 file, 1 B').waitFor();
      await harness.hdfs('PUT', '/stale/b.dat', 'RENAME&destination=/stale/c.dat');
      await harness.hdfs('PUT', '/stale/made', 'MKDIRS');
      await page.getByLabel('Delete permanently (skip the trash)').check();
      await page.getByRole('button', { name: 'Delete permanently' }).click();
      await page.getByText('/stale/b.dat no longer exists.').waitFor();
      await page.getByRole('button', { name: 'Cancel' }).click();
      await page.getByRole('link', { name: 'c.dat' }).waitFor();
      await page.getByRole('button', { name: 'New directory' }).click();
      await page.getByLabel('Name', { exact: true }).fill('made');
      await page.keyboard.press('Enter');
      await page.getByText('/stale/made already exists.').waitFor();
    },
  ],
  [
    'the upload of a chosen directory says that empty directories are left out',
    async (harness) => {
      const directory = mkdtempSync(join(tmpdir(), 'rfs-console-'));
      try {
        mkdirSync(join(directory, 'empty'));
        writeFileSync(join(directory, 'file'), 'x');
        await harness.open('/files/stale');
        await harness.page.getByLabel('Directory to upload').setInputFiles(directory);
        await harness.page.getByText('The browser has left out empty directories').waitFor();
        await harness.page.getByText('1 transfer done').waitFor();
      } finally {
        rmSync(directory, { recursive: true });
      }
    },
  ],
];

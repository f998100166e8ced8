import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { checkAccessibility } from './accessibility.fixture.js';
import { BrowserTestHarness } from './harness.fixture.js';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';

test('the console shows what was deleted and by whom, and undeletes it under another name', { skip }, async (t) => {
  const harness = await BrowserTestHarness.start([
    '--datanodes',
    '1',
    '-D',
    'rfs.delete.retention=1d',
    '-D',
    'rfs.delete.retention.min-free=0',
  ]);
  t.after(() => harness.stop());
  const { page } = harness;
  await harness.put('/sales/2026/part-0', 'x'.repeat(50_000));
  await harness.hdfs('DELETE', '/sales/2026', 'DELETE&recursive=true');
  await harness.put('/sales/2026/part-1', 'new');
  await harness.open('/');
  await page.getByText(/ retained for undelete$/).waitFor();
  await harness.open('/files/sales');
  await page.getByRole('button', { name: 'Details' }).click();
  await page.getByText(/^Deleted by /).waitFor();
  await checkAccessibility(page);
  await page.getByRole('button', { name: 'Undelete 2026' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Undelete' }).click();
  await dialog.getByText('it exists').waitFor();
  await dialog.getByLabel('Name').fill('old');
  await dialog.getByRole('button', { name: 'Undelete' }).click();
  await page.getByText('0 to undelete').waitFor();
  assert.equal((await harness.read('/sales/old/part-0')).length, 50_000);
});
